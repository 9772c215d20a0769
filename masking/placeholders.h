/* Replaces the secrets in a pin or in run.json with the names of variables, and puts values back. */
#ifndef MASKING_PLACEHOLDERS_H
#define MASKING_PLACEHOLDERS_H

#include "masking/values.h"

#include <jansson.h>

#define SECRET_PLACEHOLDER "${SIMRUN_ENV:"

/* Adds the secrets of `j`, and those of the surroundings of a run in `directory`. */
void secrets_collect(struct secrets *s, json_t *j, const char *directory);
/* A copy with ${SIMRUN_ENV:NAME} for each secret that is not kept. Sets `replaced` in the first entry of each name. */
json_t *secrets_replace(struct secrets *s, json_t *j);
/* A copy without the placeholders of `values`, which are NAME=VALUE and end with NULL. */
json_t *secrets_expand(json_t *j, char *const *values);
/* Puts "${NAME?}" in place of each secret of a command whose words are from shell_quote(). False: it has none. */
bool secrets_replace_in_command(struct buf *command);
/* The same, with the names and values that `s` has. Adds the others to `s`, and sets `replaced` in those it used. */
bool secrets_replace_known_in_command(struct secrets *s, struct buf *command);

#endif
