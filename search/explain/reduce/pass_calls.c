/*
 * Reduces disk errors to single syscalls. A window or a probability hits other syscalls after every change of the run,
 * so the failure would seem to need whatever moves them. One run lists the syscalls that failed, and entries that name
 * those replace the faults. The shortest beginning of the list that still fails ends with a syscall that is needed.
 * That is usually enough, perhaps after a short write. Otherwise the usual passes remove entries.
 */
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "run/result/failed_calls.h"
#include "search/explain/shrink/losses.h"
#include "search/explain/shrink/shrinker.h"

#include <stdlib.h>
#include <string.h>

struct failed {
	struct shrinker *s;
	const struct plan *plan; /* at the start of the pass */
	json_t *calls;           /* the syscalls that the unnumbered disk errors of that plan have hit */
};

bool names_failed_calls(const struct fault_spec *f)
{
	return fault_kind_gives_disk_errors(f->kind) && fault_spec_by_call(f) && f->calls && f->has_when &&
	       fault_spec_given(f, "p") < 0;
}

static bool is_disk_error(const struct plan_entry *entry)
{
	return plan_mattered(entry) && fault_kind_gives_disk_errors(entry->spec.kind);
}

/* Returns whether the entry is a disk error that had an effect, and does not yet name its syscalls by number. */
static bool is_unnumbered_disk_error(const struct plan_entry *entry)
{
	return is_disk_error(entry) && !names_failed_calls(&entry->spec);
}

static bool has_entry(const struct shrinker *s, bool (*fits)(const struct plan_entry *entry))
{
	plan_each(entry, s->best.plan)
		if (fits(entry))
			return true;
	return false;
}

/*
 * Repeats the best run, and returns the syscalls that the faults selected by `fits` have hit. The shrinker owns the
 * array. Returns NULL if there is no such fault.
 */
static json_t *list_calls(struct shrinker *s, bool (*fits)(const struct plan_entry *entry))
{
	struct candidate c;
	struct run_result res;
	json_t *calls;

	if (!has_entry(s, fits))
		return NULL;
	c = shrinker_copy(s);
	c.cfg.disk_stacks = shrinker_hold(s, json_array());
	shrinker_probe(s, &c, &res);
	calls = shrinker_hold(s, rounds_parse(&res.failed_calls));
	for (size_t i = json_array_size(calls); i--;)
		if (!fits(plan_lookup(s->best.plan, json_text_at(json_array_get(calls, i), "fault"))))
			json_array_remove(calls, i);
	run_result_clear(&res);
	return calls;
}

static void add_call(struct plan *plan, const struct fault_spec *original, const json_t *call)
{
	struct fault_spec spec = fault_spec_of(original->kind->name);

	for (int i = 0; spec.kind->params[i].name; i++)
		fault_value_copy(&spec.val[i], &original->val[i]);
	fault_spec_drop(&spec, "p|for|free");
	fault_spec_put_text(&spec, "node", json_text_at(call, "node"));
	fault_spec_put_text(&spec, "call", json_text_at(call, "call"));
	if (*json_text_at(call, "path"))
		fault_spec_put_text(&spec, "path", json_text_at(call, "path"));
	if (json_number_at(call, "free"))
		fault_spec_put(&spec, "free", json_number_at(call, "free"));
	fault_spec_put(&spec, "when", json_number_at(call, "when"));
	plan_name(plan, &spec, spec.kind->name);
	plan_insert(plan, plan->n, &spec);
}

/*
 * Returns whether `call` directly follows `previous`, with the same fault, node, syscall and path, so that one plan
 * entry can cover both.
 */
static bool continues(const json_t *call, const json_t *previous)
{
	static const char *const members[] = {"fault", "node", "call", "path"};

	for (size_t i = 0; i < ARRAY_LEN(members); i++)
		if (strcmp(json_text_at(call, members[i]), json_text_at(previous, members[i])) != 0)
			return false;
	return json_number_at(call, "when") == json_number_at(previous, "when") + 1 && !json_number_at(call, "free");
}

/*
 * Returns a candidate in which entries for the listed syscalls from index `from` up to `to` replace the disk errors
 * that had no syscall numbers.
 */
static struct candidate with_calls(const struct failed *x, size_t from, size_t to)
{
	struct candidate c = x->s->best;
	bool *keep = xnewn(bool, x->plan->n);

	c.plan = xnew(struct plan);
	plan_copy(c.plan, x->plan);
	for (size_t i = 0; i < x->plan->n; i++)
		keep[i] = !is_unnumbered_disk_error(&x->plan->v[i]);
	plan_keep(c.plan, keep);
	free(keep);
	for (size_t i = from; i < to; i++) {
		const json_t *call = json_array_get(x->calls, i);

		if (i > from && continues(call, json_array_get(x->calls, i - 1)))
			c.plan->v[c.plan->n - 1].spec.when.last++;
		else
			add_call(c.plan, &plan_lookup(x->plan, json_text_at(call, "fault"))->spec, call);
	}
	return c;
}

static bool try_calls(const struct failed *x, int64_t from, int64_t to)
{
	const struct candidate c = with_calls(x, (size_t)MAX(from, (int64_t)0), (size_t)to);

	return shrinker_try(x->s, &c);
}

static struct candidate with_first_calls(void *ctx, int64_t n)
{
	return with_calls(ctx, 0, (size_t)n);
}

void pass_failed_calls(struct shrinker *s)
{
	struct failed x = {s, s->best.plan, list_calls(s, is_unnumbered_disk_error)};
	int64_t needed = (int64_t)json_array_size(x.calls);

	if (needed > 2 && try_calls(&x, 0, 2))
		needed = 2;
	else if (!needed || !try_calls(&x, 0, needed))
		return;
	shrinker_bisect(s, &(struct bisection){&x, with_first_calls, false}, &needed);
	if (!try_calls(&x, needed - 1, needed))
		try_calls(&x, needed - 2, needed);
	s->fewest_faults &= s->best.plan->n <= x.plan->n;
	pass_remove_faults(s);
}

/*
 * Adds the failed syscalls as a cause, once shrinking has shown that they are needed. Until then, a find shows them
 * only as effects of its faults.
 */
void pass_failed_calls_cause(struct shrinker *s)
{
	const json_t *calls =
		s->fewest_faults && !has_entry(s, is_unnumbered_disk_error) ? list_calls(s, is_disk_error) : NULL;

	if (json_array_size(calls))
		failed_calls_add_cause(&s->causes, calls);
}
