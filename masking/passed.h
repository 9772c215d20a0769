/* Values that no label marks as secrets. They count because of where they come from. */
#ifndef MASKING_PASSED_H
#define MASKING_PASSED_H

#include "masking/values.h"

#include <jansson.h>

enum passed_scope { PASSED_ALL, PASSED_RANDOM /* only the values with a random word */ };

/*
 * Adds the variables that -env NAME took from the environment, except paths and settings. `header` has "environment"
 * and "env_options", as run.json does. Call it after the other values are known.
 */
void secrets_add_passed(struct secrets *s, const json_t *header, enum passed_scope scope);
/* Adds, as presumed, the values with a random word in a file of private settings. */
void secrets_add_unlabelled(struct secrets *s, const struct buf *text);

#endif
