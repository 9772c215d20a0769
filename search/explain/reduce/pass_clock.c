/* Reduces the ticks of a run, and a date that a search has chosen, to what its failure needs. */
#include "search/clock/clock.h"
#include "search/explain/shrink/shrinker.h"

static enum clock_answer probe(void *ctx, const struct run_config *cfg, struct run_result *res)
{
	struct shrinker *s = ctx;
	struct candidate c = shrinker_copy(s);

	c.cfg = *cfg;
	if (!shrinker_probe(s, &c, res))
		return CLOCK_NO_BUDGET;
	return shrinker_is_alike(s, res) ? CLOCK_FAILS : CLOCK_PASSES;
}

/* Finds out which ticks and which date the failure needs. */
void pass_clock(struct shrinker *s)
{
	clock_explain(&(struct clock_search){0}, &(struct clock_prober){s, probe}, &s->best.cfg, &s->ticks, &s->causes);
}
