/*
 * Runs in which a store's background work meets its load. Without them a compaction takes no virtual time, so no
 * request overlaps with it, and a run ends before the files that a shutdown has written are compacted.
 */
#include "search/hunt/faults/draft_parts.h"

#include "base/mem.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"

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
