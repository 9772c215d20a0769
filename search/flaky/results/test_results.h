/* The result of each test in one run of a unit. */
#ifndef FLAKY_RESULTS_TEST_RESULTS_H
#define FLAKY_RESULTS_TEST_RESULTS_H

#include "run/result/symptom/symptom.h"
#include "run/run.h"
#include "search/flaky/runners/listing.h"

enum test_state {
	STATE_RUNNING, /* when the run ended, as by a crash or a hang */
	STATE_WAITING, /* it had started, and was waiting for its subtests or for a free slot */
	STATE_PASSED,
	STATE_FAILED,
	STATE_SUBTEST_FAILED, /* it has no failure of its own */
	STATE_SKIPPED,
};

struct test_outcome {
	char *id; /* the runner's name for it */
	/* This test, or with `is_subtest` the one that contains it. NULL: the listing does not have it. */
	const struct listed_test *listed;
	bool is_subtest; /* see unit_subtest() */
	enum test_state state;
	struct symptom *symptom;      /* with STATE_FAILED, and else NULL */
	int64_t started_ns, ended_ns; /* virtual; equal if the runner reports only one of them */
	bool overlapped;              /* an unrelated test was running at the same time */
};

/* In the order in which the tests started. A test that ran several times is there once, and has failed if any try has.
 */
struct test_results {
	struct test_outcome *v;
	size_t n;
};

/*
 * Reads a finished run of unit_command(), from cfg->output_fd. A test that never started has no result. With
 * UNIT_OPAQUE, the unit's one test has the result of the run, and the tests that the run names are its subtests.
 */
void test_results_read(struct test_results *out, const struct test_unit *unit, const struct run_config *cfg,
		       const struct run_result *res);
/* The result of the listed test itself; NULL if it never started. */
const struct test_outcome *test_results_find(const struct test_results *r, const struct listed_test *test);
/*
 * What a passing run of test->argv says of the test; STATE_WAITING if it never started. STATE_PASSED also if that
 * command names no tests. The run's gaps then say whether it ran none.
 */
enum test_state test_state_alone(const struct listed_test *test, const struct run_config *cfg,
				 const struct run_result *res);
/* For the results of two listed tests in one run. */
bool test_ran_before(const struct test_outcome *a, const struct test_outcome *b);
void test_results_clear(struct test_results *r);
/* Whether `text` is the name of this test after that of its file, class or suite. */
bool test_name_ends_with(const char *text, const char *name);

#endif
