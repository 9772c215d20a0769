/*
 * Runs in which a store's background work meets its load. Without them a compaction takes no virtual time, so no
 * request overlaps with it, and a run ends before the files that a shutdown has written are compacted.
 */
#include "search/hunt/faults/draft_parts.h"

#include "base/mem.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"

#include <stdio.h>

/* A slower disk would let few requests through. */
enum { DELAY_MIN_MS = 3, DELAY_MAX_MS = 30, CLASS_DELAY_FACTOR = 12, STOPS_MAX = 3 };

/* disk-slow delays only syscalls on a descriptor. */
static bool can_be_slow(const struct event_class *cls)
{
	return cls->kind <= EVENT_SYNC && *cls->text && cls->sampled &&
	       (cls->kind == EVENT_SYNC || strstr(cls->call, "write") || !strcmp(cls->call, "ftruncate") ||
		!strcmp(cls->call, "fallocate"));
}

static const struct event_class *choose_slow_class(const struct draft *d, unsigned node)
{
	const struct observed *seen = &d->profile->seen;
	const struct event_class *chosen = NULL;
	double total = 0;

	for (const struct event_class *cls = seen->cls; cls < seen->cls + seen->run.nclasses; cls++)
		if (cls->node == node && can_be_slow(cls) && weighted_offer(d->rng, &total, 1))
			chosen = cls;
	return chosen;
}

/* If only one class of syscalls is slow, the thread that makes them falls behind the others. */
bool draft_add_slow_disk(struct draft *d, bool for_one_class)
{
	const unsigned kind = kind_named("disk-slow");
	const struct observed_summary *run = &d->profile->seen.run;
	struct fault_spec spec = fault_spec_of("disk-slow");
	const struct event_class *cls;
	int64_t by_ns;
	unsigned node;

	if (!profile_takes_any_setting(d->profile, d->options, kind) || draft_choose_kind(d, kind_bit(kind)) < 0)
		return false;
	node = random_member(d->rng, d->profile->targets[kind]);
	cls = for_one_class ? choose_slow_class(d, node) : NULL;
	by_ns = draw_magnitude(d->rng, DELAY_MIN_MS, DELAY_MAX_MS) * NS_PER_MS * (cls ? CLASS_DELAY_FACTOR : 1);
	fault_entry_nodes(&spec, "node", d->profile, 1ULL << node, 0);
	fault_spec_put(&spec, "by", MIN(by_ns, d->profile->longest_stall_ns));
	fault_spec_put(&spec, "for", run->last_ns - run->first_ns);
	if (cls) {
		fault_spec_put_text(&spec, "call", cls->call);
		fault_spec_put_text(&spec, "path", cls->text);
	}
	fault_entry_obey(&spec, d->options, d->rng);
	draft_add_for_load(d, &spec);
	d->has_slow_disk = true;
	return true;
}

bool draft_add_long_life(struct draft *d)
{
	const int kind = draft_choose_kind(d, kind_bit(kind_named("stop")));

	if (kind < 0 || d->few_restarts)
		return false;
	for (int64_t n = rng_range(d->rng, 1, STOPS_MAX); n && !draft_is_full(d); n--) {
		const struct trigger when = draft_random_time(d, 10, 100 * LOAD_FACTOR / 2);
		struct chosen_fault f = draft_choose_fault(d, (unsigned)kind, &when);

		f.duration_ns = draft_brief_ns(d);
		draft_add_fault(d, &f);
	}
	draft_lengthen_load(d);
	return true;
}

/* The first run has no shutdown to aim at. So the power fails at a random change of files in it, or just after it. */
static void add_shutdown(struct draft *d, unsigned node, struct trigger when)
{
	struct chosen_fault f = {kind_named("stop"), node, draft_brief_ns(d), .when = when};

	snprintf(when.other, sizeof when.other, "%s", draft_add_fault(d, &f));
	when.at_end = percent_chance(d->rng, 25);
	when.waits = !when.at_end;
	if (when.waits && percent_chance(d->rng, 30))
		when.lag_ns = draw_magnitude(d->rng, 10 * NS_PER_US, 100 * NS_PER_MS);
	f.kind = kind_named("power");
	f.when = when;
	draft_add_fault(d, &f);
}

bool draft_add_shutdowns(struct draft *d)
{
	enum { SHUTDOWNS = 6, EVERY = 6, FIRST = 3 };
	const unsigned stop = kind_named("stop"), power = kind_named("power");
	const uint64_t nodes = d->profile->targets[stop] & d->profile->targets[power];
	const int64_t n = MIN(d->few_restarts ? 1 : SHUTDOWNS, (int)(DRAFT_FAULTS_MAX - d->nadded) / 2);

	if (!nodes || !d->is_store || d->is_cluster || d->aims_at_startup ||
	    map_increment(d->tries, mix_text(0, "shutdowns")) % EVERY != FIRST ||
	    draft_choose_kind(d, kind_bit(stop)) < 0 || draft_choose_kind(d, kind_bit(power)) < 0)
		return false;
	for (int64_t i = 0; i < n && d->restarts_left > 0; i++) {
		const struct trigger when = draft_random_time(d, 100 * i / n, 100 * (i + 1) / n);

		add_shutdown(d, random_member(d->rng, nodes), when);
	}
	return true;
}
