#include "engine/report/report_page.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/text.h"
#include "engine/report/markup.h"
#include "engine/report/page/run_page.h"
#include "engine/report/report_cause.h"
#include "run/result.h"
#include "engine/trial/worker.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	STORIES_OF_A_GROUP = 3, /* failures that are told at length */
	OTHER_STORIES = 10,
	CELLS_MAX = 20000,
};

/* The text of report_page.html and report_page.css; see report_page.embed.S. */
extern const char report_page_html[], report_page_css[];

int page_open(struct page *p, const char *path, struct err *e)
{
	*p = (struct page){0};
	if (!path)
		return 0;
	p->start_ms = sweep_now_ms();
	p->elsewhere = strchr(path, '/') != NULL;
	p->file = fopen(path, "we");
	return p->file ? 0 : err_set(e, errno, "cannot write '%s'", path);
}

/* "pass", "fail", or "" for what is neither. */
static const char *colour(const struct run_result *res)
{
	const enum outcome outcome = outcome_of(res);

	return outcome == OUTCOME_PASSED ? "pass" : outcome == OUTCOME_FAILED ? "fail" : "";
}

static const char *unit(const struct page *p)
{
	return p->hunt ? "run" : "seed";
}

static uint64_t number_of(const struct trial *o)
{
	return o->run ? o->run : o->cfg.seed;
}

static void add_cell(struct page *p, const struct trial *o, bool told)
{
	struct buf b = {0};

	buf_addf(&b, "<a class=\"%s\"", colour(&o->res));
	if (told)
		buf_addf(&b, " href=\"#%s-%" PRIu64 "\"", unit(p), number_of(o));
	buf_addf(&b, " title=\"%s %" PRIu64 ": %s%s", unit(p), number_of(o), verdict_name(o->res.cls), *o->res.message ? ", " : "");
	markup_adds(&b, o->res.message);
	buf_adds(&b, "\"></a>\n");
	ARRAY_RESERVE(p->cells, p->cells_cap, p->ncells + 1);
	p->cells[p->ncells++] = (struct page_cell){o->index, b.data};
}

static int by_index(const void *a, const void *b)
{
	const struct page_cell *x = a, *y = b;

	return x->index < y->index ? -1 : x->index > y->index;
}

static void add_cells(struct page *p, struct buf *b)
{
	if (p->ncells)
		qsort(p->cells, p->ncells, sizeof *p->cells, by_index);
	buf_adds(b, "<div class=\"cells\">\n");
	for (size_t i = 0; i < p->ncells; i++) {
		buf_adds(b, p->cells[i].text);
		free(p->cells[i].text);
	}
	buf_adds(b, "</div>\n");
	free(p->cells);
}

static void add_url_path(struct buf *b, const char *path)
{
	for (const unsigned char *s = (const unsigned char *)path; *s; s++)
		buf_addf(b, isalnum(*s) || strchr("/._-", *s) ? "%c" : "%%%02X", *s);
	buf_addc(b, '/');
}

static void add_link(const struct page *p, struct buf *b, const char *dir, const char *name, const char *words)
{
	char *cwd = p->elsewhere && dir[0] != '/' ? getcwd(NULL, 0) : NULL;

	buf_adds(b, "<a href=\"");
	if (cwd)
		add_url_path(b, cwd);
	add_url_path(b, dir);
	buf_addf(b, "%s\">%s</a> ", name, words);
	free(cwd);
}

static void add_field(struct buf *b, const char *name, const char *tag, const char *text)
{
	if (!text || !*text)
		return;
	buf_addf(b, "<dt>%s<dd><%s>", name, tag);
	markup_adds(b, text);
	buf_addf(b, "</%s>\n", tag);
}

/* What a reader needs first about a run: its faults, how to repeat it, and its page. */
static void add_lead(const struct page *p, struct buf *b, const struct trial *o, const char *dir, const char *command)
{
	struct buf faults = {0};

	cause_add_faults(&faults, &o->res);
	buf_adds(b, "<dl>\n");
	add_field(b, "also", "span", cause_history(&o->res));
	add_field(b, p->hunt ? "found with" : "faults", "span", faults.data);
	add_field(b, "reproduce", "code", command);
	if (dir) {
		buf_adds(b, "<dt>open<dd class=\"links\">");
		add_link(p, b, dir, RUN_PAGE_NAME, "page of the run");
		if (o->res.timeline.len)
			add_link(p, b, dir, "timeline.html", "timeline of the history");
		add_link(p, b, dir, "", "run directory");
	}
	buf_adds(b, "</dl>\n");
	buf_clear(&faults);
}

static void add_text(struct buf *out, const struct buf *text)
{
	if (!text->len)
		return;
	buf_adds(out, "<pre>");
	markup_add(out, text->data, text->len);
	buf_adds(out, "</pre>\n");
}

static void add_story(const struct page *p, struct buf *b, const struct trial *o, const struct buf *lead)
{
	const struct run_result *res = &o->res;

	buf_addf(b, "<details id=\"%s-%" PRIu64 "\"><summary><b>%s %" PRIu64 "</b> ", unit(p), number_of(o), unit(p), number_of(o));
	markup_adds(b, *verdict_class_name(res->cls) ? verdict_class_name(res->cls) : verdict_name(res->cls));
	buf_adds(b, ": ");
	markup_adds(b, res->inconclusive && !*res->message ? "the history check exceeded its budget"
		       : *res->message ? res->message : res->no_evidence);
	buf_addf(b, "</summary>\n<p class=\"dim\">%" PRId64 ".%06" PRId64 " s virtual, %" PRId64 " ms wall-clock, "
		 "determinism hash %016" PRIx64 " over %" PRIu64 " host calls</p>\n", res->virtual_ns / 1000000000,
		 res->virtual_ns / 1000 % 1000000, res->real_ms, res->hash, res->calls);
	if (lead)
		buf_add(b, lead->data, lead->len);
	add_text(b, &res->details);
	add_text(b, &res->tail);
	buf_adds(b, "</details>\n");
}

/* Returns whether the run got a story. */
static bool add_failure(struct page *p, const struct groups *g, size_t i, const struct trial *o, const struct buf *lead)
{
	bool first = g->v[i].count == 1;

	if (g->n > p->ngroups) {
		p->groups = xrealloc(p->groups, g->n * sizeof *p->groups);
		memset(p->groups + p->ngroups, 0, (g->n - p->ngroups) * sizeof *p->groups);
		p->ngroups = g->n;
	}
	if (g->v[i].count > STORIES_OF_A_GROUP)
		return false;
	if (first)
		buf_add(&p->groups[i].lead, lead->data, lead->len);
	add_story(p, &p->groups[i].stories, o, first ? NULL : lead);
	return true;
}

static bool tell(struct page *p, const struct groups *groups, const struct trial *o, const struct buf *lead)
{
	for (size_t i = 0; i < groups->n; i++)
		if (failure_shown_by(&groups->v[i].failure, &o->res))
			return add_failure(p, groups, i, o, lead);
	if (p->nothers == OTHER_STORIES && !o->res.matched_output)
		return false;
	p->nothers += !o->res.matched_output;
	add_story(p, &p->others, o, lead);
	return true;
}

void page_seed(struct page *p, const struct groups *groups, const struct trial *o, const char *dir, const char *command)
{
	bool told = false;
	struct buf lead = {0};

	if (!p->file)
		return;
	p->hunt = o->run;
	progress_add(&p->progress, sweep_now_ms() - p->start_ms, outcome_is_bad(&o->res), o->behaviours);
	if (outcome_of(&o->res) != OUTCOME_PASSED || o->res.matched_output) {
		/* A hunt's command replays the first run of the group, and only that run has a directory. */
		add_lead(p, &lead, o, dir, p->hunt && !dir && !o->name ? NULL : command);
		told = tell(p, groups, o, &lead);
		buf_clear(&lead);
	}
	if (o->index < CELLS_MAX)
		add_cell(p, o, told);
}

void page_find(struct page *p, const struct find_text *find)
{
	struct buf *b = &p->finds, text = {0};

	if (!p->file)
		return;
	buf_addf(b, "<article class=\"panel\">\n<h3><span class=\"count\">%" PRIu64 " run%s</span> ", find->count,
		 find->count == 1 ? "" : "s");
	find_text_heading(find, &text);
	markup_add(b, text.data, text.len);
	buf_adds(b, "</h3>\n");
	buf_reset(&text);
	find_text_body(find, &text);
	add_text(b, &text);
	buf_clear(&text);
	buf_adds(b, "<dl>\n");
	if (find->dir && !access(find->dir, F_OK)) {
		add_field(b, "reproduce", "code", find->command);
		buf_adds(b, "<dt>open<dd class=\"links\">");
		add_link(p, b, find->dir, RUN_PAGE_NAME, "page of the run");
		add_link(p, b, find->dir, "", "run directory");
	}
	buf_adds(b, "</dl>\n</article>\n");
}

static void add_group(const struct page *p, struct buf *b, const struct failure_group *g, const struct page_group *text)
{
	buf_addf(b, "<article class=\"panel\">\n<h3><span class=\"count\">%" PRIu64 " %s%s</span> %s%s", g->count, unit(p),
		 g->count == 1 ? "" : "s", verdict_class_name(g->failure.cls), *g->failure.node ? " · " : "");
	markup_adds(b, g->failure.node);
	buf_adds(b, "</h3>\n<p class=\"message\">");
	markup_adds(b, g->failure.text);
	buf_adds(b, "</p>\n");
	buf_add(b, text->lead.data, text->lead.len);
	buf_add(b, text->stories.data, text->stories.len);
	if (g->count > STORIES_OF_A_GROUP) {
		buf_addf(b, "<p class=\"dim\">also %s", unit(p));
		for (uint64_t k = STORIES_OF_A_GROUP; k < MIN(g->count, (uint64_t)ARRAY_LEN(g->seed)); k++)
			buf_addf(b, "%s %" PRIu64, k > STORIES_OF_A_GROUP ? "," : "", g->seed[k]);
		if (g->count > ARRAY_LEN(g->seed))
			buf_addf(b, " and %" PRIu64 " more", g->count - ARRAY_LEN(g->seed));
		buf_adds(b, "</p>\n");
	}
	buf_adds(b, "</article>\n");
}

static int most_first(const void *a, const void *b, void *groups)
{
	const struct failure_group *v = groups;
	size_t x = *(const size_t *)a, y = *(const size_t *)b;

	if (v[x].count != v[y].count)
		return v[x].count > v[y].count ? -1 : 1;
	return x < y ? -1 : x > y;
}

static void add_groups(struct page *p, struct buf *b, const struct groups *g)
{
	size_t *order = xnewn(size_t, p->ngroups + 1);

	for (size_t i = 0; i < p->ngroups; i++)
		order[i] = i;
	if (!p->hunt) /* a hunt numbers its failures in the order in which it found them */
		qsort_r(order, p->ngroups, sizeof *order, most_first, g->v);
	if (p->ngroups)
		buf_adds(b, p->finds.len ? "<h2>Failing runs by symptom</h2>\n" : "<h2>Failures</h2>\n");
	for (size_t i = 0; i < p->ngroups; i++) {
		struct page_group *text = &p->groups[order[i]];

		add_group(p, b, &g->v[order[i]], text);
		buf_clear(&text->lead);
		buf_clear(&text->stories);
	}
	free(order);
	free(p->groups);
}

static void add_properties(const struct page *p, struct buf *b, const struct coverage *c)
{
	if (!c->n)
		return;
	buf_addf(b, "<h2>Properties</h2>\n<div class=\"panel\"><table><tr><th>property<th class=\"n\">%ss reached"
		 "<th class=\"n\">%ss true<th class=\"n\">margin<th>message<th>where</tr>\n", unit(p), unit(p));
	for (size_t i = 0; i < c->n; i++) {
		const struct covered *v = &c->v[i];
		const char *missing = coverage_missing_how(v);
		buf_addf(b, "<tr><td>%s<td class=\"n\">%" PRIu64 "<td class=\"n\">%" PRIu64 "<td class=\"n\">",
			 property_kind_name(v->p.kind),
			 v->seeds_reached, v->seeds_true);
		if (v->p.has_margin)
			property_print_margin(&v->p, b);
		buf_adds(b, "<td>");
		markup_adds(b, v->p.message);
		if (missing)
			buf_addf(b, " <b class=\"bad\">%s</b>", missing);
		buf_adds(b, "<td class=\"dim\">");
		markup_adds(b, v->p.location ? short_location(v->p.location) : "");
		buf_adds(b, "</tr>\n");
	}
	buf_adds(b, "</table></div>\n");
}

static void add_faults(const struct page *p, struct buf *b, const struct fault_tally *t)
{
	bool any = false;

	for (unsigned i = 0; i < fault_nkinds(); i++) {
		if (!t->kind[i].applied)
			continue;
		if (!any)
			buf_addf(b, "<h2>Fault counts</h2>\n<div class=\"panel narrow\"><table><tr><th>fault<th class=\"n\">%ss"
				 "<th class=\"n\">applied<th class=\"n\">with effect</tr>\n", unit(p));
		any = true;
		buf_addf(b, "<tr><td>%s<td class=\"n\">%" PRIu64 "<td class=\"n\">%" PRIu64 "<td "
			 "class=\"n\">%" PRIu64 "</tr>\n", fault_kinds[i].name,
			 t->kind[i].seeds, t->kind[i].applied, t->kind[i].effective);
	}
	if (any)
		buf_adds(b, "</table></div>\n");
}

static void add_title(const struct page *p, struct buf *b, const struct page_totals *t)
{
	const struct tally *st = t->tally;
	bool good = tally_status(st) == STATUS_PASS;

	buf_adds(b, "<h1>");
	markup_adds(b, t->program);
	buf_addf(b, " <span class=\"%s\">%s</span></h1>\n", good ? "good" : "bad", good ? "passed" : tally_bad(st) ||
		 tally_status(st) == STATUS_FAIL ? "failed" : "unknown");
	buf_addf(b, "<p class=\"dim\">%" PRIu64 " %s%s: %" PRIu64 " passed, %" PRIu64 " failed", st->done, unit(p),
		 st->done == 1 ? "" : "s", st->count[OUTCOME_PASSED], tally_bad(st));
	if (st->invalid)
		buf_addf(b, ", %" PRIu64 " invalid", st->invalid);
	if (st->count[OUTCOME_UNDECIDED] > st->invalid)
		buf_addf(b, ", %" PRIu64 " inconclusive", st->count[OUTCOME_UNDECIDED] - st->invalid);
	buf_addf(b, " in %" PRId64 ".%" PRId64 " s</p>\n", st->elapsed_ms / 1000, st->elapsed_ms % 1000 / 100);
}

bool page_close(struct page *p, const struct page_totals *t)
{
	const char *rest = report_page_html;
	struct buf b = {0};
	bool ok;

	if (!p->file)
		return true;
	template_copy_to(&b, &rest, "{{program}}");
	markup_adds(&b, t->program);
	template_copy_to(&b, &rest, "{{style}}");
	buf_adds(&b, report_page_css);
	template_copy_to(&b, &rest, "{{body}}");
	add_title(p, &b, t);
	add_text(&b, t->incomplete);
	if (p->finds.len)
		buf_addf(&b, "<h2>Failures</h2>\n%s", p->finds.data);
	add_groups(p, &b, t->groups);
	if (p->others.len)
		buf_addf(&b, "<h2>Other %ss</h2>\n<article class=\"panel\">\n%s</article>\n", unit(p), p->others.data);
	add_properties(p, &b, t->coverage);
	buf_adds(&b, "<h2>Progress</h2>\n");
	progress_html(&p->progress, p->hunt ? "runs" : "seeds", &b);
	add_cells(p, &b);
	if (t->tally->done > CELLS_MAX)
		buf_addf(&b, "<p class=\"dim\">the first %d %ss</p>\n", CELLS_MAX, unit(p));
	buf_adds(&b, "<h2>Report</h2>\n<pre class=\"panel\">");
	markup_adds(&b, t->summary);
	buf_adds(&b, "</pre>\n");
	add_faults(p, &b, t->faults);
	buf_adds(&b, rest);
	fwrite(b.data, 1, b.len, p->file);
	ok = !ferror(p->file);
	ok = !fclose(p->file) && ok;
	buf_clear(&b);
	buf_clear(&p->finds);
	buf_clear(&p->others);
	*p = (struct page){0};
	return ok;
}
