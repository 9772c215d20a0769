/*
 * The retest of a find of `simrun flaky`. It builds and lists today's tests as that command does, and makes the run's
 * command from the names in the find's origin (search/pin/test_origin.h).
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
#include "search/pin/subject.h"
#include "search/pin/test_origin.h"

#include <stdio.h>

/* Private. All zero at first. */
struct pinned_test {
	struct subject *subject;
	const char *name;
	bool of_flaky;    /* also if an earlier release has stored it, without an origin */
	bool is_prebuilt; /* it is compiled, and has no origin to build it from */
	struct test_origin origin;
	struct strvec command, users_env_options;
	struct buf order; /* for run_config.test_order */
	struct listing listing;
	const struct test_unit *unit;     /* NULL: the stored command runs */
	const struct listed_test *victim; /* may be NULL */
	struct test_list selected, after;
	struct strvec argv;  /* of the runs */
	struct buf unproven; /* why no run counts as a pass; empty: they do */
	struct buf gaps;
};

/*
 * Before engine_open(): builds natively, gives s->o today's command and environment, and changes to the test's
 * directory. `name` is that of the subject. Returns 0, or an exit status with *e.
 */
int pinned_test_prepare(struct pinned_test *p, struct subject *s, const char *name, struct err *e);
/*
 * Before the first run, with the engine of s->o. It may change s->o's command once more, and adds gaps to the tally.
 * Returns false if no run is to be made; the tally then has the status, and *e or the engine has the reason.
 */
bool pinned_test_verify(struct pinned_test *p, struct engine *en, struct err *e);
/* For each result, before it is counted: a run that has not executed the test is no pass. */
void pinned_test_check(const struct pinned_test *p, struct run_result *res);
/* Prints lines on which tests ran, and on what was not built or not verified. */
void pinned_test_print(const struct pinned_test *p, FILE *out);
void pinned_test_clear(struct pinned_test *p);

#endif
