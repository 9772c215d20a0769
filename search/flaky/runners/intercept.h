/* Learns how a runner starts its test programs, by letting it start intercept.sh in their place. */
#ifndef FLAKY_RUNNERS_INTERCEPT_H
#define FLAKY_RUNNERS_INTERCEPT_H

#include "search/flaky/runners/listing.h"

struct test_program {
	const char *dir;
	struct strvec argv, env;
};

/* Runs the runner's command, which must name the script, and then calls `visit` for each program that it started. */
void intercept_programs(struct listing *l, struct native_command command,
			void (*visit)(struct listing *l, const struct test_program *program));

#endif
