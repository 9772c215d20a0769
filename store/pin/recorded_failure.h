/* How a stored run failed, in the form that pin files keep. */
#ifndef STORE_PIN_RECORDED_FAILURE_H
#define STORE_PIN_RECORDED_FAILURE_H

#include "symptom/failure.h"

#include <jansson.h>

/*
 * The members that identify a failure and are strings, as for word_index(). "symptom" is the key of the first of the
 * "symptoms" of result.json, and the others are copied from there.
 */
#define RECORDED_FAILURE_KEYS "class|node|message|group|last_line|symptom"
/* The member with the symptom_assertion() of that symptom, if its key is only a test's name. */
#define RECORDED_ASSERTION "assertion"
/* The name of one more member, which lists the keys of the other tests that fail with the same find of a hunt. */
#define RECORDED_OTHER_TESTS "other_tests"

/*
 * Adds `key` to the list "other_tests" in DIR/result.json, if one of the run's further symptoms has that key. Returns a
 * copy of that symptom's text; or NULL if there is none, or the file cannot be written.
 */
char *recorded_failure_add_test(const char *dir, const char *key);
/* Returns whether `tests`, a list like "other_tests", has the key of the failure's symptom. `tests` may be NULL. */
bool recorded_tests_have(const json_t *tests, const struct failure *f);
/*
 * Returns a new JSON object with the members of DIR/result.json that identify its failure. Returns NULL if the run
 * passed or has no result.
 */
json_t *recorded_failure_read(const char *dir);
/*
 * Converts an object of recorded_failure_read() to a struct failure, which the caller clears. The result has no time,
 * and is all zero if `failure` is NULL.
 */
struct failure recorded_failure_load(const json_t *failure);
/*
 * Returns whether the run shows the failure that an object of recorded_failure_read() describes. `failure` may be NULL.
 */
bool recorded_failure_matches(const json_t *failure, const struct run_result *res);
/* Returns the key of the recorded failure's symptom, or "" if it has none. `failure` may be NULL. */
const char *recorded_failure_symptom(const json_t *failure);
/* Appends the recorded failure as "CLASS: MESSAGE", in one printable line without a newline. */
void recorded_failure_describe(const json_t *failure, struct buf *out);

#endif
