/* The variables and secrets of a pin file: which values it holds, and which it takes from the environment. */
#ifndef SEARCH_PIN_VARIABLES_H
#define SEARCH_PIN_VARIABLES_H

#include "search/pin/pin.h"

/* Adds "env" and "env_all", still with their secrets. `wanted` are the names of pin -env. */
void pin_add_variables(json_t *pin, const struct run_options *o, const struct strvec *wanted, struct buf *notes);
/* Replaces the complete *pin with one that has no secrets but the wanted ones. Returns 0, or -1 with *e. */
int pin_remove_secrets(json_t **pin, const struct subject *s, const struct pin_request *request, struct buf *notes,
		       struct err *e);

/* Replaces *pin with one that has the environment's values. Returns 0, or -1 with *e. */
int pin_insert_secrets(json_t **pin, enum pin_purpose purpose, struct err *e);
/* Makes the guests' environment. Returns 0, or -1 with *e. */
int pin_read_variables(struct run_options *o, const json_t *pin, enum pin_purpose purpose, struct err *e);

#endif
