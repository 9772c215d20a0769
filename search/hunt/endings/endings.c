#include "search/hunt/endings/endings.h"

#include "engine/trial/tally.h"

#include <inttypes.h>

/* Every fourth eligible run has its shutdown, from the first on, so that even the shortest hunt tests one. */
enum { WHOLE_EVERY = 4 };

/*
 * Returns whether the options need every run's shutdown. A run of -keep must replay, nodes complete their files as they
 * exit, and a retested bug may be in the shutdown.
 */
static bool wants_whole_runs(const struct hunt_context *h)
{
	return h->options->keep || h->options->files.patterns.n || h->focus;
}

static bool may_aim_at_shutdown(const struct run_config *cfg)
{
	return json_array_size(cfg->switches) || cfg->preempt != PREEMPT_OFF || cfg->thread_profile ||
	       cfg->store_profile || cfg->survey;
}

void endings_configure(struct endings *en, const struct hunt_context *h, const struct recipe *t, struct run_config *cfg)
{
	if (t->lead && t->start.shared_calls && !en->all_whole && !wants_whole_runs(h) && !may_aim_at_shutdown(cfg))
		cfg->ends_at_verdict = en->candidates++ % WHOLE_EVERY != 0;
}

/*
 * Counts the run, and stops all skipping once a shutdown has checked something, or a run has failed that late. Such a
 * run has failed in its shutdown or had to be made twice, and more are likely to follow.
 */
void endings_learn(struct endings *en, const struct run_result *res)
{
	en->runs++;
	en->skipped += res->shutdown == SHUTDOWN_SKIPPED;
	en->all_whole |= res->shutdown == SHUTDOWN_CHECKS ||
			 (res->shutdown != SHUTDOWN_NONE && outcome_of(res) != OUTCOME_PASSED);
}

void endings_describe(const struct endings *en, struct hunt_scope *scope)
{
	if (en->skipped)
		strvec_addf(&scope->untested,
			    "the nodes' shutdown in %" PRIu64 " of %" PRIu64
			    " runs, which ended after their last check",
			    en->skipped, en->runs);
}
