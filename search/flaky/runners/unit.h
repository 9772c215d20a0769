/* Builds the commands that run several tests of a unit, in a chosen order. */
#ifndef FLAKY_RUNNERS_UNIT_H
#define FLAKY_RUNNERS_UNIT_H

#include "search/flaky/runners/listing.h"

#include <stdint.h>

/* Which tests to run, and how. All zeros select what the user's command runs, in the runner's default order. */
struct selection {
	/* tests of one unit, or NULL for all; a subtest may bring its siblings */
	const struct listed_test *const *tests;
	size_t n;
	/*
	 * The shuffle seed, below 2^31, for a unit with UNIT_SHUFFLES. The tests of a file or class stay together. A
	 * subset keeps its relative order under the same seed, except with Cargo. With 0, the order is that of `tests`
	 * with UNIT_ORDERS, and otherwise the runner's.
	 */
	uint32_t shuffle;
	bool serial;     /* run one test at a time, even with UNIT_PARALLEL */
	bool unfiltered; /* if `tests` is NULL, also run those that the user's filter leaves out, if possible */
	/* Use one command for all orders, and let the runner ask for the order after loading. Needs runner.asks. */
	bool asks;
};

/* A command that runs tests. It must be started in the unit's directory. */
struct unit_command {
	struct strvec argv;
	struct strvec env; /* arguments of -env */
	/*
	 * With selection.asks, the value of run_config.test_order: the tests' positions with UNIT_ORDERS, and otherwise
	 * the shuffle seed.
	 */
	struct buf order;
};

/*
 * Returns the command that runs the selected tests in a simulation. The command continues after a failure, and prints
 * what test_results_read() needs. It leaves out the last tests if the list is too long for execve(2).
 */
struct unit_command unit_command(const struct test_unit *unit, const struct selection *s);
void unit_command_clear(struct unit_command *c);
/* Appends a shell command that runs the selected tests without simrun, when started in the user's directory. */
void unit_native_command(const struct test_unit *unit, const struct selection *s, struct buf *out);
/*
 * Returns the listed_test for the subtest `id` of `parent`, which only a run has revealed. The unit owns it, and later
 * calls return the same one. It is in neither unit->tests nor the listing. Its `argv` runs as little else as the runner
 * allows, so other tests may still fail in such a run.
 */
const struct listed_test *unit_subtest(const struct listed_test *parent, const char *id);

#endif
