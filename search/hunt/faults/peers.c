/* The settings of the generators that choose a cluster's faults during the run (tracer/fault/online/). */
#include "search/hunt/faults/draft_parts.h"

#include "base/mem.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"

#include <string.h>

enum {
	SENDS_MIN = 8,
	SENDS_MAX = 50,
	SENDS_PART = 8, /* with many messages, an outage can also stay for this part of them */
	CHANGES_MIN = 8,
	RESTARTS_MIN = 3, /* that a run gets, without the second ones */
	RESTARTS_MAX = 12,
};

/* The kinds of outage that can move, because two of their targets exchange packets. */
static kind_set movable_kinds(const struct profile *p, const struct fault_config *options)
{
	static const char *const outages[] = {"partition", "clog", "pause"};
	kind_set kinds = 0;

	for (size_t i = 0; i < ARRAY_LEN(outages); i++) {
		const unsigned kind = kind_named(outages[i]);
		uint64_t nodes = profile_takes_any_setting(p, options, kind) ? p->targets[kind] & ~1ull : 0;

		for (unsigned node = 0; node < p->seen.run.nnodes; node++)
			nodes &= ~((uint64_t)p->seen.node[node].is_dependency << node);
		for (uint64_t left = nodes; left; left &= left - 1)
			if (profile_peers(p, kind, (unsigned)__builtin_ctzll(left)) & nodes)
				kinds |= kind_bit(kind);
	}
	return kinds;
}

/* The value in the range that -faults gives the kind's length, or else `usual_ns`. */
static int64_t length_of(const struct draft *d, unsigned kind, int64_t usual_ns)
{
	struct fault_spec spec = fault_spec_of(fault_kinds[kind].name);

	fault_spec_put(&spec, fault_kind_duration(spec.kind), usual_ns);
	fault_entry_obey(&spec, d->options, d->rng);
	return MIN(fault_spec_duration(&spec), 3600 * NS_PER_S);
}

static bool has_own_length(const struct fault_config *options, unsigned kind)
{
	const char *name = fault_kind_duration(&fault_kinds[kind]);

	return options->kind[kind].param[fault_param_index(&fault_kinds[kind], name, strlen(name))].set;
}

void draft_add_for_load(struct draft *d, struct fault_spec *spec)
{
	const struct observed_summary *run = &d->profile->seen.run;
	const bool is_known = run->startup.said || run->startup.served;
	const int64_t at_ns = MAX(is_known ? run->startup.time_ns : 0, run->first_ns);

	fault_spec_put(spec, "at", at_ns);
	recipe_add_fault(d->trial, spec, at_ns);
}

void draft_lengthen_load(struct draft *d)
{
	const struct observed_summary *run = &d->profile->seen.run;
	const int64_t length_ns = MAX(run->last_ns - run->first_ns, NS_PER_MS);
	struct fault_spec spec = fault_spec_of("longer-load");

	fault_spec_put(&spec, "by", MIN((LOAD_FACTOR - 1) * length_ns, 3600 * NS_PER_S));
	draft_add_for_load(d, &spec);
}

/* The events of a sort that targets have in the run without faults; of sends, those to other targets. */
static int64_t count_events(const struct profile *p, unsigned kind, enum event_kind sort)
{
	int64_t count = 0;

	for (const struct event_class *cls = p->seen.cls; cls < p->seen.cls + p->seen.run.nclasses; cls++) {
		const int peer = sort == EVENT_SEND ? profile_node(p, cls->text) : (int)cls->node;

		if (cls->kind == sort && peer > 0 && (p->targets[kind] >> cls->node & p->targets[kind] >> peer & 1))
			count += (int64_t)cls->sampled;
	}
	return count;
}

/* Returns whether it will still have faults left when the usual load ends. */
static bool add_moving_outage(struct draft *d, unsigned kind, int64_t length_ns)
{
	const int64_t sends = count_events(d->profile, kind, EVENT_SEND);
	const unsigned reset = kind_named("reset");
	struct fault_spec spec = fault_spec_of("moving-outage");
	/* A short workload says nothing of the timeouts. */
	const int64_t longest_ns = percent_chance(d->rng, 50) ? length_ns / 5 * 3 : d->profile->longest_ns / 5 * 3;
	bool outlasts_load;

	fault_spec_put_text(&spec, "outage", fault_kinds[kind].name);
	fault_spec_put(&spec, "sends", draw_magnitude(d->rng, SENDS_MIN, MAX(sends / SENDS_PART, (int64_t)SENDS_MAX)));
	fault_spec_put(&spec, "longest", MAX(length_of(d, kind, longest_ns), NS_PER_MS));
	if (profile_takes_any_setting(d->profile, d->options, reset) && !kind_set_has(d->barred, reset) &&
	    !has_own_length(d->options, reset) && percent_chance(d->rng, 50))
		fault_spec_put_text(&spec, "resets", "half");
	outlasts_load = fault_spec_number(&spec, "sends") * fault_spec_number(&spec, "count") > sends / 2;
	draft_add_for_load(d, &spec);
	return outlasts_load;
}

bool draft_add_restarts(struct draft *d)
{
	const unsigned crash = kind_named("crash"), power = kind_named("power");
	const kind_set usable = (profile_takes_any_setting(d->profile, d->options, crash) ? kind_bit(crash) : 0) |
				(profile_takes_any_setting(d->profile, d->options, power) ? kind_bit(power) : 0);
	/* A crash is the milder cause, and a replica hides most of what one power loss takes. */
	const int kind = draft_choose_kind(d, d->is_cluster && kind_set_has(usable, crash) && percent_chance(d->rng, 60)
						      ? kind_bit(crash)
						      : usable);
	struct fault_spec spec;
	int64_t changes;

	if (kind < 0 || !(changes = count_events(d->profile, (unsigned)kind, EVENT_FILE)))
		return false;
	spec = fault_spec_of((unsigned)kind == power ? "power-at-change" : "crash-at-change");
	changes /= d->few_restarts ? RESTARTS_MIN : draw_magnitude(d->rng, RESTARTS_MIN, RESTARTS_MAX);
	fault_spec_put(&spec, "changes", MAX(changes, (int64_t)CHANGES_MIN));
	fault_spec_put(&spec, "down", length_of(d, (unsigned)kind, rng_range(d->rng, 1, 30) * NS_PER_MS));
	fault_spec_put(&spec, "count", d->few_restarts ? 2 : 2 * RESTARTS_MAX);
	draft_add_for_load(d, &spec);
	return true;
}

bool draft_add_peers(struct draft *d)
{
	const struct observed_summary *run = &d->profile->seen.run;
	const int64_t length_ns = MAX(run->last_ns - run->first_ns, NS_PER_MS);
	const kind_set kinds = movable_kinds(d->profile, d->options) & ~d->barred;
	bool outlasts_load;

	if (!kinds)
		return false;
	outlasts_load = add_moving_outage(d, random_kind(d->rng, kinds), length_ns);
	if (!(percent_chance(d->rng, TORN_PERCENT) && draft_add_torn_writes(d))) {
		if (percent_chance(d->rng, 80))
			draft_add_restarts(d);
		if (d->is_cluster && percent_chance(d->rng, 50))
			draft_add_blackout(d, 10);
	}
	if (outlasts_load && d->has_generated_load && !d->few_restarts && percent_chance(d->rng, 50))
		draft_lengthen_load(d);
	return true;
}
