/*
 * Compares a symptom with what an earlier release stored for it. migrate() cannot convert that, because a pin has the
 * key and the text, but not the output from which they were made. These rules are frozen, and only grow.
 */
#ifndef SYMPTOM_FORMER_H
#define SYMPTOM_FORMER_H

#include <jansson.h>
#include <stdbool.h>

/* Returns whether a stored run or a pin file with this key means the symptom. */
bool symptom_has_stored_key(const json_t *symptom, const char *key);
/* Returns a new object with the "message" and "location" in the text of a symptom of the test `test`. */
json_t *former_assertion(const char *text, const char *test);

#endif
