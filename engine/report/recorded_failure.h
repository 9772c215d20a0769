/* How a stored run failed, in the form that pin files keep. */
#ifndef REPORT_RECORDED_FAILURE_H
#define REPORT_RECORDED_FAILURE_H

#include "run/result/symptom/failure.h"

#include <jansson.h>

/* The members of result.json that identify a failure, as for word_index(). All are strings.
 * "symptom" is the key of the first of its "symptoms". "assertion" is its text, if the key is only a test's name. */
#define RECORDED_FAILURE_KEYS                                                                                          \
	"class|node|message|group|last_line|symptom|assertion|assertion_message|assertion_location"
/* One more member, a list: the keys of the other tests of a hunt's find. */
#define RECORDED_OTHER_TESTS "other_tests"

/* Adds the key to that list in DIR/result.json, if the run has such a symptom. Returns a copy of its text, or NULL. */
char *recorded_failure_add_test(const char *dir, const char *key);
/* Whether such a list, which may be NULL, has the failure's test. */
bool recorded_tests_have(const json_t *tests, const struct failure *f);
/* A new object with those members of DIR/result.json. NULL if the run passed or has no result. */
json_t *recorded_failure_read(const char *dir);
/* Such an object as a stored failure, which the caller clears. It has no time, and is all zero if `failure` is NULL. */
struct failure recorded_failure_load(const json_t *failure);
/* failure_shown_by() for such an object, which may be NULL. */
bool recorded_failure_matches(const json_t *failure, const struct run_result *res);
/* The key of its symptom; "" if it has none. `failure` may be NULL. */
const char *recorded_failure_symptom(const json_t *failure);
/* Appends "CLASS: MESSAGE" as one printable line without its end. */
void recorded_failure_describe(const json_t *failure, struct buf *out);

#endif
