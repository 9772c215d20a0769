/* The values that one run has for the variables of -vary (run/config/vary/varied.h), as a JSON object of strings. */
#ifndef RUN_VALUES_H
#define RUN_VALUES_H

#include "base/strvec.h"

#include <jansson.h>

struct run_config;

/* A new object with all values, or with those that are not the usual ones. NULL if there are none. */
json_t *values_of(const struct run_config *cfg);
json_t *values_unusual(const struct run_config *cfg);
/* Returns a new object with the run's doses (workload/record.h), or NULL if it has none. A dose of 0 is left out. */
json_t *values_of_doses(const struct run_config *cfg);
/* "A=1 B='x y'", printable. The caller frees it. `values` may be NULL. */
char *values_text(json_t *values);
char *value_text(const char *name, const json_t *value);

/* Replaces or adds them in a list of NAME=VALUE or NAME. */
void values_put(struct strvec *list, json_t *values);

/* What the configuration of a run with other values points to. */
struct values_env {
	struct strvec env, options;
};

/* The environment of `base`, with some values replaced. The value null removes a variable. */
struct values_env values_env_make(const struct run_config *base, json_t *values);
void values_env_use(const struct values_env *v, struct run_config *cfg);
void values_env_clear(struct values_env *v);

#endif
