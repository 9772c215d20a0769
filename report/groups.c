#include "report/groups.h"

#include "base/line_template.h"
#include "base/mem.h"
#include "base/printable.h"
#include "run/result.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* The message without the node that it is about, as in "n1: " or, in its second life, "n1#2: ". */
static const char *past_node(const struct run_result *r)
{
	size_t n = strlen(r->node);
	const char *s = r->message + n;

	if (!n || strncmp(r->message, r->node, n))
		return r->message;
	if (*s == '#')
		s += 1 + strspn(s + 1, "0123456789");
	return strncmp(s, ": ", 2) ? r->message : s + 2;
}

/* What a result does not say itself: its message, in which N stands for numbers, as they change from seed to seed. */
static char *common_part(const struct run_result *r)
{
	struct buf b = {0};

	if (*r->group)
		return xstrdup(r->group);
	for (const char *s = past_node(r); *s && *s != '\n';) {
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

/* Appends each word of the line's template once, so that lists of different lengths are alike. */
static void add_distinct_words(struct buf *out, const char *line)
{
	char shape[256], *rest = NULL;
	struct buf seen = {0};

	line_template(shape, sizeof shape, line);
	buf_adds(&seen, " ");
	for (char *word = strtok_r(shape, " ,;[]", &rest); word; word = strtok_r(NULL, " ,;[]", &rest)) {
		char *padded = xasprintf(" %s ", word);

		if (!strstr(seen.data, padded))
			buf_adds(&seen, padded + 1);
		free(padded);
	}
	buf_addf(out, "%.*s", (int)seen.len - 1, seen.data);
	buf_clear(&seen);
}

/* Scripts report many causes with one exit status, so their last line tells failures apart. */
static char *cause_of(const struct run_result *r)
{
	char *common = common_part(r);
	struct buf b = {0};

	if (!*r->last_line)
		return common;
	buf_addf(&b, "%s:", common);
	add_distinct_words(&b, r->last_line);
	free(common);
	return b.data;
}

static bool is_of(const struct failure_group *g, const struct run_result *r, const char *what)
{
	return g->cls == r->cls && !strcmp(g->node, r->node) && !strcmp(g->what, what);
}

bool groups_belongs(const struct failure_group *g, const struct run_result *r)
{
	char *what = cause_of(r);
	bool is = is_of(g, r, what);

	free(what);
	return is;
}

uint64_t groups_add(struct groups *g, uint64_t seed, const struct run_result *r)
{
	char *what = cause_of(r);
	struct failure_group *v = NULL;

	for (size_t i = 0; i < g->n && !v; i++)
		if (is_of(&g->v[i], r, what))
			v = &g->v[i];
	if (!v) {
		g->v = xrealloc(g->v, (g->n + 1) * sizeof *g->v);
		v = &g->v[g->n++];
		*v = (struct failure_group){.cls = r->cls, .node = xstrdup(r->node), .what = xstrdup(what)};
		v->example = xasprintf("%s%s%s", r->message, *r->last_line ? ": " : "", r->last_line);
	}
	free(what);
	if (v->count < ARRAY_LEN(v->seed))
		v->seed[v->count] = seed;
	return ++v->count;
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

void groups_clear(struct groups *g)
{
	for (size_t i = 0; i < g->n; i++) {
		free(g->v[i].node);
		free(g->v[i].what);
		free(g->v[i].example);
	}
	free(g->v);
	*g = (struct groups){0};
}
