/* The passes that simplify each fault that remains: one occurrence of its trigger, and no needless setting. */
#include "base/mem.h"
#include "run/config/plan/fault_selector.h"
#include "search/explain/shrink/losses.h"
#include "search/explain/shrink/shrinker.h"

#include <string.h>

/* ---- occurrences ---- */

enum { SINGLES_MAX = 8 }; /* the most occurrences of one fault that are tried alone */

/*
 * The occurrences of its trigger at which one fault fired, when the pass reached that fault. They are numbered from 0.
 */
struct series {
	struct shrinker *s;
	size_t index; /* of the fault */
	struct fault_when when;
	int64_t count;
};

static struct candidate with_range(const struct series *r, int64_t first, int64_t last)
{
	const struct candidate c = shrinker_copy(r->s);
	struct fault_spec *fault = &c.plan->v[r->index].spec;

	fault->has_when = true;
	fault->when = (struct fault_when){r->when.first + (uint64_t)first * r->when.step,
					  r->when.first + (uint64_t)last * r->when.step, r->when.step};
	if (first)
		lose_in_each_round(fault);
	return c;
}

static bool try_range(const struct series *r, int64_t first, int64_t last)
{
	const struct candidate c = with_range(r, first, last);

	return shrinker_try(r->s, &c);
}

/*
 * Tries the fault at only its `nth` occurrence, and returns whether that fails. A random power loss leaves another disk
 * state alone than in its series, so it is also tried with the states that most surely expose a missing sync.
 */
static bool try_alone(const struct series *r, int64_t nth)
{
	const struct fault_spec *fault = &r->s->best.plan->v[r->index].spec;
	const size_t states = is_plain_power_loss(fault) && loses_at_random(fault) ? PLAIN_STATES : 0;
	struct candidate c[1 + PLAIN_STATES];

	for (size_t i = 0; i <= states; i++) {
		c[i] = with_range(r, nth, nth);
		if (i)
			set_plain_state(&c[i].plan->v[r->index].spec, i - 1);
	}
	return shrinker_first(r->s, c, 1 + states) >= 0;
}

static struct candidate with_first_few(void *ctx, int64_t n)
{
	return with_range(ctx, 0, n - 1);
}

static struct candidate with_last_few(void *ctx, int64_t n)
{
	const struct series *r = ctx;

	return with_range(r, r->count - n, r->count - 1);
}

/*
 * Reduces the occurrences at which a fault fires, to one if possible. It tries the first alone, because often any will
 * do. Then it removes occurrences from the end, which leaves the run before them unchanged. The last one that is needed
 * is then the likeliest cause.
 */
static void narrow(struct series *r)
{
	int64_t needed;

	if (try_alone(r, 0) || !shrinker_bisect(r->s, &(struct bisection){r, with_first_few, false}, &r->count))
		return;
	for (int64_t nth = r->count - 1; nth > 0 && nth >= r->count - SINGLES_MAX; nth--)
		if (try_alone(r, nth))
			return;
	needed = r->count;
	shrinker_bisect(r->s, &(struct bisection){r, with_last_few, false}, &needed);
	/* The range may still reach beyond the last occurrence. */
	try_range(r, r->count - needed, r->count - 1);
}

void pass_one_occurrence(struct shrinker *s)
{
	for (size_t i = 0; i < s->best.plan->n && !shrinker_spent(s); i++) {
		const struct plan_entry *entry = &s->best.plan->v[i];
		const struct fault_when when = entry->spec.when;
		const uint64_t last = MIN(when.last, entry->outcome.seen);

		if (entry->outcome.has_seen && when.last > when.first && last >= when.first &&
		    (entry->spec.has_when || last > when.first))
			narrow(&(struct series){s, i, when, (int64_t)((last - when.first) / when.step + 1)});
	}
}

/* ---- how long a fault lasts ---- */

static struct candidate with_times(void *ctx, int64_t n)
{
	const struct series *r = ctx;
	const struct candidate c = shrinker_copy(r->s);

	if (n > 1)
		fault_spec_put(&c.plan->v[r->index].spec, "times", n);
	else
		fault_spec_drop(&c.plan->v[r->index].spec, "lasts|times");
	return c;
}

/* Tries a lasting fault at only the last message that it hits. What looks like a retry can be the next request. */
static void try_last_message_alone(const struct series *r)
{
	const struct candidate c = with_range(r, r->count - 1, r->count - 1);

	fault_spec_drop(&c.plan->v[r->index].spec, "lasts|times");
	shrinker_try(r->s, &c);
}

void pass_lasting(struct shrinker *s)
{
	for (size_t i = 0; i < s->best.plan->n && !shrinker_spent(s); i++) {
		const struct plan_entry *entry = &s->best.plan->v[i];
		const enum lasts form = fault_lasts(&entry->spec);
		struct series r = {s, i, {.first = MAX(entry->spec.when.first, 1), .step = 1}, entry->outcome.applied};
		struct candidate once;

		if (form == LASTS_ONCE)
			continue;
		once = with_times(&r, 1);
		if (shrinker_try(s, &once) || form != LASTS_RETRIES || r.count < 2)
			continue;
		if (r.count > 2)
			shrinker_bisect(s, &(struct bisection){&r, with_times, false}, &r.count);
		try_last_message_alone(&r);
	}
}

/* ---- settings ---- */

/*
 * Returns whether dropping this setting makes a fault simpler, and does not merely give it another value. Other passes
 * handle targets, durations and the state of the disk. `scope`, `then` and `evict` stay, because without them even a
 * corrected store could fail.
 */
static bool has_plain_default(const struct fault_param *param)
{
	if (param->required || word_index("policy|state|lasts|scope|then|evict", param->name, strlen(param->name)) >= 0)
		return false;
	switch (param->type) {
	case FV_WORD:
		return true;
	case FV_CHANCE:
	case FV_COUNT:
	case FV_BYTES:
	case FV_TIME:
		return param->def <= 1 || (param->def == param->max && param->type != FV_TIME);
	default:
		return false;
	}
}

/* Stores the names of the fault's settings that may be needless in `names`, and returns their number. */
static size_t list_optional(const struct fault_spec *f, const char *names[static FAULT_PARAMS_MAX + 3])
{
	const char *node = fault_kind_has(f->kind, "node") ? fault_spec_text(f, "node") : NULL;
	size_t n = 0;

	for (int i = 0; f->kind->params[i].name; i++)
		if (f->val[i].set && has_plain_default(&f->kind->params[i]))
			names[n++] = f->kind->params[i].name;
	if (f->trigger.since_ns)
		names[n++] = "since";
	if (f->trigger.has_lag)
		names[n++] = "lag";
	if (node && f->on && !strcmp(node, f->on))
		names[n++] = "on";
	return n;
}

static bool try_without(struct shrinker *s, size_t index, const char *const *names, size_t n)
{
	const struct candidate c = shrinker_copy(s);

	for (size_t i = 0; i < n; i++)
		fault_spec_drop(&c.plan->v[index].spec, names[i]);
	return shrinker_try(s, &c);
}

/* Tries each node of a setting's list alone, and keeps the first with which the run fails. */
static void try_one_of(struct shrinker *s, size_t index, const char *setting)
{
	const struct fault_spec *f = &s->best.plan->v[index].spec;
	const char *list = fault_kind_has(f->kind, setting) ? fault_spec_text(f, setting) : NULL;
	struct buf name = {0};
	struct selector one;

	if (!list || selector_used(list) || !strchr(list, '+'))
		return;
	while (shrinker_may_polish(s) && selector_next(&list, &one)) {
		const struct candidate c = shrinker_copy(s);

		buf_reset(&name);
		buf_addf(&name, "%.*s", (int)one.len, one.arg);
		fault_spec_put_text(&c.plan->v[index].spec, setting, name.data);
		lose_in_each_round(&c.plan->v[index].spec);
		if (shrinker_try(s, &c))
			break;
	}
	buf_clear(&name);
}

void pass_fewer_settings(struct shrinker *s)
{
	for (size_t i = 0; i < s->best.plan->n && !shrinker_spent(s); i++) {
		const char *names[FAULT_PARAMS_MAX + 3];
		const size_t n = list_optional(&s->best.plan->v[i].spec, names);

		if (n && !try_without(s, i, names, n))
			for (size_t k = 0; k < n; k++)
				try_without(s, i, &names[k], 1);
		try_one_of(s, i, "with");
		try_one_of(s, i, "from");
		try_one_of(s, i, "to");
	}
}
