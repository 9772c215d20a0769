#include "merge/selection.h"

#include "base/mem.h"
#include "report/groups.h"
#include "store/journal/record.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { PROGRAM_NOTES_MAX = 5 };

static void add_note(struct selection *s, char *text)
{
	strvec_add(&s->notes, text);
	free(text);
}

static int check_identity(const struct attempt *first, const struct attempt *other, struct err *e)
{
	struct buf differences = {0};
	const char *key;
	json_t *value;

	if (json_equal(first->identity, other->identity))
		return 0;
	json_object_foreach(first->identity, key, value) if (!json_equal(value, json_object_get(other->identity, key)))
		buf_addf(&differences, "%s%s", differences.len ? ", " : "", key);
	err_set(e, 0, "'%s' and '%s' belong to different sweeps (they differ in: %s); name the shards of one sweep",
		first->path, other->path, differences.len ? differences.data : "format");
	buf_clear(&differences);
	return -1;
}

/*
 * Checks that this execution of a shard ran the same builds of the programs as those checked before it. Returns -1 with
 * *e if a program with a relative path differs, and otherwise 0. A difference at an absolute path only adds a warning.
 * `seen` maps each program to its first digest and shard, or to null once a difference has been noted.
 */
static int check_programs(struct selection *s, json_t *seen, const struct attempt *a, unsigned *notes, struct err *e)
{
	const char *program;
	json_t *digest;

	json_object_foreach(a->programs, program, digest)
	{
		const json_t *first = json_object_get(seen, program);
		const json_int_t shard = json_integer_value(json_array_get(first, 1));

		if (!first)
			json_object_set_new(seen, program, json_pack("[O, I]", digest, (json_int_t)a->shard));
		if (!json_is_array(first) || json_equal(json_array_get(first, 0), digest))
			continue;
		if (*program != '/')
			return err_set(e, 0,
				       "'%s' ran another build of '%s' than shard %lld; run all shards with one build",
				       a->path, program, shard);
		if (++*notes <= PROGRAM_NOTES_MAX)
			add_note(s, xasprintf("warning: shards %lld and %" PRIu64 " ran different builds of %s", shard,
					      a->shard, program));
		json_object_set_new(seen, program, json_null());
	}
	return 0;
}

/*
 * Returns the index of the latest attempt to run a shard that has finished, or, if none has, of the one with the most
 * runs.
 */
static size_t best_attempt(struct attempt *const *v, size_t n)
{
	size_t best = 0;

	for (size_t i = 1; i < n; i++)
		if (attempt_finished(v[i]) || (!attempt_finished(v[best]) && v[i]->nruns >= v[best]->nruns))
			best = i;
	return best;
}

static bool is_new_failure(struct groups *groups, const struct journal_run *run)
{
	json_t *line = attempt_line(run);
	struct trial o;
	const bool is_new = record_load(line, &o) && groups_add(groups, o.cfg.seed, &o.res) == 1;

	run_result_clear(&o.res);
	json_decref(line);
	return is_new;
}

/*
 * Selects all runs in the journal v[best], and the failed runs of the other attempts to run that shard. In a sweep,
 * order_runs() then keeps one run of each seed. A hunt does not repeat its runs, so only one run is added for each
 * symptom that v[best] lacks.
 */
static void take_runs(struct selection *s, struct attempt *const *v, size_t n, size_t best)
{
	struct groups groups = {0};

	for (size_t k = 0; k < v[best]->nruns; k++) {
		s->runs[s->nruns++] = &v[best]->runs[k];
		if (s->hunt && n > 1 && v[best]->runs[k].failed)
			is_new_failure(&groups, &v[best]->runs[k]);
	}
	for (size_t i = 0; i < n; i++)
		for (size_t k = 0; i != best && k < v[i]->nruns; k++)
			if (v[i]->runs[k].failed && (!s->hunt || is_new_failure(&groups, &v[i]->runs[k])))
				s->runs[s->nruns++] = &v[i]->runs[k];
	groups_clear(&groups);
}

/*
 * Chooses which of v[0..n), the journals of successive attempts to run one shard, the report counts, and selects the
 * shard's runs. Returns the index of the first attempt that a later one has not superseded.
 */
static size_t select_shard(struct selection *s, struct attempt *const *v, size_t n)
{
	const size_t best = best_attempt(v, n);
	size_t first = best;

	while (first && !attempt_finished(v[first - 1]))
		first--;
	s->counted[v[best]->shard - 1] = v[best];
	take_runs(s, v + first, n - first, best - first);
	if (n > 1)
		add_note(s, xasprintf("shard %" PRIu64 " has %zu attempts; counted: %s", v[best]->shard, n,
				      v[best]->path));
	return first;
}

static size_t position(const struct attempts *list, const struct attempt *a)
{
	size_t i = 0;

	while (list->v[i] != a)
		i++;
	return i;
}

/* Orders runs by seed, and tests by the hash of their name. Among equals, the one recorded last comes first. */
static int by_seed(const void *x, const void *y, void *list)
{
	const struct journal_run *a = *(const struct journal_run *const *)x, *b = *(const struct journal_run *const *)y;

	if (a->index != b->index)
		return a->index < b->index ? -1 : 1;
	if (a->attempt == b->attempt)
		return (a->offset < b->offset) - (a->offset > b->offset);
	return position(list, a->attempt) > position(list, b->attempt) ? -1 : 1;
}

static int by_time(const void *x, const void *y, void *list)
{
	const struct journal_run *a = *(const struct journal_run *const *)x, *b = *(const struct journal_run *const *)y;

	if (a->ms != b->ms)
		return a->ms < b->ms ? -1 : 1;
	if (a->attempt->shard != b->attempt->shard)
		return a->attempt->shard < b->attempt->shard ? -1 : 1;
	return a->offset < b->offset ? -1 : a->offset > b->offset;
}

static void note_changed_verdict(struct selection *s, const struct journal_run *run)
{
	json_t *line = attempt_line(run);
	struct trial o;

	if (record_load(line, &o))
		add_note(s, xasprintf("warning: seed %" PRIu64 " failed in %s, but not in a later attempt", o.cfg.seed,
				      run->attempt->path));
	run_result_clear(&o.res);
	json_decref(line);
}

/* Sorts the selected runs for the report. Except in a hunt, keeps only one run of each seed or test. */
static void order_runs(struct selection *s, struct attempts *list)
{
	size_t kept = 0;

	qsort_r(s->runs, s->nruns, sizeof *s->runs, s->hunt ? by_time : by_seed, list);
	for (size_t i = 0; i < s->nruns; i++)
		if (s->hunt || !kept || s->runs[kept - 1]->index != s->runs[i]->index)
			s->runs[kept++] = s->runs[i];
		else if (s->runs[i]->failed && !s->runs[kept - 1]->failed && s->suite)
			s->runs[kept - 1] = s->runs[i]; /* a retry that misses the failure does not refute it */
		else if (s->runs[i]->failed && !s->runs[kept - 1]->failed)
			note_changed_verdict(s, s->runs[i]);
	s->nruns = kept;
}

int selection_make(struct selection *s, struct attempts *list, struct err *e)
{
	json_t *programs;
	size_t all_runs = 0;
	unsigned notes = 0;
	int rc = 0;

	*s = (struct selection){0};
	if (attempts_restore_headers(list, e) < 0)
		return -1;
	attempts_sort(list);
	*s = (struct selection){.hunt = json_is_object(json_object_get(list->v[0]->identity, "hunt")),
				.suite = json_is_object(json_object_get(list->v[0]->identity, "tests")),
				.shards = list->v[0]->shards};
	s->fails_on_likely = json_object_get(json_object_get(list->v[0]->identity, "tests"), "fail_on");
	s->needs_match = json_object_get(json_object_get(list->v[0]->identity, "tests"), "until_output");
	for (size_t i = 0; i < list->n; i++) {
		if (check_identity(list->v[0], list->v[i], e) < 0)
			return -1;
		all_runs += list->v[i]->nruns;
	}
	s->counted = xnewn(const struct attempt *, s->shards);
	s->runs = xnewn(const struct journal_run *, all_runs + 1);
	programs = json_object();
	for (size_t from = 0, to = 0; !rc && from < list->n; from = to) {
		while (to < list->n && list->v[to]->shard == list->v[from]->shard)
			to++;
		for (size_t i = from + select_shard(s, list->v + from, to - from); !rc && i < to; i++)
			rc = check_programs(s, programs, list->v[i], &notes, e);
	}
	json_decref(programs);
	order_runs(s, list);
	return rc;
}

void selection_clear(struct selection *s)
{
	free(s->counted);
	free(s->runs);
	strvec_clear(&s->notes);
}
