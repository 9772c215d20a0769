#include "search/hunt/endings/skip_shutdown.h"

#include "trial/tally.h"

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

void skip_shutdown_configure(struct skip_shutdown *s, const struct hunt_context *h, const struct recipe *t,
			     struct run_config *cfg)
{
	if (t->lead && t->start.shared_calls && !s->all_whole && !wants_whole_runs(h) && !may_aim_at_shutdown(cfg))
		cfg->ends_at_verdict = s->candidates++ % WHOLE_EVERY != 0;
}

/*
 * Counts the run for the summary. It also makes all later runs execute the shutdown of their nodes if this run checked
 * something during its shutdown, or did not pass although it got that far. Such a run has failed in its shutdown or had
 * to be made twice, and more are likely to follow.
 */
void skip_shutdown_learn(struct skip_shutdown *s, const struct run_result *res)
{
	s->runs++;
	s->skipped += res->shutdown == SHUTDOWN_SKIPPED;
	s->all_whole |= res->shutdown == SHUTDOWN_CHECKS ||
			(res->shutdown != SHUTDOWN_NONE && outcome_of(res) != OUTCOME_PASSED);
}

void skip_shutdown_describe(const struct skip_shutdown *s, struct hunt_scope *scope)
{
	if (s->skipped)
		strvec_addf(&scope->untested,
			    "the nodes' shutdown in %" PRIu64 " of %" PRIu64
			    " runs (to save time, simrun ended those runs right after their last check)",
			    s->skipped, s->runs);
}
