#include "engine/report/groups.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/printable.h"
#include "run/result/symptom/symptom.h"
#include "run/result.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* What a result does not say itself: its message, in which N stands for numbers, as they change from seed to seed. */
static char *common_part(const struct run_result *r)
{
	struct buf b = {0};

	if (*r->group)
		return xstrdup(r->group);
	for (const char *s = result_message_past_node(r); *s && *s != '\n';) {
		bool hex = s[0] == '0' && s[1] == 'x';
		if (!isdigit((unsigned char)*s)) {
			buf_addc(&b, *s++);
			continue;
		}
		buf_addc(&b, 'N');
		s += hex ? 2 : 0;
		while (hex ? isxdigit((unsigned char)*s) : isdigit((unsigned char)*s))
			s++;
	}
	buf_addc(&b, 0);
	return b.data;
}

/* Scripts report many causes with one exit status, so their last line tells failures apart. */
static char *cause_of(const struct run_result *r)
{
	char *common = common_part(r);
	struct buf b = {0};

	if (!*r->last_line)
		return common;
	buf_addf(&b, "%s:", common);
	symptom_add_template(&b, r->last_line);
	free(common);
	return b.data;
}

/* Only a failure has symptoms. A search may have changed the class of a result since the run. */
static json_t *symptoms_of(const struct run_result *r)
{
	return verdict_status(r->cls) == STATUS_FAIL ? symptoms_parse(&r->symptoms) : json_array();
}

static bool same_member(const json_t *a, const json_t *b, const char *name)
{
	return !strcmp(symptom_member(a, name), symptom_member(b, name));
}

/* The rule for results without symptoms: those that are no failures, and those that f92f6d7 or 0.1.0 stored. */
static bool same_verdict(const struct failure_group *g, const struct run_result *r)
{
	char *cause = cause_of(r);
	const bool same = g->cls == r->cls && !strcmp(g->verdict_node, r->node) && !strcmp(g->verdict, cause);

	free(cause);
	return same;
}

/* `symptom` is one of the result's, or NULL if it has none. A symptom from a stored run has only a key. */
static bool is_of(const struct failure_group *g, const struct run_result *r, const json_t *symptom)
{
	if (!g->symptom || !symptom)
		return same_verdict(g, r);
	if (!json_object_get(g->symptom, "source"))
		return symptom_has_stored_key(symptom, groups_key(g));
	return same_member(g->symptom, symptom, "key") &&
	       (!json_object_get(g->symptom, "location") || same_member(g->symptom, symptom, "location"));
}

bool groups_belongs(const struct failure_group *g, const struct run_result *r)
{
	json_t *symptoms = symptoms_of(r);
	bool belongs = false;

	for (size_t i = 0; !belongs && i < MAX(json_array_size(symptoms), 1); i++)
		belongs = is_of(g, r, json_array_get(symptoms, i));
	json_decref(symptoms);
	return belongs;
}

const char *groups_key(const struct failure_group *g)
{
	return symptom_member(g->symptom, "key");
}

/* Whether a symptom of the result says more than its message and its last line do. */
static bool adds_to_verdict(const struct run_result *r, const json_t *symptom)
{
	const char *source = symptom_member(symptom, "source");

	if (!strcmp(source, "last_line"))
		return !*r->last_line && r->cls != CLASS_OUTPUT;
	return *source && strcmp(source, "property") != 0 && strcmp(source, "verdict") != 0;
}

static struct failure_group new_group(const struct run_result *r, json_t *symptom)
{
	const char *text = symptom_member(symptom, "text");
	struct failure_group g = {.cls = r->cls, .symptom = json_incref(symptom)};

	g.verdict = cause_of(r);
	g.verdict_node = xstrdup(r->node);
	g.node = xstrdup(symptom ? symptom_member(symptom, "node") : r->node);
	if (!adds_to_verdict(r, symptom)) {
		g.what = xstrdup(r->cls == CLASS_OUTPUT && symptom ? text : g.verdict);
		g.example = xasprintf("%s%s%s", r->message, *r->last_line ? ": " : "", r->last_line);
	} else {
		g.what = xstrdup(text);
		g.example = r->cls == CLASS_LINEARIZABILITY ? xasprintf("%s: %s", text, r->message) : xstrdup(text);
	}
	return g;
}

static struct failure_group *group_for(struct groups *g, const struct run_result *r, json_t *symptom)
{
	for (size_t i = 0; i < g->n; i++)
		if (is_of(&g->v[i], r, symptom))
			return &g->v[i];
	ARRAY_APPEND(g->v, g->n, new_group(r, symptom));
	return &g->v[g->n - 1];
}

bool groups_cover(const struct groups *g, const struct run_result *r)
{
	json_t *symptoms = symptoms_of(r);
	bool covered = true;

	for (size_t i = 0; covered && i < MAX(json_array_size(symptoms), 1); i++) {
		covered = false;
		for (size_t k = 0; k < g->n; k++)
			covered |= is_of(&g->v[k], r, json_array_get(symptoms, i));
	}
	json_decref(symptoms);
	return covered;
}

uint64_t groups_add(struct groups *g, uint64_t seed, const struct run_result *r)
{
	json_t *symptoms = symptoms_of(r);
	uint64_t fewest = UINT64_MAX;

	g->runs++;
	for (size_t i = 0; i < MAX(json_array_size(symptoms), 1); i++) {
		struct failure_group *v = group_for(g, r, json_array_get(symptoms, i));

		if (v->last_run == g->runs) /* two symptoms may match one group without a symptom */
			continue;
		v->last_run = g->runs;
		if (v->count < ARRAY_LEN(v->seed))
			v->seed[v->count] = seed;
		v->count++;
		fewest = MIN(fewest, v->count);
	}
	json_decref(symptoms);
	return fewest;
}

bool groups_says_more(const struct run_result *r)
{
	json_t *symptoms = symptoms_of(r);
	const bool more = adds_to_verdict(r, json_array_get(symptoms, 0));

	json_decref(symptoms);
	return more;
}

static void print_symptom(const json_t *symptom, const struct run_result *r, const char *indent, FILE *out)
{
	if (!adds_to_verdict(r, symptom) || strstr(r->message, symptom_member(symptom, "text")))
		return;
	fprintf(out, "%ssymptom: ", indent);
	printable_put(out, symptom_member(symptom, "text"));
	fputc('\n', out);
}

void groups_print_symptoms(const struct run_result *r, const struct failure_group *only, const char *indent, FILE *out)
{
	json_t *symptoms = symptoms_of(r);

	for (size_t i = 0; i < json_array_size(symptoms); i++)
		if (!only || is_of(only, r, json_array_get(symptoms, i)))
			print_symptom(json_array_get(symptoms, i), r, indent, out);
	json_decref(symptoms);
}

static int most_first(const void *a, const void *b)
{
	const struct failure_group *x = *(const struct failure_group *const *)a, *y = *(const struct failure_group *const *)b;

	if (x->count != y->count)
		return x->count > y->count ? -1 : 1;
	return x < y ? -1 : x > y; /* as they came up */
}

void groups_print(const struct groups *g, FILE *out)
{
	groups_print_as(g, "failures", "seed", out);
}

void groups_print_as(const struct groups *g, const char *heading, const char *unit, FILE *out)
{
	const struct failure_group **order = xnewn(const struct failure_group *, g->n + 1);

	for (size_t i = 0; i < g->n; i++)
		order[i] = &g->v[i];
	qsort(order, g->n, sizeof *order, most_first);
	if (g->n)
		fprintf(out, "%s:\n", heading);
	for (size_t i = 0; i < g->n; i++) {
		const struct failure_group *v = order[i];
		fprintf(out, "  %5" PRIu64 "  %s", v->count, verdict_class_name(v->cls));
		if (*v->node)
			fprintf(out, " \xc2\xb7 %s", v->node);
		fputs(": ", out);
		printable_put(out, v->what);
		fprintf(out, " (%s%s", unit, v->count == 1 ? "" : "s");
		for (uint64_t k = 0; k < MIN(v->count, (uint64_t)ARRAY_LEN(v->seed)); k++)
			fprintf(out, "%s %" PRIu64, k ? "," : "", v->seed[k]);
		fprintf(out, "%s)\n", v->count > ARRAY_LEN(v->seed) ? " …" : "");
	}
	free(order);
}

void groups_print_example(const struct groups *g, const char *unit, FILE *out)
{
	if (!g->n || !strcmp(g->v->example, g->v->what))
		return;
	fprintf(out, "  in %s %" PRIu64 ": ", unit, g->v->seed[0]);
	printable_put(out, g->v->example);
	fputc('\n', out);
}

void groups_clear(struct groups *g)
{
	for (size_t i = 0; i < g->n; i++) {
		free(g->v[i].node);
		free(g->v[i].what);
		free(g->v[i].example);
		free(g->v[i].verdict);
		free(g->v[i].verdict_node);
		json_decref(g->v[i].symptom);
	}
	free(g->v);
	*g = (struct groups){0};
}
