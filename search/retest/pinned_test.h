/*
 * The retest of a find of `simrun flaky`. It builds and lists today's tests as that command does, and makes the run's
 * command from the names in the find's origin (store/pin/test_origin.h).
 *
 * A retest's runs keep no output, and the command of a hunt need not report its test. So separate runs, which are not
 * counted, first show that the named tests run, in the named order.
 *
 * Every function accepts any subject. Call them in this order.
 */
#ifndef SEARCH_RETEST_PINNED_TEST_H
#define SEARCH_RETEST_PINNED_TEST_H

#include "engine/engine.h"
#include "search/flaky/runners/listing.h"
#include "store/pin/subject.h"
#include "store/pin/test_origin.h"

#include <stdio.h>

/* The tests that one retest runs, and the evidence that they ran. The members are private, and all zero at first. */
struct pinned_test {
	struct subject *subject;
	const char *name;
	bool of_flaky;    /* simrun flaky made the stored run, which may still lack an origin */
	bool is_prebuilt; /* the test is compiled, and has no origin to build it from */
	struct test_origin origin;
	struct strvec command, users_env_options;
	struct buf order; /* for run_config.test_order */
	struct listing listing;
	const struct test_unit *unit;     /* NULL: the stored command runs */
	const struct listed_test *victim; /* the test that failed in the stored run; may be NULL */
	struct test_list selected, after;
	struct strvec argv;  /* the command that the runs execute */
	struct buf unproven; /* the reason why no run counts as a pass; empty if passes count */
	struct buf gaps;
};

/*
 * Builds and lists today's tests natively, gives s->o their command and environment, and changes to the test's
 * directory. Call it before engine_open(). `name` is the subject's path. Returns 0, or an exit status with *e.
 */
int pinned_test_prepare(struct pinned_test *p, struct subject *s, const char *name, struct err *e);
/*
 * Makes uncounted runs to verify that the pinned tests execute in the pinned order. Call it before the first run, with
 * the engine of s->o. It may change s->o's command again, and adds gaps to the tally. Returns false if the retest must
 * stop; the tally then has the status, and *e or the engine has the reason.
 */
bool pinned_test_verify(struct pinned_test *p, struct engine *en, struct err *e);
/*
 * Marks a passing result as lacking evidence if the run has not executed the pinned test. Call it for each result
 * before that is counted.
 */
void pinned_test_check(const struct pinned_test *p, struct run_result *res);
/* Adds lines on which tests ran, and on what was not built or not verified. */
void pinned_test_describe(const struct pinned_test *p, struct console_text *out);
void pinned_test_clear(struct pinned_test *p);

#endif
