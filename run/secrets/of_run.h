#ifndef RUN_SECRETS_OF_RUN_H
#define RUN_SECRETS_OF_RUN_H

#include "run/secrets/values.h"

struct run_config;

/* Adds the secrets of the run's variables and commands, of this process's environment and of ./.env. */
void secrets_add_run(struct secrets *s, const struct run_config *cfg);

#endif
