#include "search/hunt/situation.h"

/* Returns whether a node that is no dependency sends from several threads. */
static bool has_sending_threads(const struct observed *seen)
{
	for (size_t i = 0; i < seen->run.nnodes; i++)
		if (seen->node[i].has_sending_threads && !seen->node[i].is_dependency)
			return true;
	return false;
}

/*
 * Returns whether all targets of faults are idle and have no link to the driver, so that faults hardly reach the test.
 */
static bool has_only_idle_nodes(const struct hunt_context *h)
{
	const struct observed *seen = &h->profile.seen;

	for (size_t i = 1; i < seen->run.nnodes; i++)
		if (seen->node[i].sends || seen->node[i].changes_files || seen->node[i].syncs)
			return false;
	return h->has_targets && !h->options->faults.plan.driver && !seen->node[0].peers;
}

unsigned situations_of(const struct hunt_context *h, const struct recipe *t)
{
	const struct profile *p = &h->profile;
	unsigned set = 0;

	set |= h->has_other_values ? IN_OTHER_VALUES : 0;
	set |= h->focus ? IN_RETEST : 0;
	set |= p->replicas ? IN_CLUSTER : 0;
	set |= p->dependencies ? IN_APPLICATION : 0;
	set |= h->has_history ? IN_HISTORY : 0;
	set |= p->stores ? IN_STORE : 0;
	set |= h->aim ? IN_FLAKY_TEST : 0;
	set |= !h->has_targets ? IN_PROGRAM : 0;

	set |= t->lead ? IF_JOINING : 0;
	set |= t->start.number ? IF_RARE_STARTUP : 0;
	set |= h->has_long_startup ? IF_LONG_STARTUP : 0;
	set |= p->seen.run.startup.loaded ? IF_RUNNER_LOADS : 0;
	set |= h->options->faults.preset == LEVEL_MILD ? IF_MILD : 0;
	set |= h->load.available_ns ? IF_AVAILABLE : 0;
	set |= !profile_has_links(p) ? IF_NO_LINKS : 0;
	set |= p->seen.run.nnodes <= 2 && !p->dependencies ? IF_LONE_SERVER : 0;
	set |= has_only_idle_nodes(h) ? IF_IDLE_NODES : 0;
	set |= !h->has_history && has_sending_threads(&p->seen) ? IF_THREADED_CLIENT : 0;
	set |= h->has_jit_threads ? IF_JIT_THREADS : 0;
	set |= h->shows_no_sharing ? IF_NO_SHARING : 0;
	set |= h->focus && focus_is_on_messages(h->focus) ? IF_PINNED_MESSAGE : 0;
	return set;
}
