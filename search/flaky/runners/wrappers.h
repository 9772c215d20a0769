/*
 * Strips wrappers, the commands that only prepare the environment for another one: env, npm test, npx, uv run and so
 * on.
 */
#ifndef FLAKY_RUNNERS_WRAPPERS_H
#define FLAKY_RUNNERS_WRAPPERS_H

#include "search/flaky/runners/listing.h"

struct unwrapped {
	struct strvec command;  /* the innermost command; never empty */
	struct strvec assigned; /* NAME=VALUE, as the user or a package's script has written it */
	struct strvec env;      /* all variables that the wrappers set */
	struct strvec manager;  /* a command such as "uv run", which must be run to learn its variables */
	struct strvec left_out; /* what else the wrappers would have run */
};

/*
 * Returns the command that is inside wrappers such as env, npx or uv run, with the variables that they set. It executes
 * nothing, and stops at a wrapper that it does not fully understand.
 */
struct unwrapped unwrap(char *const *command);
/*
 * Adds the environment variables that "uv run" or "poetry run" (u->manager) sets, by running env(1) through it. Returns
 * false if that fails.
 */
bool unwrapped_ask_manager(struct unwrapped *u, struct listing *l);
void unwrapped_clear(struct unwrapped *u);

#endif
