/*
 * The variables of -vary. scenario.vary lists their values, with the usual one first. A run has its own values as if
 * -env had given them, so replays and pins need nothing else.
 */
#ifndef RUN_CONFIG_VARIED_H
#define RUN_CONFIG_VARIED_H

#include "base/err.h"

#include <jansson.h>

enum { VARIED_NAMES_MAX = 32, VARIED_VALUES_MAX = 250 };

/* These add a variable to *vary, which may be NULL, or replace its values. They return 0, or -1 with *e. */
int varied_set(json_t **vary, const char *name, const json_t *values, struct err *e);
int varied_parse(json_t **vary, const char *option, struct err *e);

#endif
