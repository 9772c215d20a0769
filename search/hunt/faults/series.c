/*
 * Restarts at many occurrences of one class of syscalls. Unlike the crash states of search/hunt/storage/, they have new
 * seeds and random losses, and build on each other's damage. That reaches the bugs that depend on the data.
 */
#include "search/hunt/faults/draft_parts.h"

#include "base/mem.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"

#include <stdio.h>

enum { SERIES_CANDIDATES = 4, SERIES_FAULTS = 16, REPEATS_MAX = 8, FEW_REPEATS = 2 };

/* The kinds that restart a node at once, as far as a trigger can aim them. */
static kind_set instant_restarts(const struct draft *d)
{
	kind_set kinds = 0;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (restarts_node(kind) && !(fault_kinds[kind].flags & KIND_GRACEFUL) && !d->options->kind[kind].path)
			kinds |= kind_bit(kind);
	return kinds;
}

static uint64_t sort_of(const struct event_class *cls, const struct chosen_fault *f)
{
	return mix_word(mix_word(cls->id, f->when.after), f->kind);
}

/* The least tried of a few: a kind that restarts nodes, a class of syscalls, and before or after. */
static const struct event_class *choose_class(struct draft *d, struct chosen_fault *best)
{
	const struct event_class *chosen = NULL;
	double top = 0;

	for (unsigned i = 0; i < SERIES_CANDIDATES; i++) {
		const int kind = draft_choose_kind(d, instant_restarts(d));
		const struct event_class *cls = kind < 0 ? NULL : draft_choose_class(d, (unsigned)kind, true);
		struct chosen_fault f = {.kind = (unsigned)kind};
		bool at_sync;
		double score;

		if (!cls)
			continue;
		/* A power loss can do most harm just before a sync. */
		at_sync = cls->kind == EVENT_SYNC && (fault_kinds[kind].flags & KIND_DISK);
		f.when.after = !at_sync && percent_chance(d->rng, cls->kind == EVENT_SEND ? 75 : 50);
		score = (at_sync ? 4 : 1) / (double)(1 + map_count(d->tries, sort_of(cls, &f)));
		if (score > top) {
			top = score;
			*best = f;
			chosen = cls;
		}
	}
	if (chosen)
		map_increment(d->tries, sort_of(chosen, best));
	return chosen;
}

/*
 * Restarts the node again after each of its restarts by the fault `id`: during the recovery, or soon after it. Many
 * bugs of recovery leave a state that only the next recovery rejects, or trust data that only a power loss takes.
 */
static void add_second_restart(struct draft *d, const struct chosen_fault *first, const char *id)
{
	const struct observed_summary *run = &d->profile->seen.run;
	const int kind = draft_choose_kind(d, instant_restarts(d));
	struct chosen_fault f = {.kind = (unsigned)kind, .node = first->node};
	struct trigger *t = &f.when;

	if (kind < 0 || !(d->profile->targets[kind] >> first->node & 1) || draft_is_full(d))
		return;
	f.duration_ns = draft_brief_ns(d);
	*t = (struct trigger){
		.time_ns = first->when.time_ns, .node = -1, .at_end = true, .nth = 1, .step = 1, .last = REPEATS_MAX};
	snprintf(t->other, sizeof t->other, "%s", id);
	if (percent_chance(d->rng, 40)) {
		t->waits = true;
	} else {
		const int64_t most_ns = MAX((run->last_ns - run->first_ns) / 6, 20 * NS_PER_MS);

		t->lag_ns = draw_magnitude(d->rng, most_ns / 20, most_ns);
	}
	draft_add_fault(d, &f);
}

/* The first occurrence that the run may use. */
static struct occurrence first_usable(const struct draft *d, const struct event_class *cls)
{
	if (d->profile->after_startup && cls->sampled)
		return cls->after_startup.first;
	return (struct occurrence){d->profile->seen.run.first_ns, d->profile->after_startup ? cls->count + 1 : 1};
}

bool draft_add_series(struct draft *d)
{
	const struct observed *seen = &d->profile->seen;
	struct chosen_fault f;
	const struct event_class *chosen = choose_class(d, &f);
	const bool everywhere = percent_chance(d->rng, 75);
	const bool restarts_twice = percent_chance(d->rng, 40) && !d->few_restarts;
	const uint64_t repeats = d->few_restarts ? FEW_REPEATS : REPEATS_MAX;

	for (const struct event_class *cls = seen->cls; chosen && cls < seen->cls + seen->run.nclasses; cls++) {
		const bool after = f.when.after;
		struct trigger *t = &f.when;
		const char *id;

		if (cls != chosen && (!everywhere || cls->id != chosen->id || d->nadded >= SERIES_FAULTS ||
				      !(d->profile->targets[f.kind] >> cls->node & 1)))
			continue;
		*t = trigger_of_event(cls, first_usable(d, cls));
		t->after = after;
		/* A step of one would never let a node get past a syscall that its start-up makes too. */
		t->step = 2 + rng_below(d->rng, 1 + (cls->count + 1 - t->nth) / repeats);
		t->nth += rng_below(d->rng, MIN(t->step, MAX(cls->count + 1 - t->nth, 1ul)));
		t->last = t->nth + t->step * (repeats - 1);
		f.node = cls->node;
		f.duration_ns = draft_brief_ns(d);
		id = draft_add_fault(d, &f);
		if (restarts_twice)
			add_second_restart(d, &f, id);
	}
	return chosen != NULL;
}

static struct fault_spec *last_entry(const struct draft *d)
{
	return &d->trial->plan.v[d->trial->plan.n - 1].spec;
}

/* The nodes return at different times, so a majority can go on without what only the last one knows. */
static void crash_all(struct draft *d, const struct trigger *when)
{
	const int kind = d->keeps_a_node_up ? -1 : draft_choose_kind(d, kind_bit(kind_named("crash")));

	for (uint64_t left = kind < 0 ? 0 : d->profile->targets[kind]; left && !draft_is_full(d); left &= left - 1) {
		struct chosen_fault f = draft_choose_fault(d, (unsigned)kind, when);

		f.node = (unsigned)__builtin_ctzll(left);
		if (!d->profile->seen.node[f.node].is_dependency && d->profile->seen.node[f.node].changes_files)
			draft_add_fault(d, &f);
	}
}

/* Replicas hide what one node has lost, so a majority or all nodes go down. Half of the time they lose all they can. */
void draft_add_blackout(struct draft *d, int64_t from_percent)
{
	const int kind = draft_choose_kind(d, kind_bit(kind_named("power")));
	const struct trigger when = draft_random_time(d, from_percent, 95);
	struct chosen_fault f;

	if (d->few_restarts || draft_is_full(d))
		return;
	if (kind < 0) {
		crash_all(d, &when);
		return;
	}
	f = draft_choose_fault(d, (unsigned)kind, &when);
	f.with_others = true;
	f.duration_ns = draft_brief_ns(d);
	draft_add_fault(d, &f);
	if (profile_takes_any_setting(d->profile, d->options, f.kind) && percent_chance(d->rng, 50))
		fault_spec_put_text(last_entry(d), "policy", "all-lost");
}

static bool is_write_of_target(const struct draft *d, const struct event_class *cls, unsigned kind)
{
	return cls->kind == EVENT_FILE && *cls->text && cls->sampled && strstr(cls->call, "write") &&
	       (d->profile->targets[kind] >> cls->node & 1);
}

/*
 * A recovery that skips a torn record may leave it in its log, and the next recovery then stops there. Random losses
 * seldom tear a small record, and a cluster shows the damage only if most of its nodes have it and restart together.
 */
bool draft_add_torn_writes(struct draft *d)
{
	const struct observed *seen = &d->profile->seen;
	const unsigned power = kind_named("power");
	const struct event_class *chosen = NULL;
	double total = 0;

	if (d->few_restarts || !profile_takes_any_setting(d->profile, d->options, power) ||
	    draft_choose_kind(d, kind_bit(power)) < 0)
		return false;
	for (const struct event_class *cls = seen->cls; cls < seen->cls + seen->run.nclasses; cls++)
		if (is_write_of_target(d, cls, power) && weighted_offer(d->rng, &total, (double)cls->sampled))
			chosen = cls;
	for (const struct event_class *cls = seen->cls; chosen && cls < seen->cls + seen->run.nclasses; cls++) {
		struct chosen_fault f = {.kind = power, .node = cls->node};

		if (cls->id != chosen->id || !is_write_of_target(d, cls, power) || d->nadded >= SERIES_FAULTS)
			continue;
		f.when = trigger_of_event(cls, first_usable(d, cls));
		f.when.nth += rng_below(d->rng, 1 + cls->sampled / 3);
		f.when.after = true;
		f.duration_ns = draft_brief_ns(d);
		draft_add_fault(d, &f);
		fault_spec_drop(last_entry(d), "with");
		fault_spec_put_text(last_entry(d), "lose", "data:*@1");
	}
	if (chosen)
		draft_add_blackout(d, 60);
	return chosen != NULL;
}
