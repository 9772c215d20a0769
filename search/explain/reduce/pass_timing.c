/* The passes that move faults earlier and shorten them. Both prefer round numbers. */
#include "base/mem.h"
#include "run/config/plan/setup_time.h"
#include "search/explain/shrink/shrinker.h"
#include "vclock/clock.h"

#include <stdlib.h>
#include <string.h>

/* A numeric setting of one fault of the best run, which a pass lowers. */
struct setting {
	struct shrinker *s;
	size_t index; /* of the fault */
	const char *key;
	bool moves_later_faults; /* later faults move by the same amount as this one */
};

static struct candidate with_value(void *ctx, int64_t value)
{
	const struct setting *at = ctx;
	struct candidate c = shrinker_copy(at->s);
	struct fault_spec *fault = &c.plan->v[at->index].spec;
	const int64_t from_ns = *fault_planned_time(fault);
	const uint64_t further = strcmp(at->key, "when") ? 0 : fault->when.last - fault->when.first;

	plan_each(entry, c.plan)
		if (at->moves_later_faults && *fault_planned_time(&entry->spec) >= from_ns &&
		    *fault_planned_time(&entry->spec) != VCLOCK_NEVER)
			*fault_planned_time(&entry->spec) += value - from_ns;
	fault_spec_put(fault, at->key, value);
	fault->when.last += further;
	return c;
}

static bool try_value(struct setting *at, int64_t value)
{
	const struct candidate c = with_value(at, value);

	return shrinker_try(at->s, &c);
}

/* Returns the nth time with one significant digit, from n = 1: 1ms, 2ms … 9ms, 10ms, 20ms … */
static int64_t round_time(int64_t n)
{
	int64_t ns = ((n - 1) % 9 + 1) * NS_PER_MS;

	for (int64_t decade = (n - 1) / 9; decade > 0; decade--)
		ns *= 10;
	return ns;
}

static struct candidate with_round_time(void *ctx, int64_t n)
{
	return with_value(ctx, round_time(n));
}

/*
 * Lowers the setting to the least round time below `ns` with which the run fails. If there is none, it tries `ns` with
 * fewer digits.
 */
static void lower_time(struct setting *at, int64_t ns)
{
	enum { ROUND_TIMES = 9 * 12 }; /* up to 28 years */
	int64_t above = 1, least, unit = 1;

	if (!shrinker_may_polish(at->s))
		return;
	while (above < ROUND_TIMES && round_time(above) < ns)
		above++;
	least = above;
	if (!shrinker_bisect(at->s, &(struct bisection){at, with_round_time, true}, &least) || least < above)
		return;
	while (ns / unit >= 100)
		unit *= 10;
	if (ns % unit && !try_value(at, ns - ns % unit) && unit >= 100)
		try_value(at, ns - ns % (unit / 100));
}

/* Moves all timed faults earlier by the same amount, because they often have to keep their distances. */
static void all_earlier(struct shrinker *s)
{
	struct setting at = {.s = s, .key = "at", .moves_later_faults = true};
	int64_t first = VCLOCK_NEVER;
	size_t timed = 0;

	for (size_t i = 0; i < s->best.plan->n; i++) {
		const int64_t ns = *fault_planned_time(&s->best.plan->v[i].spec);

		timed += ns != VCLOCK_NEVER;
		if (ns < first) {
			first = ns;
			at.index = i;
			at.key = fault_follows_setup(&s->best.plan->v[i].spec) ? "lag" : "at";
		}
	}
	if (timed > 1)
		lower_time(&at, first);
}

/*
 * Tries the best run without one fault, and with the later faults moved earlier by its duration. Returns whether that
 * fails.
 */
static bool try_without_delay(struct shrinker *s, size_t index)
{
	const struct plan_entry *delay = &s->best.plan->v[index];
	const int64_t from_ns = plan_fired_at(delay), length_ns = fault_spec_duration(&delay->spec);
	struct candidate c;
	bool *keep, moved = false;

	if (from_ns < 0 || length_ns <= 0 || length_ns == VCLOCK_NEVER)
		return false;
	c = shrinker_copy(s);
	keep = xnewn(bool, c.plan->n);
	for (size_t i = 0; i < c.plan->n; i++)
		keep[i] = i != index;
	plan_keep(c.plan, keep);
	free(keep);
	plan_each(entry, c.plan) {
		struct fault_spec *later = &entry->spec;
		const int64_t due_ns =
			fault_follows_setup(later) ? plan_fired_at(plan_lookup(s->best.plan, later->id)) : later->at_ns;

		if (fault_spec_is_fault(later) && due_ns != VCLOCK_NEVER && due_ns - from_ns >= length_ns &&
		    *fault_planned_time(later) >= length_ns) {
			*fault_planned_time(later) -= length_ns;
			moved = true;
		}
	}
	if (!moved)
		shrinker_discard(&c);
	return moved && shrinker_try(s, &c);
}

/* Removes each fault that seems needed only because it delays the workload until a later fault is due. */
void pass_delays(struct shrinker *s)
{
	for (size_t i = 0; i < s->best.plan->n && !shrinker_spent(s);)
		i += !try_without_delay(s, i);
}

static void lower_setting(struct shrinker *s, size_t index, const char *key, int64_t ns)
{
	lower_time(&(struct setting){.s = s, .index = index, .key = key}, ns);
}

void pass_earlier(struct shrinker *s)
{
	all_earlier(s);
	for (size_t i = 0; i < s->best.plan->n && !shrinker_spent(s); i++) {
		const struct fault_spec *fault = &s->best.plan->v[i].spec;
		struct setting count = {.s = s, .index = i, .key = "when"};
		const bool is_burst =
			names_failed_calls(fault) && fault->when.step == 1 && fault->when.last < INT32_MAX;
		int64_t when = is_burst ? (int64_t)fault->when.first : fault_spec_given(fault, "when");
		const int64_t lag_ns = fault_spec_given(fault, "lag");

		if (!fault_spec_is_fault(fault))
			continue;
		lower_setting(s, i, fault_spec_time_key(fault), fault_spec_given(fault, fault_spec_time_key(fault)));
		lower_setting(s, i, "lag", lag_ns);
		if (when > 1 && !try_value(&count, 1) && shrinker_may_polish(s))
			shrinker_bisect(s, &(struct bisection){&count, with_value, true}, &when);
	}
}

void pass_shorter(struct shrinker *s)
{
	for (size_t i = 0; i < s->best.plan->n && !shrinker_spent(s); i++) {
		const struct fault_spec *fault = &s->best.plan->v[i].spec;
		const char *key = fault_kind_duration(fault->kind);
		const bool acts_on_calls = fault->kind->flags & KIND_CALL;

		/* Most failures that need a restart need no downtime, which one run shows. */
		if (fault_kind_has(fault->kind, "downtime") && fault_spec_duration(fault) > round_time(1) &&
		    try_value(&(struct setting){.s = s, .index = i, .key = key}, round_time(1)))
			continue;
		/* A fault that selects syscalls by their number has no window to shorten. */
		if (key && (!acts_on_calls || fault_spec_given(fault, key) >= 0))
			lower_setting(s, i, key, MIN(fault_spec_duration(fault), s->virtual_ns));
		if (acts_on_calls || fault->kind->mild.setting)
			lower_setting(s, i, "by", MIN(fault_spec_given(fault, "by"), s->virtual_ns));
	}
}
