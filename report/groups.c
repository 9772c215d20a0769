#include "report/groups.h"

#include "base/array.h"
#include "base/parse/json_get.h"
#include "base/mem.h"
#include "judge/outcome.h"
#include "base/printable.h"
#include "symptom/symptom.h"
#include "run/result.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static struct failure_group *group_of(const struct groups *g, const struct failure *f)
{
	for (size_t i = 0; i < g->n; i++)
		if (failure_same_symptom(&g->v[i].failure, f))
			return &g->v[i];
	return NULL;
}

/* Without a format, the text may end in a stray line, and lacks the frames of debug files. */
static const char *shown_text(const struct failure *f)
{
	const char *heading = json_text_at(f->symptom, "heading");

	return json_object_get(f->symptom, "format") || !*heading ? json_text_at(f->symptom, "text") : heading;
}

static struct failure_group *add_group(struct groups *g, const struct failure *f)
{
	struct failure_group group = {0};

	failure_assign(&group.failure, f);
	if (failure_says_more(f) || (f->cls == CLASS_OUTPUT && f->symptom))
		group.what = xstrdup(shown_text(f));
	else
		group.what = xasprintf("%s%s%s", f->verdict, *f->last_line ? ":" : "", f->last_line);
	ARRAY_APPEND(g->v, g->n, group);
	return &g->v[g->n - 1];
}

bool groups_cover(const struct groups *g, const struct run_result *r)
{
	struct failures all = failures_of(r);
	bool covered = true;

	for (size_t i = 0; i < all.n; i++)
		covered &= group_of(g, &all.v[i]) != NULL;
	failures_clear(&all);
	return covered;
}

uint64_t groups_add(struct groups *g, uint64_t seed, const struct run_result *r)
{
	struct failures all = failures_of(r);
	uint64_t fewest = UINT64_MAX;

	g->runs++;
	for (size_t i = 0; i < all.n; i++) {
		struct failure_group *v = group_of(g, &all.v[i]);

		if (!v)
			v = add_group(g, &all.v[i]);
		if (v->last_run == g->runs) /* two symptoms may match one group without a symptom */
			continue;
		v->last_run = g->runs;
		if (v->count < ARRAY_LEN(v->seed))
			v->seed[v->count] = seed;
		v->is_unclear = (v->is_unclear || !v->count) && outcome_unclear(r);
		v->count++;
		fewest = MIN(fewest, v->count);
	}
	failures_clear(&all);
	return fewest;
}

bool groups_says_more(const struct run_result *r)
{
	struct failure first = failure_of(r, NULL);
	const bool more = failure_says_more(&first);

	failure_clear(&first);
	return more;
}

void groups_text_symptoms(const struct run_result *r, const struct failure_group *only, const char *indent, struct buf *out)
{
	struct failures all = failures_of(r);

	for (const struct failure *f = all.v; f < all.v + all.n; f++) {
		const char *text = json_text_at(f->symptom, "text");

		if ((only && !failure_same_symptom(&only->failure, f)) || !failure_says_more(f) || strstr(r->message, text))
			continue;
		buf_addf(out, "%ssymptom: ", indent);
		printable_add(out, shown_text(f), strlen(shown_text(f)));
		buf_addc(out, '\n');
	}
	failures_clear(&all);
}

static int most_first(const void *a, const void *b)
{
	const struct failure_group *x = *(const struct failure_group *const *)a, *y = *(const struct failure_group *const *)b;

	if (x->count != y->count)
		return x->count > y->count ? -1 : 1;
	return x < y ? -1 : x > y; /* as they came up */
}

void groups_text(const struct groups *g, const char *heading, const char *unit, struct buf *out)
{
	const struct failure_group **order = xnewn(const struct failure_group *, g->n + 1);

	for (size_t i = 0; i < g->n; i++)
		order[i] = &g->v[i];
	qsort(order, g->n, sizeof *order, most_first);
	if (g->n)
		buf_addf(out, "%s:\n", heading);
	for (size_t i = 0; i < g->n; i++) {
		const struct failure_group *v = order[i];
		buf_addf(out, "  %5" PRIu64 "  %s", v->count, verdict_class_name(v->failure.cls));
		if (*v->failure.node)
			buf_addf(out, " \xc2\xb7 %s", v->failure.node);
		buf_adds(out, ": ");
		printable_add(out, v->what, strlen(v->what));
		buf_addf(out, " (%s%s", unit, v->count == 1 ? "" : "s");
		for (uint64_t k = 0; k < MIN(v->count, (uint64_t)ARRAY_LEN(v->seed)); k++)
			buf_addf(out, "%s %" PRIu64, k ? "," : "", v->seed[k]);
		buf_addf(out, "%s)\n", v->count > ARRAY_LEN(v->seed) ? " …" : "");
	}
	free(order);
}

void groups_text_example(const struct groups *g, const char *unit, struct buf *out)
{
	if (!g->n || !strcmp(g->v->failure.text, g->v->what) || !strcmp(json_text_at(g->v->failure.symptom, "heading"), g->v->what))
		return;
	buf_addf(out, "  in %s %" PRIu64 ": ", unit, g->v->seed[0]);
	printable_add(out, g->v->failure.text, strlen(g->v->failure.text));
	buf_addc(out, '\n');
}

void groups_remove(struct groups *g, size_t index)
{
	ENSURE(index < g->n);
	failure_clear(&g->v[index].failure);
	free(g->v[index].what);
	memmove(&g->v[index], &g->v[index + 1], (--g->n - index) * sizeof *g->v);
}

void groups_clear(struct groups *g)
{
	for (size_t i = 0; i < g->n; i++) {
		failure_clear(&g->v[i].failure);
		free(g->v[i].what);
	}
	free(g->v);
	*g = (struct groups){0};
}
