/*
 * Explains a failure whose cause names no source line so far, by one decision of the scheduler. It uses the calm
 * schedule of tracer/switches/calm.c, which can take over at any numbered decision.
 *
 * It takes a run whose result changes if its schedule is calm from the start: the failing one, or else one that passes.
 * Bisection finds the last decision from which the calm schedule still changes the result. The runs that turn calm at
 * that decision and at the next are the same until then, and only one of them fails. The cause says what each runs
 * next.
 */
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "engine/threads/race.h"
#include "engine/threads/result.h"
#include "run/config/switch_spec.h"
#include "search/explain/shrink/shrink.h"
#include "search/explain/shrink/shrinker.h"

#include <stdlib.h>
#include <string.h>

struct search {
	struct shrinker *s;
	struct run_config cfg;
	int64_t from_ns;
	enum answer own; /* the run's answer without a calm schedule */
};

static enum answer probe(const struct search *x, int64_t calm, int64_t show, const json_t **threads)
{
	struct candidate c = shrinker_copy(x->s);

	c.cfg = x->cfg;
	c.cfg.thread_profile =
		shrinker_hold(x->s, json_pack("{s:s,s:I,s:I,s:I}", "purpose", "calm", "from_ns", (json_int_t)x->from_ns,
					      "calm", (json_int_t)calm, "show", (json_int_t)show));
	return shrinker_answer(x->s, &c, threads);
}

static bool keeps_result(void *ctx, int64_t calm, bool *happens)
{
	const struct search *x = ctx;

	*happens = probe(x, calm, 0, NULL) == x->own;
	return !shrinker_spent(x->s);
}

static const char *text_of(const json_t *steps, size_t i, const char *key)
{
	return json_text_at(json_array_get(steps, i), key);
}

static void say_side(struct cause *cause, const char *run, const json_t *steps, size_t first)
{
	const char *actor = text_of(steps, first, "actor"), *place = text_of(steps, first, "place");
	size_t next = first + 1;

	while (next < json_array_size(steps) && strcmp(text_of(steps, next, "actor"), actor) != 0)
		next++;
	if (*actor)
		cause_say(cause, "  in the %s run, %s comes first%s%s%s%s", run, actor, *place ? ", in " : "", place,
			  *text_of(steps, next, "place") ? "; it goes on to " : "", text_of(steps, next, "place"));
	json_object_set(cause->details, run, json_array_get(steps, first));
}

/* Returns whether the step equals one of the first `n` steps. */
static bool is_among(const json_t *step, const json_t *steps, size_t n)
{
	while (n && !json_equal(step, json_array_get(steps, n - 1)))
		n--;
	return n;
}

/*
 * Looks for the earliest steps of two different actors, of which one comes first in the failing run, and the other in
 * the passing run. Stores their indexes in *f and *p, and returns whether it found them. An empty list counts as one
 * step without an actor.
 */
static bool find_reversal(const json_t *failing, const json_t *passing, size_t *f, size_t *p)
{
	const size_t nfailing = MAX(json_array_size(failing), (size_t)1),
		     npassing = MAX(json_array_size(passing), (size_t)1);

	for (size_t sum = 0; sum < nfailing + npassing; sum++)
		for (*f = 0; *f <= sum && *f < nfailing; ++*f) {
			*p = sum - *f;
			if (*p < npassing &&
			    strcmp(text_of(failing, *f, "actor"), text_of(passing, *p, "actor")) != 0 &&
			    !is_among(json_array_get(failing, *f), passing, *p) &&
			    !is_among(json_array_get(passing, *p), failing, *f))
				return true;
		}
	return false;
}

static bool add_sides(struct shrinker *s, const json_t *failing, const json_t *passing)
{
	struct cause *cause = s->causes.n ? &s->causes.v[s->causes.n - 1] : NULL;
	size_t f, p;

	/* Delays after clock reads look like a tick, but may reorder two actors. One side does not show that. */
	if (!find_reversal(failing, passing, &f, &p) ||
	    (cause && cause->disturbs && !(json_array_size(failing) && json_array_size(passing))))
		return false;
	cause = cause ?: causes_add(&s->causes, CAUSE_RACE);
	cause->details = cause->details ?: json_object();
	if (!shrinker_needs_stall(s)) {
		free(cause->kind);
		cause->kind = xstrdup(CAUSE_RACE);
		cause->disturbs = false;
		cause->preemptions = 0;
		strvec_clear(&cause->sentences);
	}
	cause_say(cause, "depends on what runs first at one point:");
	say_side(cause, "failing", failing, f);
	say_side(cause, "passing", passing, p);
	return true;
}

static bool bisect(struct search *x)
{
	const enum answer opposite = x->own == ANSWER_FAILS ? ANSWER_PASSES : ANSWER_FAILS;
	const json_t *own, *calm;
	int64_t kept;

	if (probe(x, 1, 0, NULL) != opposite || probe(x, 0, 0, &own) != x->own)
		return false;
	kept = json_number_at(own, "decisions") + 1;
	if (!shrink_number(&kept, keeps_result, x) || probe(x, kept, kept - 1, &own) != x->own ||
	    probe(x, kept - 1, kept - 1, &calm) != opposite)
		return false;
	return add_sides(x->s, json_object_get(x->own == ANSWER_FAILS ? own : calm, "steps"),
			 json_object_get(x->own == ANSWER_FAILS ? calm : own, "steps"));
}

static bool bisect_any(struct shrinker *s)
{
	const struct other_schedule *other = &s->order.other;
	const int64_t hold_ns = threads_first_hold_ns(s->threads);
	struct search x = {s, s->best.cfg, hold_ns >= 0 ? hold_ns : s->startup.time_ns, ANSWER_FAILS};

	if (!order_is_irrelevant(s) && !s->passing.switches && bisect(&x))
		return true;
	x = (struct search){s, s->best.cfg, s->startup.time_ns, ANSWER_PASSES};
	if (other->found) {
		x.cfg.sched = other->sched;
		x.cfg.sched_seed = other->seed;
	} else if (s->passing.is_known) {
		x.cfg.seed = s->passing.seed;
		x.cfg.sched = s->passing.sched;
		x.cfg.sched_seed = 0;
		x.cfg.switches = s->passing.switches;
	}
	return (other->found || s->passing.is_known) && bisect(&x);
}

static bool has_watchpoint(const struct shrinker *s)
{
	for (size_t i = 0; i < json_array_size(s->best.cfg.switches); i++)
		if (!strcmp(json_text_at(json_array_get(s->best.cfg.switches, i), "at"),
			    switch_at_name(SWITCH_AT_ACCESS)))
			return true;
	return false;
}

/*
 * Returns whether the causes found so far do not yet name both of the threads that race. A switch that makes a thread
 * wait for a CPU, or a watchpoint without a conflicting access, shows where one thread waited, but not what overtook
 * it.
 */
static bool lacks_side(const struct shrinker *s)
{
	return !s->causes.n || s->order.lacks_line ||
	       ((shrinker_has_waits(s) || has_watchpoint(s)) && !shrinker_needs_stall(s) &&
		!race_has_conflict(&s->causes.v[s->causes.n - 1]));
}

void pass_decision_cause(struct shrinker *s)
{
	if (!shrinker_needs_fault(s) && s->best.cfg.preempt == PREEMPT_OFF && s->draws == DRAWS_IRRELEVANT &&
	    lacks_side(s))
		s->order.has_decision = bisect_any(s);
}
