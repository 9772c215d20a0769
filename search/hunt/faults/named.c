/*
 * The generator `named`, whose runs have faults of one kind: a kind that -faults names, or else a failing or full disk.
 * This file also aims the disk errors of all generators. Errors at random times would nearly all hit the log's writes,
 * so most are aimed at one class of syscalls, and each class is as likely as the next.
 */
#include "search/hunt/faults/draft.h"

#include "base/mem.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"

#include <string.h>

/* The probabilities, in percent, of the following choices. */
enum {
	REPEATED_PERCENT = 30,      /* an aimed error also hits the next few syscalls of its class */
	LATER_RESTART_PERCENT = 75, /* a restart follows a fault of the disk, or an action */
};

enum { AIMED_PERCENT = 70, NAMED_MAX = 4, REPEATS_MAX = 3 };

/*
 * Returns whether this kind of disk error may fail any file syscall of the node, also open() and rename(). Most
 * programs exit when those fail, so it may only if simrun then restarts the node and the test checks it afterwards
 * (then=restart). -faults or a pin may have turned that setting off.
 */
static bool fails_any_call(const struct draft *d, unsigned kind, unsigned node)
{
	const struct fault_setting *set = &d->options->kind[kind];
	const int then = fault_param_index(&fault_kinds[kind], "then", strlen("then"));

	return kind == kind_named("disk-error") && profile_checks_node(d->profile, node) &&
	       (!set->param[then].set || set->param[then].lo.n);
}

/* Returns whether this kind of disk error can be aimed at the class of syscalls. */
static bool can_fail(const struct draft *d, unsigned kind, const struct event_class *cls)
{
	struct callset own, call;

	if (cls->kind > EVENT_SYNC || !*cls->text || !cls->sampled)
		return false;
	if (fails_any_call(d, kind, cls->node))
		return cls->kind == EVENT_FILE;
	ENSURE(!callset_parse(fault_kinds[kind].calls, &own, &(struct err){0}));
	ENSURE(!callset_parse(cls->call, &call, &(struct err){0}));
	return callsets_overlap(&own, &call);
}

static bool is_free_to_aim(const struct draft *d, unsigned kind)
{
	return !d->options->kind[kind].calls && !d->options->kind[kind].path;
}

static uint64_t tries_key(unsigned kind, const struct event_class *cls)
{
	return mix_word(mix_text(cls->id, "error"), kind);
}

/*
 * Returns a trigger for a disk error: mostly at a less tried class of syscalls, and otherwise at a random time. It
 * precedes the last phase without faults, because a node that stops after that would go unchecked.
 */
struct trigger draft_aim_disk_error(const struct draft *d, unsigned kind, unsigned node)
{
	const struct observed *seen = &d->profile->seen;
	const int64_t last_ns = profile_checks_node(d->profile, node) ? seen->node[node].checked_ns : seen->run.last_ns;
	const bool aims = is_free_to_aim(d, kind) && percent_chance(d->rng, AIMED_PERCENT);
	struct trigger t = {.node = -1,
			    .time_ns = rng_range(d->rng, seen->run.first_ns, MAX(last_ns, seen->run.first_ns))};
	const struct event_class *chosen = NULL;
	double total = 0;

	t.time_ns = MAX(t.time_ns / NS_PER_US * NS_PER_US, seen->run.first_ns);
	for (const struct event_class *cls = seen->cls; aims && cls < seen->cls + seen->run.nclasses; cls++) {
		struct occurrence at;

		if (cls->node != node || !can_fail(d, kind, cls))
			continue;
		at = draft_choose_sample(d, cls);
		if (at.time_ns <= last_ns &&
		    weighted_offer(d->rng, &total, 1 / (double)(1 + map_count(d->tries, tries_key(kind, cls))))) {
			chosen = cls;
			t = trigger_of_event(cls, at);
		}
	}
	if (!chosen)
		return t;
	map_increment(d->tries, tries_key(kind, chosen));
	t.step = 1;
	if (kind == kind_named("disk-full") ||
	    percent_chance(d->rng, REPEATED_PERCENT)) /* a short write needs its retry to fail */
		t.last = t.nth + (uint64_t)draw_magnitude(d->rng, 1, REPEATS_MAX);
	return t;
}

/*
 * Adds a restart of the node some time after a fault of its disk or an action. Most damage to files shows only when
 * their node reads them again.
 */
static void add_later_restart(struct draft *d, const struct chosen_fault *damage)
{
	const int kind = draft_choose_kind(d, kinds_that(restarts_node));
	const int64_t left_ns = MAX(d->profile->seen.run.last_ns - damage->when.time_ns, (int64_t)0);
	struct chosen_fault f = {.kind = (unsigned)kind, .node = damage->node, .duration_ns = draft_brief_ns(d)};

	f.when = (struct trigger){.node = -1, .time_ns = damage->when.time_ns + rng_range(d->rng, 0, left_ns / 2)};
	if (kind >= 0 && (d->profile->targets[kind] >> f.node & 1))
		draft_add_fault(d, &f);
}

/* ---- the generator ---- */

/*
 * Returns the kinds of fault that this generator tries one at a time: those that -faults names and that have a target,
 * or else the disk errors, in which case it sets *are_errors. The set is empty if the hunt has only one kind, which is
 * in every run anyway. If the test has a dependency, it omits faults at messages, which have a generator of their own.
 */
static kind_set named_kinds(const struct hunt_context *h, bool *are_errors)
{
	const unsigned served = KIND_FOR_RUN | KIND_AT_START | (h->profile.dependencies ? KIND_MESSAGE : 0);
	const kind_set usable = h->focus ? 0 : profile_usable(hunt_workload(h));
	kind_set named = 0, errors = 0;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++) {
		if (h->options->faults.kind[kind].on && !(fault_kinds[kind].flags & served))
			named |= kind_bit(kind) & usable;
		if (fault_kinds[kind].store_weight > 0)
			errors |= kind_bit(kind) & usable;
	}
	*are_errors = !named;
	return kind_set_count(usable) < 2 ? 0 : named ?: errors;
}

static uint64_t runs_key(unsigned kind)
{
	return mix_word(mix_text(0, "runs with"), kind);
}

/* Returns the kind that the fewest runs have had, and of those the mildest; or -1 if the set is empty. */
static int least_tried_kind(const struct hunt_context *h, kind_set kinds)
{
	uint64_t least = UINT64_MAX;
	int chosen = -1;

	for (; kinds; kinds &= kinds - 1) {
		const unsigned kind = kind_set_nth(kinds, 0);
		const uint64_t rank = map_count(&h->tries, runs_key(kind)) << 8 | harm_of_kind(&fault_kinds[kind]);

		if (rank < least) {
			least = rank;
			chosen = (int)kind;
		}
	}
	return chosen;
}

/*
 * Returns how pressing a run with the least tried kind from named_kinds() is. The result is WORK_STALE if half of the
 * hunt's runs have had that kind. Otherwise it is WORK_NEW for the default disk errors, and WORK_EARLY for a kind that
 * -faults names. Actions, and kinds that no hunt has by default, are WORK_URGENT until a quarter of the runs have had
 * one.
 */
static unsigned work(void *self, const struct recipe *t)
{
	const struct hunt_context *h = self;
	bool are_errors;
	const int kind = least_tried_kind(h, named_kinds(h, &are_errors));
	const uint64_t runs = kind < 0 ? 0 : map_count(&h->tries, runs_key((unsigned)kind));

	if (kind < 0)
		return WORK_NONE;
	if (2 * runs >= h->budget.runs)
		return WORK_STALE;
	if (are_errors)
		return WORK_NEW;
	if (4 * runs < h->budget.runs && (is_action((unsigned)kind) || fault_kinds[kind].weight == 0))
		return WORK_URGENT;
	return WORK_EARLY;
}

static void draft_named(struct draft *d)
{
	const unsigned kind = (unsigned)least_tried_kind(d->h, named_kinds(d->h, &(bool){0}));
	const int64_t n = restarts_node(kind) && d->few_restarts ? 1 : rng_range(d->rng, 1, NAMED_MAX);

	map_increment(d->tries, runs_key(kind)); /* even without an effect, or other kinds would get no run */
	d->each_ns = d->profile->longest_ns / n;
	for (int64_t i = 0; i < n && d->profile->weight[kind] > 0; i++) {
		const struct chosen_fault f = draft_choose_fault(d, kind, NULL);

		draft_add_fault(d, &f);
		if (((fault_kinds[kind].group == FAULT_DISKS && !is_outage(kind)) || is_action(kind)) &&
		    percent_chance(d->rng, LATER_RESTART_PERCENT))
			add_later_restart(d, &f);
	}
}

static bool add(void *self, struct recipe *t)
{
	if (t->lead == &named_generator)
		recipe_repeat(t, ((const struct hunt_context *)self)->profile.seed, 0);
	return draft_with(self, t, draft_named);
}

static size_t learn(void *self, struct recipe *t, const struct run_result *res)
{
	kind_set kinds = 0;

	plan_each(entry, t->applied)
		if (t->lead != &named_generator && plan_fired_at(entry) >= 0)
			kinds |= kind_bit((unsigned)(entry->spec.kind - fault_kinds));
	for (; kinds; kinds &= kinds - 1)
		map_increment(&((struct hunt_context *)self)->tries, runs_key(kind_set_nth(kinds, 0)));
	return 0;
}

const struct hunt_generator named_generator = {"named",    DIMENSION_FAULTS, .work = work,
					       .add = add, .learn = learn,   .cost = draft_cost};
