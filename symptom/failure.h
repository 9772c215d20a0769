/*
 * One failure of a run: what failed, when, and whether another failure is the same (docs/reference/verdicts.md).
 * Two failures can have the same symptom, the same assertion, or the same cause. Only further runs show a cause, so
 * signature_compare() in search/explain/finds/signature.h compares those.
 */
#ifndef SYMPTOM_FAILURE_H
#define SYMPTOM_FAILURE_H

#include "run/run.h"

#include <jansson.h>

/* It owns its members. All zero is no failure, and is the same as none. Texts are not escaped. */
struct failure {
	enum verdict_class cls;
	char *node;
	char *text;      /* of its symptom; or the verdict's message, with the last line of output */
	json_t *symptom; /* see symptom_json(); NULL if the result is no failure, or was stored without one */
	int64_t at_ns;   /* when it happened, which a check may notice much later */
	/* The program may have been edited since. The symptom has only "key", and "text" if it is a test's assertion.
	 */
	bool stored;
	/* For comparisons without a symptom: the blamed node, and two templates. NULL: not known. */
	char *verdict_node, *verdict, *last_line;
};

/* Those of one run: one for each symptom, and at least one. */
struct failures {
	struct failure *v;
	size_t n;
};

/* The reverse of verdict_class_name(). CLASS_PASS if no class has the name. */
enum verdict_class verdict_class_named(const char *name);

struct failures failures_of(const struct run_result *res);
void failures_clear(struct failures *list);
/* The run's failure with this key. If there is none, or `key` is NULL, its first. */
struct failure failure_of(const struct run_result *res, const char *key);
/* Replaces *to by a copy. */
void failure_assign(struct failure *to, const struct failure *from);
void failure_clear(struct failure *f);

/* The key of its symptom; "" if it has none. */
const char *failure_key(const struct failure *f);
/* Returns whether its symptom is the one that all violations of a model share. */
bool failure_is_of_model(const struct failure *f);
/* Returns whether it is a history whose only violations are undone reads (run/result/undone.h). */
bool failure_is_undone_read(const struct failure *f);
#define UNDONE_READ_KEY "a read was undone"
/*
 * Returns whether the symptom itself says what the cause is. All such failures with one symptom are one find, whatever
 * their faults, and no remedy joins them to other finds.
 */
bool failure_names_its_cause(const struct failure *f);
/*
 * Returns whether two symptoms count as one failure if the same runs show both. That holds for two failing tests, and
 * for an invalid history with any other symptom, such as the test's own assertion.
 */
bool failure_can_accompany(const struct failure *a, const struct failure *b);
/* Returns whether it is a lock that has two holders, has a wrong token or never becomes free. */
bool failure_is_of_lease(const struct failure *f);
/* Whether its symptom says more than the verdict's message and the last line do. */
bool failure_says_more(const struct failure *f);

/* at_ns of the first failure of a run, and the same for its result.json, which may be damaged or NULL. */
int64_t failure_time(const struct run_result *res);
int64_t failure_time_in_json(const json_t *result);
/*
 * Returns whether the failure comes from a node other than the driver, a checker or a sanitizer. Such a failure is a
 * bug even if the driver then gave up.
 */
bool failure_is_of_system(const struct failure *f);

/* Only `earlier` may be stored. It then still matches after lines have moved, and in another working directory. */
bool failure_same_symptom(const struct failure *earlier, const struct failure *later);
/*
 * Whether the stored symptom is a last line, and `later` has printed that shortly before its own. A new log line does
 * that. It is no proof, so it may fail a retest, but must not make a failure known.
 */
bool failure_has_last_line_of(const struct failure *stored, const struct failure *later);
/*
 * Whether `later` is the stored assertion in a test or function with another name, as after the test has become a
 * subtest. That is no proof either.
 */
bool failure_is_regrouped(const struct failure *stored, const struct failure *later);
/* The FILE:LINE of its symptom, or else of its heading; or "". */
const char *failure_location(const struct failure *f);
/* For two failures of one test. True if `earlier` is stored without an assertion. */
bool failure_same_assertion(const struct failure *earlier, const struct failure *later);
/* Whether any failure of the run has the same symptom, whatever its cause. */
bool failure_shown_by(const struct failure *f, const struct run_result *res);

#endif
