#ifndef RUN_SECRETS_OF_RUN_H
#define RUN_SECRETS_OF_RUN_H

#include "run/secrets/values.h"

struct run_config;

/* Adds the secrets of the run's variables and commands, of this process's environment and of ./.env. */
void secrets_add_run(struct secrets *s, const struct run_config *cfg);
/* Overwrites those of them that have a label or a form. A value that is only passed may be a target's name. */
void secrets_mask_labelled_of_run(const struct run_config *cfg, struct buf *text);

#endif
