/* The result of each test in one run of a unit. */
#ifndef FLAKY_RESULTS_TEST_RESULTS_H
#define FLAKY_RESULTS_TEST_RESULTS_H

#include "run/run.h"
#include "search/flaky/runners/listing.h"
#include "symptom/symptom.h"

enum test_state {
	STATE_RUNNING, /* the test was still running when the run crashed or hung */
	STATE_WAITING, /* the test had started, and was waiting for its subtests or for a free slot */
	STATE_PASSED,
	STATE_FAILED,
	STATE_SUBTEST_FAILED, /* only a subtest has failed */
	STATE_SKIPPED,
};

struct test_outcome {
	char *id; /* the runner's name for it */
	/* The listed test, or with `is_subtest` the one that contains this test. NULL if the listing lacks it. */
	const struct listed_test *listed;
	bool is_subtest; /* see unit_subtest() */
	enum test_state state;
	struct symptom *symptom;      /* NULL unless the state is STATE_FAILED */
	int64_t started_ns, ended_ns; /* virtual; equal if the runner reports only one of them */
	bool overlapped;              /* an unrelated test was running at the same time */
};

/*
 * The outcomes, in the order in which the tests started. A test that ran several times appears once, and has failed if
 * any try has.
 */
struct test_results {
	struct test_outcome *v;
	size_t n;
};

/*
 * Fills *out from the output (cfg->output_fd) of a run of unit_command(). A test that never started has no result. If
 * the whole command is listed as one test (UNIT_OPAQUE), that test has the result of the run, and the tests that the
 * run names are its subtests.
 */
void test_results_read(struct test_results *out, const struct test_unit *unit, const struct run_config *cfg,
		       const struct run_result *res);
/* Returns the outcome of the listed test itself, not of a subtest, or NULL if it never started. */
const struct test_outcome *test_results_find(const struct test_results *r, const struct listed_test *test);
/*
 * Returns what the output of a passing run of test->argv says about the test, or STATE_WAITING if it never started.
 * Returns STATE_PASSED if that command's output names no tests; run_result.gaps then says whether it ran none.
 */
enum test_state test_state_alone(const struct listed_test *test, const struct run_config *cfg,
				 const struct run_result *res);
/* Returns whether test `a` ran before test `b`. Both must be outcomes of listed tests in the same run. */
bool test_ran_before(const struct test_outcome *a, const struct test_outcome *b);
void test_results_clear(struct test_results *r);
/* Returns whether `text` ends with the test's `name`, after a separator that follows a file, class or suite. */
bool test_name_ends_with(const char *text, const char *name);

#endif
