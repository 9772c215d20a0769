/*
 * Replaces a chain of restarts by a short plan. Most such failures need only the last restart, and perhaps the one
 * before it on the same node. Removing the others moves every later syscall, so the times of those two no longer fit.
 * The short plan therefore keeps their classes of syscall and their distance, and tries a few places in the run.
 */
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "search/explain/shrink/losses.h"
#include "search/explain/shrink/shrinker.h"
#include "vclock/clock.h"

#include <stdlib.h>
#include <string.h>

enum { PLACES = 3 };

/*
 * A kept outage is lengthened by this much, so that it still reaches the last restart, which now waits for its syscall.
 */
static const int64_t outage_margin_ns = 100 * NS_PER_MS;

/* The end of a chain. The entries belong to the plan of the best run. */
struct chain_end {
	struct shrinker *s;
	const struct plan_entry *first, *last; /* the restarts to keep; they are the same if one is kept */
	int64_t shift_ns;                      /* moves the short plan within the run; it is not positive */
	int64_t first_ns;                      /* when `first` fires after that shift; -1 if no run has shown it */
};

static bool is_chosen_restart(const struct plan_entry *entry)
{
	return fault_kind_has(entry->spec.kind, "downtime") && entry->outcome.fired && entry->spec.trigger.since_ns &&
	       plan_target(entry);
}

/* Returns the last restart before a time that a generator has chosen, or NULL. `node` is NULL for any node. */
static const struct plan_entry *restart_before(const struct plan *plan, int64_t time_ns, const char *node)
{
	const struct plan_entry *last = NULL;

	plan_each(entry, plan)
		if (is_chosen_restart(entry) && plan_fired_at(entry) < time_ns &&
		    plan_fired_at(entry) > plan_fired_at(last) && (!node || !strcmp(plan_target(entry), node)))
			last = entry;
	return last;
}

/* Returns whether the entry is a partition or a similar fault that has not ended by the last restart. */
static bool is_kept_outage(const struct chain_end *end, const struct plan_entry *entry)
{
	const struct fault_spec *f = &entry->spec;

	return fault_spec_is_fault(f) && entry->outcome.fired && !fault_kind_has(f->kind, "downtime") &&
	       !(f->kind->flags & KIND_CALL) &&
	       fault_spec_duration(f) >= plan_fired_at(end->last) - plan_fired_at(entry);
}

/*
 * Changes the trigger of `entry`, so that it starts relative to the fault `leader`, with the delay that it had in the
 * recorded run.
 */
static void follow(struct plan_entry *entry, const struct plan_entry *leader)
{
	const int64_t lag_ns = plan_fired_at(entry) - plan_fired_at(leader);

	plan_fix_at(entry, VCLOCK_NEVER);
	ENSURE(fault_trigger_set(&entry->spec.trigger, "start-of", leader->spec.id, &(struct err){0}) == 0);
	if (lag_ns)
		fault_spec_put(&entry->spec, "lag", lag_ns);
}

static void place_outage(const struct chain_end *end, struct plan_entry *entry)
{
	const int64_t start_ns = plan_fired_at(entry), length_ns = fault_spec_duration(&entry->spec);
	const int64_t delay_ns = MAX(end->first_ns - (plan_fired_at(end->first) + end->shift_ns), (int64_t)0);

	if (start_ns >= plan_fired_at(end->last)) {
		follow(entry, end->last);
		return;
	}
	plan_fix_at(entry, start_ns + end->shift_ns);
	if (length_ns && length_ns != VCLOCK_NEVER)
		fault_spec_put(&entry->spec, fault_kind_duration(entry->spec.kind),
			       length_ns + delay_ns + outage_margin_ns);
}

/*
 * Sets the trigger of `entry`, the second of the two restarts that a shortened plan keeps, so that it keeps its
 * distance from the first. A trigger by syscall cannot refer to another fault, so it follows by time until a run has
 * shown when the first one fires (end->first_ns).
 */
static void place_second_restart(const struct chain_end *end, struct plan_entry *entry)
{
	const int64_t distance_ns = entry->spec.trigger.since_ns - plan_fired_at(end->first);

	if (end->first_ns < 0)
		follow(entry, end->first);
	else
		fault_spec_put(&entry->spec, "since", end->first_ns + MAX(distance_ns, (int64_t)1));
}

static struct candidate short_plan(const struct chain_end *end)
{
	const struct candidate c = shrinker_copy(end->s);
	bool *keep = xnewn(bool, c.plan->n + 1);

	for (size_t i = 0; i < c.plan->n; i++) {
		const struct plan_entry *old = &end->s->best.plan->v[i];
		struct plan_entry *entry = &c.plan->v[i];

		keep[i] = true;
		if (old == end->first)
			fault_spec_put(&entry->spec, "since",
				       MAX(old->spec.trigger.since_ns + end->shift_ns, (int64_t)1));
		else if (old == end->last)
			place_second_restart(end, entry);
		else if (is_kept_outage(end, old))
			place_outage(end, entry);
		else
			keep[i] = !fault_spec_is_fault(&old->spec);
		if (is_plain_power_loss(&entry->spec) && loses_at_random(&entry->spec))
			set_plain_state(&entry->spec, EVERYTHING_LOST);
	}
	plan_keep(c.plan, keep);
	free(keep);
	return c;
}

/*
 * Runs a plan that is reduced to the one or two restarts in *end and any outage that lasts until them. Returns whether
 * that run fails and has become the best run. Otherwise it stores in end->first_ns when the first restart fired.
 */
static bool try_short_plan(struct chain_end *end)
{
	struct candidate c = short_plan(end);
	struct run_result res;
	struct plan applied;
	const bool fails = shrinker_probe(end->s, &c, &res) && shrinker_is_alike(end->s, &res);
	int64_t first_ns;

	plan_from_result(&applied, &res.plan);
	first_ns = plan_fired_at(plan_lookup(&applied, end->first->spec.id));
	plan_clear(&applied);
	run_result_clear(&res);
	if (fails) {
		end->s->charged--; /* the shrinker remembers the probe's result, so this is no further run */
		c = short_plan(end);
		if (shrinker_try(end->s, &c))
			return true;
	}
	end->first_ns = first_ns;
	return false;
}

/*
 * Returns by how many nanoseconds the restarts in *end, and the outages kept with them, can move earlier. They must not
 * precede the first fault that the generator chose, which is known to be after the set-up.
 */
static int64_t room_before(const struct chain_end *end)
{
	int64_t chain_ns = INT64_MAX, own_ns = end->first->spec.trigger.since_ns;

	plan_each(entry, end->s->best.plan) {
		if (entry->spec.trigger.since_ns)
			chain_ns = MIN(chain_ns, entry->spec.trigger.since_ns);
		if (is_kept_outage(end, entry))
			own_ns = MIN(own_ns, plan_fired_at(entry));
	}
	return MAX(own_ns - chain_ns, (int64_t)0);
}

/*
 * Tries a plan that is reduced to the restarts in `end`, first at their original time and then at earlier ones, up to
 * `places` times in all. Returns whether one of those runs fails and has become the best run.
 */
static bool try_places(struct chain_end end, int places)
{
	const int64_t room_ns = room_before(&end);

	for (int place = 0; place < (room_ns ? places : 1); place++) {
		end.shift_ns = -room_ns / (PLACES - 1) * place;
		end.first_ns = -1;
		if (try_short_plan(&end) || (end.first != end.last && end.first_ns >= 0 && try_short_plan(&end)))
			return true;
	}
	return false;
}

/* Returns whether the power loss took an operation that its node had made before an earlier crash. */
static bool takes_cached_operation(const struct shrinker *s, const struct plan_entry *power)
{
	for (size_t i = 0; i < json_array_size(s->losses); i++) {
		const json_t *op = json_array_get(s->losses, i);

		if (!strcmp(json_text_at(op, "fault"), power->spec.id) && json_flag_at(op, "before_crash"))
			return true;
	}
	return false;
}

static bool try_endings(struct shrinker *s, const struct plan_entry *last)
{
	const struct plan_entry *before = restart_before(s->best.plan, plan_fired_at(last), plan_target(last));
	const struct chain_end one = {.s = s, .first = last, .last = last},
			       two = {.s = s, .first = before, .last = last};

	if (before && takes_cached_operation(s, last))
		return try_places(two, PLACES);
	return try_places(one, PLACES) || (before && try_places(two, 1));
}

void pass_short_plan(struct shrinker *s)
{
	const struct plan_entry *last = restart_before(s->best.plan, INT64_MAX, NULL);
	const int64_t check_ns = s->early.check_ns;

	if (!last || !shrinker_has_chain_of_losses(s))
		return;
	s->early.check_ns = 0; /* a short plan fails at another time than the chain */
	if (!try_endings(s, last))
		s->early.check_ns = check_ns;
}
