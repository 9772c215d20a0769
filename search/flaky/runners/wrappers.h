/* Commands that only prepare the environment for another one: env, npm test, npx, uv run and the like. */
#ifndef FLAKY_RUNNERS_WRAPPERS_H
#define FLAKY_RUNNERS_WRAPPERS_H

#include "search/flaky/runners/listing.h"

struct unwrapped {
	struct strvec command;  /* the innermost one; never empty */
	struct strvec assigned; /* NAME=VALUE, as the user or a package's script has written it */
	struct strvec env;      /* all variables that the wrappers set */
	struct strvec manager;  /* such as "uv run"; only it knows its variables */
	struct strvec left_out; /* what the wrappers would run besides */
};

/* It executes nothing, and stops at a wrapper that does more than it understands. */
struct unwrapped unwrap(char *const *command);
/* Adds the variables of u->manager, by running env(1) in it. Returns false if that fails. */
bool unwrapped_ask_manager(struct unwrapped *u, struct listing *l);
void unwrapped_clear(struct unwrapped *u);

#endif
