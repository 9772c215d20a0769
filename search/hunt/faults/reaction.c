/*
 * A reaction is a fault that fires whenever a node shows a transition, such as the line of an election or of a
 * recovery. The run's other faults cause the transitions. So it needs no known time or role, and works under any
 * seed.
 */
#include "search/hunt/faults/draft_parts.h"

#include "base/mem.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"

#include <math.h>
#include <string.h>

enum { REACTIONS_MAX = 5, REPEATS_ON_NODE = 4, KIND_CANDIDATES = 3, NODES_MAX = 7 };
static const int64_t lag_min_ns = 50 * NS_PER_US, lag_max_ns = 200 * NS_PER_MS;

static uint64_t events_on_node(const struct transition *t)
{
	return t->events / t->sightings;
}

static uint64_t arm_of(const struct transition *t)
{
	return mix_text(t->cls.id, "reaction");
}

/* An event that a node shows all the time is no change of state, and random times meet it anyway. */
static double transition_weight(const struct draft *d, const struct transition *t)
{
	/* The transitions of the run without faults would fire before a late run's first fault. */
	if (t->in_profile && d->from_ns)
		return 0;
	if (d->profile->after_startup && t->in_startup)
		return 0;
	return transition_independence(d->transitions, t) * (t->in_profile ? 1 : 3) * arms_score(d->arms, arm_of(t)) /
	       sqrt(4 + (double)events_on_node(t));
}

static const struct transition *choose_transition(const struct draft *d)
{
	const struct transition *chosen = NULL;
	double total = 0;

	for (size_t i = 0; i < d->transitions->n; i++)
		if (weighted_offer(d->rng, &total, transition_weight(d, &d->transitions->v[i])))
			chosen = &d->transitions->v[i];
	return chosen;
}

static bool can_react(unsigned kind)
{
	return is_outage(kind) && !(fault_kinds[kind].flags & KIND_GRACEFUL);
}

/* Whether a plan can tie such faults to each other. Others need a time, and that of a reaction is not known. */
static bool can_follow(unsigned kind)
{
	return (fault_kinds[kind].flags & (KIND_CALL | KIND_DOWN)) == KIND_DOWN;
}

/* The least tried of a few kinds; -1 if there is none. Options that select syscalls leave no room for a trigger. */
static int choose_reacting_kind(const struct draft *d, const struct transition *t)
{
	uint64_t kinds = d->kinds & kinds_that(can_react);
	double total = 0;
	int chosen = -1;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++) {
		const struct fault_setting *set = &d->options->kind[kind];

		if (set->path || set->calls || set->peer)
			kinds &= ~(1ull << kind);
	}
	for (unsigned i = 0; i < KIND_CANDIDATES; i++) {
		const int kind = draft_choose_kind(d, kinds);

		if (kind >= 0 &&
		    weighted_offer(d->rng, &total, arms_score(d->arms, mix_word(arm_of(t), (uint64_t)kind))))
			chosen = kind;
	}
	return chosen;
}

static struct trigger trigger_of(const struct draft *d, const struct transition *t, unsigned kind)
{
	/* The time is not known. As an estimate, it must not precede that of the faults which cause the transition. */
	struct trigger when = {.time_ns = t->in_profile ? d->profile->seen.run.first_ns : d->profile->seen.run.last_ns,
			       .event = t->cls.kind,
			       .by_text = true};
	const uint64_t repeats = d->few_restarts && restarts_node(kind) ? 1 : 1 + rng_below(d->rng, REPEATS_ON_NODE);

	memcpy(when.text, t->cls.text, sizeof when.text);
	when.step = 1 + rng_below(d->rng, 1 + events_on_node(t) / repeats);
	when.nth = 1 + rng_below(d->rng, when.step);
	when.last = when.nth + when.step * (repeats - 1);
	/* Syscalls take next to no time, so only a count of them can stop a node within the work that a line announces.
	 */
	if (fault_kind_has(&fault_kinds[kind], "moment") && percent_chance(d->rng, 45))
		when.moment = MOMENT_BUSY;
	else if (!(fault_kinds[kind].flags & KIND_CALL) && percent_chance(d->rng, 60))
		when.lag_ns = draw_magnitude(d->rng, lag_min_ns, lag_max_ns);
	return when;
}

/* Each node with the transition's program gets an entry, because any of them may come to have the role. */
static void add_reaction(struct draft *d, const struct transition *t, unsigned kind)
{
	const struct observed *seen = &d->profile->seen;
	const uint64_t targets = d->profile->targets[kind];
	const bool hits_other = !(fault_kinds[kind].flags & KIND_CALL) && percent_chance(d->rng, 25);
	const bool restarts_twice = restarts_node(kind) && !d->few_restarts && percent_chance(d->rng, 50);
	struct trigger when = trigger_of(d, t, kind);
	const uint64_t kinds = d->kinds;
	struct candidate c;
	uint64_t sources = 0;

	when.node = -1;
	c = draft_candidate(d, kind, &when, -1);
	c.arm[0] = mix_word(arm_of(t), kind);
	c.arm[1] = arm_of(t);
	for (unsigned i = 0; i < seen->run.nnodes; i++)
		sources |= (uint64_t)(seen->node[i].program == t->program) << i;
	if (sources & targets)
		sources &= targets;
	else if (fault_kinds[kind].flags & KIND_CALL)
		return;
	d->kinds &= kinds_that(can_follow);
	for (unsigned n = 0; sources && n < NODES_MAX && !draft_is_full(d); n++) {
		const unsigned source = random_member(d->rng, sources);
		const uint64_t others = targets & ~(1ull << source);
		const char *id;

		sources &= ~(1ull << source);
		c.fault.when = when;
		c.fault.when.node = (int)source;
		c.fault.node = others && (hits_other || others == targets) ? random_member(d->rng, others) : source;
		id = draft_add_fault(d, &c);
		if (restarts_twice)
			draft_add_second_restart(d, &c.fault, id);
		else if (can_follow(kind))
			draft_add_followers(d, c.fault, id);
		c.arm[0] = c.arm[1] = 0; /* the reaction counts as one try */
	}
	d->kinds = kinds;
}

/* A reaction to a rare transition costs nothing in most runs, so a run has room for several of those. */
void draft_add_reactions(struct draft *d)
{
	const int64_t each_ns = d->each_ns;
	const bool has_long_fault = d->has_long_fault;
	double room = (double)rng_range(d->rng, 1, 2);

	d->each_ns = MIN(each_ns, d->profile->longest_ns / 8);
	d->has_long_fault = true; /* each node would get it */
	for (unsigned n = 0; n < REACTIONS_MAX && room > 0.25; n++) {
		const struct transition *t = choose_transition(d);
		const int kind = t ? choose_reacting_kind(d, t) : -1;

		if (kind < 0)
			break;
		add_reaction(d, t, (unsigned)kind);
		room -= (double)t->runs / (double)d->transitions->runs;
	}
	d->each_ns = each_ns;
	d->has_long_fault = has_long_fault;
}
