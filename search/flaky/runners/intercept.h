/* Learns how a runner starts its test programs, by letting it start intercept.sh in their place. */
#ifndef FLAKY_RUNNERS_INTERCEPT_H
#define FLAKY_RUNNERS_INTERCEPT_H

#include "search/flaky/runners/listing.h"

struct test_program {
	const char *dir;
	struct strvec argv, env;
};

/*
 * Runs the test runner's command, which must make it start intercept.sh in place of each test program. Then calls
 * `visit` for each program that it would have started.
 */
void intercept_programs(struct listing *l, struct native_command command,
			void (*visit)(struct listing *l, const struct test_program *program));

#endif
