/*
 * The example of a checker's symptom: the violation that was complete first. The page marks its operations, and the run
 * counts as failed from its end. tools/schemas/types.txt has its members.
 */
#ifndef SYMPTOM_EXAMPLE_H
#define SYMPTOM_EXAMPLE_H

#include "base/buf.h"
#include "checker/check.h"

#include <jansson.h>

/* These return a new object. */
json_t *example_of_part(const struct part_result *p);
json_t *example_of_finding(const struct check *c, const struct finding *f);
json_t *example_of_reason(const char *reason);
/*
 * Appends "a read returns a stale value: key 0: write 3 at db succeeded, then read at db returned nil", unescaped.
 * `events` is the run's whole conversation, which names the servers; it may be NULL. Returns false, and appends
 * nothing, if the symptom has no example with operations.
 */
bool example_heading(const json_t *symptom, const json_t *events, struct buf *out);

#endif
