/* Reduces the ticks of a run, and a date that a search has chosen, to what its failure needs. */
#include "search/clock/clock.h"
#include "search/shrink/shrinker.h"

/* Whether a failure counts at all depends on these runs, so the time limit does not apply to them. */
static unsigned runs_for_clock(const struct shrinker *s)
{
	enum { RUNS = 24 };

	return s->o->cfg.ticks || s->o->cfg.usual_epoch_s ? RUNS : 0;
}

static enum clock_answer probe(void *ctx, const struct run_config *cfg, struct run_result *res)
{
	struct shrinker *s = ctx;
	const struct candidate c = shrinker_copy(s);

	clock_copy(&s->o->cfg, cfg);
	if (!shrinker_probe(s, &c, res))
		return CLOCK_NO_BUDGET;
	return shrinker_is_alike(s, res) ? CLOCK_FAILS : CLOCK_PASSES;
}

void pass_clock(struct shrinker *s)
{
	struct run_config cfg = s->o->cfg;

	if (!runs_for_clock(s))
		return;
	s->granted = s->charged + runs_for_clock(s);
	clock_explain(&(struct clock_search){0}, &(struct clock_prober){s, probe}, &cfg, &s->ticks, &s->causes);
	clock_copy(&s->o->cfg, &cfg);
}
