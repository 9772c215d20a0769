/* How a stored run failed, and whether another run fails in the same way. */
#ifndef REPORT_RECORDED_FAILURE_H
#define REPORT_RECORDED_FAILURE_H

#include "run/run.h"

#include <jansson.h>

/* The members of result.json that identify a failure, as for word_index(). All are strings.
 * "symptom" is the key of the first of its "symptoms". "assertion" is its text, if the key is only a test's name. */
#define RECORDED_FAILURE_KEYS "class|node|message|group|last_line|symptom|assertion"

/* A new object with those members of DIR/result.json. NULL if the run passed or has no result. */
json_t *recorded_failure_read(const char *dir);
/* Whether a sweep would put both into one group. `failure` may be NULL. */
bool recorded_failure_matches(const json_t *failure, const struct run_result *res);
/* Whether a symptom with the failure's key is also its assertion. True if none is recorded. */
bool recorded_failure_has_assertion(const json_t *failure, const json_t *symptom);
/* The key of its symptom; "" if it has none. `failure` may be NULL. */
const char *recorded_failure_symptom(const json_t *failure);
/* Appends "CLASS: MESSAGE" as one printable line without its end. */
void recorded_failure_describe(const json_t *failure, struct buf *out);

#endif
