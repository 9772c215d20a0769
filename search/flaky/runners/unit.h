/* The commands that run several tests of a unit, in a chosen order. */
#ifndef FLAKY_RUNNERS_UNIT_H
#define FLAKY_RUNNERS_UNIT_H

#include "search/flaky/runners/listing.h"

#include <stdint.h>

/* All zero: what the user's command runs, in the runner's default order. */
struct selection {
	const struct listed_test *const *tests; /* of one unit; NULL: all. A subtest may bring its siblings. */
	size_t n;
	/*
	 * A seed below 2^31, with UNIT_SHUFFLES. The tests of a file or class stay together. A subset keeps its
	 * relative order under the same seed, except with Cargo. 0: the order of `tests` with UNIT_ORDERS, and else the
	 * runner's.
	 */
	uint32_t shuffle;
	bool serial;     /* one test at a time, with UNIT_PARALLEL */
	bool unfiltered; /* without `tests`: also the tests that the user's filter leaves out, if the runner can */
	/* With runner.asks: all orders have one command, and the runner asks for the order after loading. */
	bool asks;
};

/* It runs in the unit's directory. */
struct unit_command {
	struct strvec argv;
	struct strvec env; /* arguments of -env */
	/* With selection.asks, for run_config.test_order: positions in its list with UNIT_ORDERS, and else the seed. */
	struct buf order;
};

/*
 * The command of a simulated run. It goes on after a failure, and prints what test_results_read() needs. It leaves out
 * the last tests of a selection that is too long for execve(2).
 */
struct unit_command unit_command(const struct test_unit *unit, const struct selection *s);
void unit_command_clear(struct unit_command *c);
/* Appends a shell command for the user's directory that runs the selection natively. */
void unit_native_command(const struct test_unit *unit, const struct selection *s, struct buf *out);
/*
 * Describes a test that only a run has revealed, by `id` and `listed` of its result. The unit owns the description, and
 * returns the same one next time. It is in neither unit->tests nor the listing. Its `argv` runs as little else as the
 * runner allows, so other tests may fail in such a run.
 */
const struct listed_test *unit_subtest(const struct listed_test *parent, const char *id);

#endif
