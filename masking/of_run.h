#ifndef MASKING_OF_RUN_H
#define MASKING_OF_RUN_H

#include "masking/values.h"

#include <jansson.h>

struct run_config;

/* Adds the secrets of the run's variables and commands, of this process's environment and of ./.env. */
void secrets_add_run(struct secrets *s, const struct run_config *cfg);
/* Lets masking_apply() mask them. */
void masking_learn_run(const struct run_config *cfg);
/* The same for the run.json of a stored run, with the .env of its directory. */
void masking_learn_header(json_t *header);
/* Overwrites those of them that have a label or a form. A value that is only passed may be a target's name. */
void secrets_mask_labelled_of_run(const struct run_config *cfg, struct buf *text);

#endif
