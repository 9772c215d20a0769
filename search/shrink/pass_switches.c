/* Reduces the switches of a run to those that the failure needs, and each of them to the passes that it needs. */
#include "base/mem.h"
#include "search/shrink/shrinker.h"
#include "run/config/switch_spec.h"
#include "engine/threads/result.h"
#include "search/shrink/shrink.h"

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

/* One run removes the profile, which only observes, and all switches that held no thread. */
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

static bool try_passes(struct shrinker *s, size_t index, int64_t first, int64_t last)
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
	return !shrinker_spent(s) && shrinker_try(s, &c);
}

/* Halves the range of passes for as long as one half is enough. */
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
	for (size_t i = 0; i < json_array_size(s->best.cfg.switches); i++)
		narrow(s, i);
	/* From now on a switch that is never reached deserves a warning. That does not change the run. */
	needed = shrinker_hold(s, json_deep_copy(s->best.cfg.switches));
	for (size_t i = 0; !shrinker_spent(s) && i < json_array_size(needed); i++)
		json_object_del(json_array_get(needed, i), "quiet");
	s->best.cfg.switches = needed;
}
