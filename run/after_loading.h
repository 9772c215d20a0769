/*
 * A pass of `simrun flaky` can begin where its test runner has loaded the tests and asks which to run. Until then the
 * run has no ticks and a fixed scheduling policy. Then run_config.pass_seed renews every random stream.
 *
 * With run_config.loading_epoch_s, the run also has that date until then, and its wall clock steps to its own date. So
 * nothing before that point depends on a member with ROW_AFTER_LOADING, and one snapshot serves all passes.
 */
#ifndef RUN_AFTER_LOADING_H
#define RUN_AFTER_LOADING_H

#include "run/run.h"

static inline bool begins_after_loading(const struct run_config *cfg)
{
	return cfg->pass_seed || cfg->loading_epoch_s;
}

/* The seed that follows `seed` at that point. In other runs it is `seed` itself. */
static inline uint64_t seed_after_loading(const struct run_config *cfg, uint64_t seed)
{
	return seed + cfg->pass_seed * UINT64_C(0xd1342543de82ef95);
}

#endif
