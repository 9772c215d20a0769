/*
 * Shrinks a chain: the many faults that a generator chose during a run. Each of them decides which node the next one
 * hits and when, so delta debugging fails with nearly every set that it removes. Removing a late fault leaves the run
 * before it unchanged, so these passes work from the end. That is also the shortest way to the one fault of a few that
 * matters.
 */
#include "base/mem.h"
#include "search/explain/shrink/shrinker.h"

#include <stdlib.h>

/* Returns whether the entry is a fault that has fired. */
static bool is_fired_fault(const struct plan_entry *entry)
{
	return fault_spec_is_fault(&entry->spec) && entry->outcome.fired;
}

/* Returns a copy of the best run without the faults that fired in this period, both ends included. */
static struct candidate without(struct shrinker *s, int64_t from_ns, int64_t to_ns)
{
	const struct candidate c = shrinker_copy(s);
	bool *keep = xnewn(bool, c.plan->n + 1);

	for (size_t i = 0; i < c.plan->n; i++) {
		const struct plan_entry *entry = &c.plan->v[i];

		keep[i] =
			!is_fired_fault(entry) || entry->outcome.first_ns < from_ns || entry->outcome.first_ns > to_ns;
	}
	plan_keep(c.plan, keep);
	free(keep);
	return c;
}

static bool try_without(struct shrinker *s, int64_t from_ns, int64_t to_ns)
{
	const struct candidate c = without(s, from_ns, to_ns);

	return shrinker_try(s, &c);
}

/* Returns when the last fault before `time_ns` fired, or -1 if none did. */
static int64_t fired_before(const struct plan *plan, int64_t time_ns)
{
	int64_t last_ns = -1;

	plan_each(entry, plan)
		if (is_fired_fault(entry) && entry->outcome.first_ns < time_ns)
			last_ns = MAX(last_ns, entry->outcome.first_ns);
	return last_ns;
}

/* Returns the firing time of the fault that has `later` further faults after it, or -1 if there is none. */
static int64_t fired_with_later(const struct plan *plan, int64_t later)
{
	int64_t time_ns = fired_before(plan, INT64_MAX);

	for (; later > 0; later--)
		time_ns = fired_before(plan, time_ns);
	return time_ns;
}

/*
 * Tries to remove the faults that fired after the failure, if the plan is a long one that a generator chose. A report
 * shows only the last faults of such a plan, so those must not be irrelevant.
 */
void pass_late_faults(struct shrinker *s)
{
	if (plan_is_chain(s->best.plan) && fired_before(s->best.plan, INT64_MAX) > s->failure.at_ns)
		try_without(s, s->failure.at_ns + 1, INT64_MAX);
}

bool shrinker_has_chain_of_losses(const struct shrinker *s)
{
	return plan_is_chain(s->best.plan) && json_array_size(s->losses) && !s->fewest_faults;
}

/* Tries the best run without its last `count` restarts and all faults after them. At least one restart stays. */
static bool try_without_restarts(struct shrinker *s, unsigned count)
{
	int64_t from_ns = INT64_MAX, before_ns = INT64_MAX;

	for (unsigned i = 0; i <= count; i++) {
		from_ns = before_ns;
		before_ns = -1;
		plan_each(entry, s->best.plan)
			if (fault_kind_has(entry->spec.kind, "downtime") && plan_fired_at(entry) < from_ns)
				before_ns = MAX(before_ns, plan_fired_at(entry));
	}
	return before_ns >= 0 && try_without(s, from_ns, INT64_MAX);
}

/*
 * Removes the faults after the last restart that the failure needs, if the plan is a long one that a generator chose
 * and loses disk operations. That restart is usually near the end, so it removes 1, 2, 4 and more restarts, and then
 * bisects.
 */
void pass_last_restart(struct shrinker *s)
{
	unsigned count = 1;

	if (!shrinker_has_chain_of_losses(s))
		return;
	while (try_without_restarts(s, count))
		count *= 2;
	while (count /= 2)
		try_without_restarts(s, count);
}

struct beginning {
	struct shrinker *s;
	const struct plan *plan; /* at the start of the pass */
	int64_t faults;
};

static struct candidate with_beginning(void *ctx, int64_t n)
{
	const struct beginning *b = ctx;

	return without(b->s, fired_with_later(b->plan, b->faults - n) + 1, INT64_MAX);
}

/*
 * Returns a copy of the best run with only the faults that fired in this period. Faults that never fired are removed
 * too, because they might fire once others are gone.
 */
static struct candidate with_only(struct shrinker *s, int64_t from_ns, int64_t to_ns)
{
	const struct candidate c = shrinker_copy(s);
	bool *keep = xnewn(bool, c.plan->n + 1);

	for (size_t i = 0; i < c.plan->n; i++) {
		const struct plan_entry *entry = &c.plan->v[i];

		keep[i] = !fault_spec_is_fault(&entry->spec) ||
			  (is_fired_fault(entry) && entry->outcome.first_ns >= from_ns &&
			   entry->outcome.first_ns <= to_ns);
	}
	plan_keep(c.plan, keep);
	free(keep);
	return c;
}

static struct candidate with_only_beginning(void *ctx, int64_t n)
{
	const struct beginning *b = ctx;

	return with_only(b->s, 0, fired_with_later(b->plan, b->faults - n));
}

/*
 * Tries to reduce several faults to one. It bisects for the shortest prefix of the faults that still fails. The last
 * fault of that prefix is needed and is usually enough, so it is then tried alone.
 */
void pass_one_fault(struct shrinker *s)
{
	struct beginning b = {s, s->best.plan, 0};
	struct candidate alone;
	int64_t needed = 0, ns = INT64_MAX;

	while ((ns = fired_before(b.plan, ns)) >= 0) {
		b.faults++;
		needed += ns <= s->failure.at_ns;
	}
	if (b.faults < FEW_FAULTS || !needed || plan_is_chain(b.plan) ||
	    !shrinker_bisect(s, &(struct bisection){&b, with_only_beginning, false}, &needed))
		return;
	ns = fired_with_later(b.plan, b.faults - needed);
	alone = with_only(s, ns, ns);
	shrinker_try(s, &alone);
}

/*
 * Tries the last fault alone, with its message's occurrence number lowered. A harmless earlier fault can cause a retry,
 * and then seems needed only because the last fault counts that message too.
 */
void pass_one_message(struct shrinker *s)
{
	const int64_t ns = fired_before(s->best.plan, INT64_MAX);
	const size_t faults = plan_count_faults(s->best.plan, INT64_MAX);
	struct candidate c[FEW_FAULTS];
	size_t n = 0;

	for (uint64_t retries = 1; faults <= FEW_FAULTS && retries < faults; retries++) {
		bool lowered = false;

		c[n] = with_only(s, ns, ns);
		plan_each(entry, c[n].plan) {
			struct fault_spec *f = &entry->spec;

			if (f->trigger.type != TRIGGER_DATA || f->when.first != f->when.last ||
			    f->when.first <= retries)
				continue;
			fault_spec_put(f, "when", (int64_t)(f->when.first - retries));
			lowered = true;
		}
		if (lowered)
			n++;
		else
			shrinker_discard(&c[n]);
	}
	shrinker_first(s, c, n);
}

/*
 * Removes needless faults from a long plan that a generator chose: first from its end, then from its beginning, and
 * then single faults until none can go. It leaves other plans unchanged.
 */
void pass_chain(struct shrinker *s)
{
	struct beginning b = {s, s->best.plan, (int64_t)plan_count_faults(s->best.plan, INT64_MAX)};
	int64_t needed = b.faults - 1;
	uint64_t accepted;

	if (!plan_is_chain(s->best.plan))
		return;
	/* Mostly the last fault is needed, which a bisection would show only with its last run. */
	if (try_without(s, fired_before(b.plan, INT64_MAX), INT64_MAX))
		shrinker_bisect(s, &(struct bisection){&b, with_beginning, false}, &needed);
	/* The system may have been in the same state without the early faults. */
	for (int64_t last = 2; fired_with_later(s->best.plan, last) >= 0; last += last / 2)
		if (try_without(s, 0, fired_with_later(s->best.plan, last)))
			break;
	do {
		accepted = s->accepted;
		for (int64_t ns = INT64_MAX; !shrinker_spent(s) && (ns = fired_before(s->best.plan, ns)) >= 0;)
			try_without(s, ns, ns);
	} while (s->accepted != accepted);
}
