/*
 * Reduces the switches of a run to those that the failure needs. It also narrows the range of passes of each, which are
 * the executions of its location at which it holds a thread.
 */
#include "base/mem.h"
#include "search/explain/shrink/shrinker.h"
#include "run/config/switch_spec.h"
#include "engine/threads/result.h"
#include "search/explain/shrink/shrink.h"
#include "base/parse/json_get.h"

#include <stdlib.h>
#include <string.h>

struct removal {
	struct shrinker *s;
	const json_t *switches; /* at the start of the pass */
};

static struct candidate subset(const struct removal *r, const bool *keep)
{
	struct candidate c = r->s->best;

	c.cfg.switches = shrinker_hold(r->s, json_array());
	for (size_t i = 0; i < json_array_size(r->switches); i++)
		if (keep[i])
			json_array_append(c.cfg.switches, json_array_get(r->switches, i));
	return c;
}

static bool test_subsets(void *ctx, bool *const *keep, size_t count, bool *happens)
{
	struct removal *r = ctx;
	struct candidate *c = xnewn(struct candidate, count);
	int found;

	for (size_t i = 0; i < count; i++)
		c[i] = subset(r, keep[i]);
	found = shrinker_first(r->s, c, count);
	for (size_t i = 0; i < count; i++)
		happens[i] = (int)i == found;
	free(c);
	return !shrinker_spent(r->s);
}

/* Tries to remove, in one run, the thread profile, which only observes, and all switches that held no thread. */
static void remove_idle(struct shrinker *s)
{
	const struct removal r = {s, s->best.cfg.switches};
	bool *keep = xnewn(bool, json_array_size(r.switches) + 1);
	struct candidate c;

	for (size_t i = 0; i < json_array_size(r.switches); i++)
		keep[i] = threads_switch_fired(s->threads, i);
	c = subset(&r, keep);
	c.cfg.thread_profile = NULL;
	shrinker_try(s, &c);
	free(keep);
}

static void remove_switches(struct shrinker *s)
{
	struct removal r = {s, s->best.cfg.switches};
	struct shrink set = {.n = json_array_size(r.switches), .batch = s->o->jobs, .ctx = &r, .test = test_subsets};
	bool *keep = xnewn(bool, set.n + 1);

	memset(keep, true, set.n);
	shrink_set(&set, keep);
	free(keep);
}

static struct candidate with_passes(struct shrinker *s, size_t index, int64_t first, int64_t last)
{
	struct candidate c = s->best;
	json_t *changed = json_copy(json_array_get(c.cfg.switches, index));

	c.cfg.switches = shrinker_hold(s, json_copy(c.cfg.switches));
	json_object_set_new(changed, "pass", json_integer(first));
	if (last > first)
		json_object_set_new(changed, "last_pass", json_integer(last));
	else
		json_object_del(changed, "last_pass");
	json_array_set_new(c.cfg.switches, index, changed);
	return c;
}

static bool try_passes(struct shrinker *s, size_t index, int64_t first, int64_t last)
{
	const struct candidate c = with_passes(s, index, first, last);

	return !shrinker_spent(s) && shrinker_try(s, &c);
}

/* ---- waits for a CPU ---- */

bool shrinker_has_waits(const struct shrinker *s)
{
	return !strcmp(json_text_at(json_array_get(s->best.cfg.switches, 0), "at"), switch_at_name(SWITCH_AT_WAKE));
}

bool shrinker_has_random_waits(const struct shrinker *s)
{
	return json_array_size(s->best.cfg.switches) == 1 &&
	       json_object_get(json_array_get(s->best.cfg.switches, 0), "one_in");
}

static json_t *of_first_switch(const struct shrinker *s, const char *name)
{
	return json_object_get(json_array_get(json_object_get(s->threads, "switches"), 0), name);
}

static struct candidate with_waits_until(void *s, int64_t last)
{
	return with_passes(s, 0, 1, last);
}

/*
 * Replaces random waits for a CPU by a few explicit switches. Removing a wait changes all that follows, above all in
 * Go. So bisection first finds the last wait that the failure needs, which keeps the run until then. The fewest waits
 * that end with it then become switches of their own.
 */
static void name_waits(struct shrinker *s)
{
	int64_t last = json_integer_value(of_first_switch(s, "passes"));
	json_t *waits;

	shrinker_bisect(s, &(struct bisection){s, with_waits_until, false}, &last);
	waits = shrinker_hold(s, json_deep_copy(of_first_switch(s, "waits")) ?: json_array());
	for (size_t n = 1, all = json_array_size(waits); n < 2 * all && !shrinker_spent(s); n *= 2) {
		struct candidate c = s->best;

		c.cfg.switches = shrinker_hold(s, json_array());
		for (size_t i = all - MIN(n, all); i < all; i++)
			json_array_append(c.cfg.switches, json_array_get(waits, i));
		if (shrinker_try(s, &c))
			return;
	}
}

/*
 * Marks the only switch as a stall if it is one long wait for a CPU. That does not change the run, and lets
 * pass_stall() shorten it.
 */
static void mark_stall(struct shrinker *s, json_t *switches)
{
	json_t *only = json_array_size(switches) == 1 ? json_array_get(switches, 0) : NULL;

	if (shrinker_has_waits(s) && json_integer_value(of_first_switch(s, "holds")) == 1 &&
	    !shrinker_has_random_waits(s) && json_number_at(only, "hold_ns") > STALL_LEAST_NS)
		json_object_set_new(only, "stall", json_true());
}

/* ---- all switches ---- */

/* Halves the range of executions at which a switch holds its thread, for as long as the run fails with one half. */
static void narrow(struct shrinker *s, size_t index)
{
	struct switch_spec spec;
	struct err e = {0};

	ENSURE(switch_spec_read(json_array_get(s->best.cfg.switches, index), &spec, &e) == 0);
	if (spec.pass == spec.last_pass || try_passes(s, index, spec.pass, spec.pass))
		return;
	for (int64_t first = spec.pass, last = spec.last_pass; first < last;) {
		const int64_t middle = first + (last - first) / 2;
		if (try_passes(s, index, first, middle))
			last = middle;
		else if (try_passes(s, index, middle + 1, last))
			first = middle + 1;
		else
			return;
	}
}

void pass_switches(struct shrinker *s)
{
	json_t *needed;

	remove_idle(s);
	if (!json_array_size(s->best.cfg.switches))
		return;
	remove_switches(s);
	if (shrinker_has_random_waits(s)) {
		name_waits(s);
		remove_switches(s);
	}
	for (size_t i = 0; !shrinker_has_random_waits(s) && i < json_array_size(s->best.cfg.switches); i++)
		narrow(s, i);
	/* From now on a switch that is never reached deserves a warning. That does not change the run. */
	needed = shrinker_hold(s, json_deep_copy(s->best.cfg.switches));
	for (size_t i = 0; !shrinker_spent(s) && i < json_array_size(needed); i++)
		json_object_del(json_array_get(needed, i), "quiet");
	mark_stall(s, needed);
	s->best.cfg.switches = needed;
}
