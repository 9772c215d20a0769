/* The shape of run that restarts nodes at one class of syscalls. */
#include "search/hunt/faults/draft_parts.h"

#include "base/mem.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"

#include <stdio.h>
#include <string.h>

enum { CRASH_POINT_CANDIDATES = 6, CRASH_POINT_FAULTS = 16, FEW_REPEATS = 2 };

/* A power loss can do most harm just before a sync, and after one it is hardly more than a crash. */
static double crash_point_prior(unsigned kind, const struct event_class *cls, bool after)
{
	if (!(fault_kinds[kind].flags & KIND_DISK))
		return 0.7;
	return cls->kind != EVENT_SYNC ? 1 : after ? 0.5 : 2;
}

/* The class of the same node that `cls` always follows at once; NULL if there is none. */
static const struct event_class *class_before(const struct observed *seen, const struct event_class *cls)
{
	for (const struct event_class *other = seen->cls; cls->follows && other < seen->cls + seen->run.nclasses;
	     other++)
		if (other->id == cls->follows && other->node == cls->node)
			return other;
	return NULL;
}

/* Equal for crash points that leave the same state. Only a power loss can tell whether a sync has happened. */
static uint64_t state_at(const struct observed *seen, unsigned kind, const struct event_class *cls, bool after)
{
	enum { SYNCS_MAX = 8 };

	for (unsigned i = 0; i < SYNCS_MAX; i++) {
		const struct event_class *before = class_before(seen, cls);

		after &= cls->kind != EVENT_SYNC || (fault_kinds[kind].flags & KIND_DISK);
		if (after || !before)
			break;
		cls = before;
		after = true;
	}
	return mix_word(cls->id, after);
}

/* Much is at stake at the first sync after a change of a file that is no mere write, with the writes since then. */
static bool suits_next_sync(const struct draft *d, unsigned kind, const struct event_class *cls)
{
	return (fault_kinds[kind].flags & KIND_DISK) && cls->kind == EVENT_FILE && !strstr(cls->call, "write") &&
	       d->profile->seen.node[cls->node].syncs;
}

static bool restarts_at_once(unsigned kind)
{
	return restarts_node(kind) && !(fault_kinds[kind].flags & KIND_GRACEFUL);
}

/* The least tried of a few crash points: a kind that restarts nodes, a class of syscalls, and before or after. */
static const struct event_class *choose_crash_point(struct draft *d, struct candidate *best)
{
	const struct event_class *chosen = NULL;
	uint64_t kinds = 0;
	double top = 0;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (restarts_at_once(kind) && !d->options->kind[kind].path)
			kinds |= 1ull << kind;
	for (unsigned i = 0; i < CRASH_POINT_CANDIDATES; i++) {
		const int kind = draft_choose_kind(d, kinds);
		const struct event_class *cls = kind < 0 ? NULL : draft_choose_class(d, (unsigned)kind, true);
		struct candidate c = {.fault = {.kind = (unsigned)kind}};
		double score;

		if (!cls)
			continue;
		c.fault.when.after = percent_chance(d->rng, cls->kind == EVENT_SEND ? 75 : 35);
		c.arm[0] = c.arm[1] = mix_word(state_at(&d->profile->seen, (unsigned)kind, cls, c.fault.when.after),
					       fault_kinds[kind].flags & KIND_DISK ? 1 + d->trial->disk : 0);
		if (d->exact && suits_next_sync(d, (unsigned)kind, cls) && percent_chance(d->rng, 40)) {
			c.fault.when = (struct trigger){.moment = MOMENT_SYNC};
			c.arm[0] = c.arm[1] = mix_text(cls->id, "next sync");
		}
		c.arm[2] = mix_word((uint64_t)kind, 0);
		score = arms_score(d->arms, c.arm[0]) * crash_point_prior((unsigned)kind, cls, c.fault.when.after);
		if (score > top) {
			top = score;
			*best = c;
			chosen = cls;
		}
	}
	return chosen;
}

/* A node repeats the syscalls of its start only if another fault restarts it. This interrupts some of those starts. */
static void add_recovery_point(struct draft *d, const struct chosen_fault *restart)
{
	struct candidate c = {.fault = *restart, .arm[2] = mix_word(restart->kind, 0)};
	struct trigger *t = &c.fault.when;

	if (!draft_at_recovery_syscall(d, restart, t))
		return;
	t->after = percent_chance(d->rng, 50);
	t->step = 2 + rng_below(d->rng, 2);
	t->last = t->nth + t->step * (REPEATS_MAX - 1);
	draft_add_fault(d, &c);
}

void draft_add_second_restart(struct draft *d, const struct chosen_fault *first, const char *id)
{
	const struct observed_summary *run = &d->profile->seen.run;
	const int kind = draft_choose_kind(d, d->kinds & kinds_that(restarts_at_once));
	struct candidate c = {.fault = {.kind = (unsigned)kind, .node = first->node},
			      .arm[2] = mix_word((uint64_t)kind, 0)};
	struct trigger *t = &c.fault.when;

	if (kind < 0 || !(d->profile->targets[kind] >> first->node & 1) || d->options->kind[kind].path ||
	    draft_is_full(d))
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

/* The first occurrence that the run may use. A class that has none that is late enough is used from its start. */
static struct occurrence first_usable(const struct draft *d, const struct event_class *cls)
{
	struct occurrence first = {0};

	for (uint64_t i = 0; d->from_ns && i < MIN(cls->sampled, (uint64_t)OBSERVED_SAMPLES); i++)
		if (cls->sample[i].time_ns >= d->from_ns && (!first.nth || cls->sample[i].nth < first.nth))
			first = cls->sample[i];
	if (first.nth)
		return first;
	if (d->profile->after_startup && cls->sampled)
		return cls->after_startup.first;
	return (struct occurrence){d->profile->seen.run.first_ns, d->profile->after_startup ? cls->count + 1 : 1};
}

/* A fault can wait for a sync only from a time on, and the profile's times hold only until the first restart. */
static void add_at_next_sync(struct draft *d, const struct event_class *cls, struct candidate *c)
{
	const struct occurrence *sample = draft_choose_sample(d, cls);

	c->fault.when.node = -1;
	c->fault.when.time_ns = (sample ? sample : cls->sample)->time_ns;
	c->fault.node = cls->node;
	c->fault.duration_ns = draft_brief_ns(d);
	draft_add_fault(d, c);
}

/* Most workloads notice a loss only now and then, so one run with ten tries is worth several with one. */
bool draft_add_crash_point(struct draft *d)
{
	const struct observed *seen = &d->profile->seen;
	struct candidate c;
	const struct event_class *point = choose_crash_point(d, &c);
	const bool everywhere = percent_chance(d->rng, 75);
	const bool restarts_twice = percent_chance(d->rng, 50) && !d->few_restarts;
	const unsigned recovery_points = percent_chance(d->rng, 50) && !restarts_twice && !d->few_restarts ? 2 : 0;
	const uint64_t repeats = d->few_restarts ? FEW_REPEATS : REPEATS_MAX;

	if (point && c.fault.when.moment == MOMENT_SYNC) {
		add_at_next_sync(d, point, &c);
		return true;
	}
	for (const struct event_class *cls = seen->cls; point && cls < seen->cls + seen->run.nclasses; cls++) {
		const bool after = c.fault.when.after;
		struct trigger *t = &c.fault.when;
		const char *id;

		if (cls != point && (!everywhere || cls->id != point->id || d->nadded >= CRASH_POINT_FAULTS ||
				     !(d->profile->targets[c.fault.kind] >> cls->node & 1)))
			continue;
		*t = trigger_of_event(cls, (int)cls->node, first_usable(d, cls));
		t->after = after;
		/* A step of one would never let a node get past a syscall that its start-up makes too. */
		t->step = 2 + rng_below(d->rng, 1 + (cls->count + 1 - t->nth) / repeats);
		if (t->nth == 1 || !d->from_ns)
			t->nth += rng_below(d->rng, MIN(t->step, MAX(cls->count + 1 - t->nth, 1ul)));
		t->last = t->nth + t->step * (repeats - 1);
		c.fault.node = cls->node;
		c.fault.duration_ns = draft_brief_ns(d);
		id = draft_add_fault(d, &c);
		if (restarts_twice)
			draft_add_second_restart(d, &c.fault, id);
		c.arm[0] = c.arm[1] = 0; /* the run counts as one try */
		for (unsigned i = 0; i < recovery_points; i++)
			add_recovery_point(d, &c.fault);
	}
	return point != NULL;
}
