/*
 * Restarts at many occurrences of one class of syscalls. Unlike the crash states of search/hunt/storage/, they have new
 * seeds and random losses, and build on each other's damage. That reaches the bugs that depend on the data.
 */
#include "search/hunt/faults/draft_parts.h"

#include "base/mem.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"

#include <stdio.h>

enum { SERIES_CANDIDATES = 4, SERIES_FAULTS = 16, FEW_REPEATS = 2 };

/* The least tried of a few: a kind that restarts nodes, a class of syscalls, and before or after. */
static const struct event_class *choose_class(struct draft *d, struct candidate *best)
{
	const struct event_class *chosen = NULL;
	double top = 0;

	for (unsigned i = 0; i < SERIES_CANDIDATES; i++) {
		const int kind = draft_choose_kind(d, draft_instant_restarts(d));
		const struct event_class *cls = kind < 0 ? NULL : draft_choose_class(d, (unsigned)kind, true);
		struct candidate c = {.fault = {.kind = (unsigned)kind}, .arm[2] = mix_word((uint64_t)kind, 0)};
		bool at_sync;
		double score;

		if (!cls)
			continue;
		/* A power loss can do most harm just before a sync. */
		at_sync = cls->kind == EVENT_SYNC && (fault_kinds[kind].flags & KIND_DISK);
		c.fault.when.after = !at_sync && percent_chance(d->rng, cls->kind == EVENT_SEND ? 75 : 50);
		c.arm[0] = c.arm[1] = mix_word(mix_word(cls->id, c.fault.when.after), (uint64_t)kind);
		score = arms_score(d->arms, c.arm[0]) * (at_sync ? 4 : 1);
		if (score > top) {
			top = score;
			*best = c;
			chosen = cls;
		}
	}
	return chosen;
}

void draft_add_second_restart(struct draft *d, const struct chosen_fault *first, const char *id)
{
	const struct observed_summary *run = &d->profile->seen.run;
	const int kind = draft_choose_kind(d, d->kinds & draft_instant_restarts(d));
	struct candidate c = {.fault = {.kind = (unsigned)kind, .node = first->node},
			      .arm[2] = mix_word((uint64_t)kind, 0)};
	struct trigger *t = &c.fault.when;

	if (kind < 0 || !(d->profile->targets[kind] >> first->node & 1) || draft_is_full(d))
		return;
	c.fault.duration_ns = draft_brief_ns(d);
	*t = (struct trigger){
		.time_ns = first->when.time_ns, .node = -1, .at_end = true, .nth = 1, .step = 1, .last = REPEATS_MAX};
	snprintf(t->other, sizeof t->other, "%s", id);
	if (percent_chance(d->rng, 40)) {
		t->moment = MOMENT_BUSY;
	} else {
		const int64_t most_ns = MAX((run->last_ns - run->first_ns) / 6, 20 * NS_PER_MS);

		t->lag_ns = draw_magnitude(d->rng, most_ns / 20, most_ns);
	}
	draft_add_fault(d, &c);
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
	struct candidate c;
	const struct event_class *chosen = choose_class(d, &c);
	const bool everywhere = percent_chance(d->rng, 75);
	const bool restarts_twice = percent_chance(d->rng, 40) && !d->few_restarts;
	const uint64_t repeats = d->few_restarts ? FEW_REPEATS : REPEATS_MAX;

	for (const struct event_class *cls = seen->cls; chosen && cls < seen->cls + seen->run.nclasses; cls++) {
		const bool after = c.fault.when.after;
		struct trigger *t = &c.fault.when;
		const char *id;

		if (cls != chosen && (!everywhere || cls->id != chosen->id || d->nadded >= SERIES_FAULTS ||
				      !(d->profile->targets[c.fault.kind] >> cls->node & 1)))
			continue;
		*t = trigger_of_event(cls, (int)cls->node, first_usable(d, cls));
		t->after = after;
		/* A step of one would never let a node get past a syscall that its start-up makes too. */
		t->step = 2 + rng_below(d->rng, 1 + (cls->count + 1 - t->nth) / repeats);
		t->nth += rng_below(d->rng, MIN(t->step, MAX(cls->count + 1 - t->nth, 1ul)));
		t->last = t->nth + t->step * (repeats - 1);
		c.fault.node = cls->node;
		c.fault.duration_ns = draft_brief_ns(d);
		id = draft_add_fault(d, &c);
		if (restarts_twice)
			draft_add_second_restart(d, &c.fault, id);
		c.arm[0] = c.arm[1] = 0; /* the run counts as one try */
	}
	return chosen != NULL;
}
