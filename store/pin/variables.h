/* The variables and secrets of a pin file: which values it holds, and which it takes from the environment. */
#ifndef STORE_PIN_VARIABLES_H
#define STORE_PIN_VARIABLES_H

#include "store/pin/pin.h"

/*
 * Adds "env" and "env_all" to the pin, still with their secrets. `wanted` has the names of pin -env, whose values are
 * stored.
 */
void pin_add_variables(json_t *pin, const struct run_options *o, const struct strvec *wanted, struct buf *notes);
/*
 * Replaces the complete *pin with a copy that has placeholders for its secrets, except for those in request->variables.
 * Returns 0, or -1 with *e.
 */
int pin_remove_secrets(json_t **pin, const struct subject *s, const struct pin_request *request, struct buf *notes,
		       struct err *e);

/*
 * Replaces *pin with a copy in which the placeholders of secrets have their values from the environment. Returns 0, or
 * -1 with *e if a pin that is to run lacks one.
 */
int pin_insert_secrets(json_t **pin, enum pin_purpose purpose, struct err *e);
/* Builds the guests' environment in *o from the pin's "env" and "env_all". Returns 0, or -1 with *e. */
int pin_read_variables(struct run_options *o, const json_t *pin, enum pin_purpose purpose, struct err *e);

#endif
