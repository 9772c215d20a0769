#include "search/hunt/endings/costly.h"

#include "base/mem.h"
#include "search/hunt/recipe.h"
#include "store/pack/folder.h"
#include "trial/tally.h"

#include <inttypes.h>

enum { USUAL_FACTOR = 20, LEAST_CALLS = 200000, LISTED_MAX = 10 };

/*
 * The limit counts only syscalls. A thread that computes while it waits for a delayed thread makes few of those, so its
 * run is never costly, and can reach -timeout. A lower -max-stall avoids that.
 */
void costly_limit(const struct costly *c, const struct run_options *o, struct trial *t)
{
	const struct recipe *recipe = t->user;
	uint64_t startups = 1;

	if (t->control || recipe->record || !c->runs || o->check || recipe_enlarges_load(recipe))
		return;
	plan_each(entry, &recipe->plan) {
		const struct fault_kind *kind = entry->spec.kind;

		if (kind->flags & KIND_GENERATOR)
			return; /* a run that chooses its own faults is meant to be long */
		if (fault_kind_has(kind, "downtime"))
			startups += entry->spec.when.last > entry->spec.when.first ? USUAL_FACTOR : 1;
	}
	t->cfg.until_calls = startups * c->first_calls + MAX(USUAL_FACTOR * c->calls / c->runs, (uint64_t)LEAST_CALLS);
	if (!INPUT_GIVEN(o, throttle) && !INPUT_GIVEN(o, throttle_from_ns))
		t->throttle_from_ns = MAX(recipe->first_fault_ns, 1);
}

void costly_learn(struct costly *c, struct trial *t, const char *dir)
{
	if (t->control)
		c->first_calls = MAX(c->first_calls, t->res.calls); /* each combination of -vary has a first run */
	if (t->control || outcome_of(&t->res) == OUTCOME_PASSED) {
		c->runs++;
		c->calls += recipe_own_calls(t->user, &t->res);
	}
	if (!t->res.too_costly || !dir || ++c->unfinished > LISTED_MAX)
		return;
	t->dir = xstrdup(dir);
	folder_replay_command(&t->command, dir);
	strvec_addf(&c->listed, "the end of run %" PRIu64 ", which cost many times the usual (%s)", t->run,
		    t->command.data);
}

void costly_describe(const struct costly *c, struct strvec *untested)
{
	for (size_t i = 0; i < c->listed.n; i++)
		strvec_add(untested, c->listed.v[i]);
	if (c->unfinished > c->listed.n)
		strvec_addf(untested, "the ends of further such runs: %" PRIu64 " (-keep stores them)",
			    c->unfinished - c->listed.n);
}
