#include "report/report_page.h"

#include "base/mem.h"
#include "base/text.h"
#include "report/markup.h"
#include "run/result.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	STORIES_OF_A_GROUP = 3, /* failures that are told at length */
	CELLS_MAX = 20000,
};

/* The text of report_page.html and report_page.css; see report_page.embed.S. */
extern const char report_page_html[], report_page_css[];

int page_open(struct page *p, const char *path, struct err *e)
{
	*p = (struct page){0};
	if (!path)
		return 0;
	p->elsewhere = strchr(path, '/') != NULL;
	p->file = fopen(path, "we");
	return p->file ? 0 : err_set(e, errno, "cannot write '%s'", path);
}

/* "pass", "fail", or "" for what is neither. */
static const char *colour(const struct run_result *res)
{
	enum exit_status s = verdict_status(res->cls);

	return res->inconclusive ? "" : s == STATUS_PASS ? "pass" : s == STATUS_FAIL || s == STATUS_UNREPEATABLE ? "fail" : "";
}

static void add_cell(struct page *p, const struct seed_outcome *o, bool told)
{
	struct buf b = {0};

	buf_addf(&b, "<a class=\"%s\"", colour(&o->res));
	if (told)
		buf_addf(&b, " href=\"#seed-%" PRIu64 "\"", o->seed);
	buf_addf(&b, " title=\"seed %" PRIu64 ": %s%s", o->seed, verdict_name(o->res.cls), *o->res.message ? ", " : "");
	markup_adds(&b, o->res.message);
	buf_adds(&b, "\"></a>\n");
	if (p->ncells == p->cells_cap) {
		p->cells_cap = p->cells_cap * 2 + 64;
		p->cells = xrealloc(p->cells, p->cells_cap * sizeof *p->cells);
	}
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

static void add_link(struct page *p, const char *dir, const char *name, const char *words)
{
	char *cwd = p->elsewhere && dir[0] != '/' ? getcwd(NULL, 0) : NULL;

	buf_adds(&p->stories, "<a href=\"");
	if (cwd) {
		markup_adds(&p->stories, cwd);
		buf_addc(&p->stories, '/');
	}
	markup_adds(&p->stories, dir);
	buf_addf(&p->stories, "/%s\">%s</a> ", name, words);
	free(cwd);
}

static void add_text(struct buf *out, const struct buf *text)
{
	if (!text->len)
		return;
	buf_adds(out, "<pre>");
	markup_add(out, text->data, text->len);
	buf_adds(out, "</pre>\n");
}

static void add_story(struct page *p, const struct seed_outcome *o, const char *dir, const char *command)
{
	const struct run_result *res = &o->res;
	struct buf *b = &p->stories;

	buf_addf(b, "<details id=\"seed-%" PRIu64 "\"%s><summary><b>seed %" PRIu64 "</b> ", o->seed, b->len ? "" : " open", o->seed);
	markup_adds(b, *verdict_class_name(res->cls) ? verdict_class_name(res->cls) : verdict_name(res->cls));
	buf_adds(b, ": ");
	markup_adds(b, res->inconclusive && !*res->message ? "the history check exceeded its budget" : res->message);
	buf_addf(b, "</summary>\n<p class=\"dim\">%" PRId64 ".%06" PRId64 " s virtual, %" PRId64 " ms wall-clock, "
		 "determinism hash %016" PRIx64 " over %" PRIu64 " host calls</p>\n", res->virtual_ns / 1000000000,
		 res->virtual_ns / 1000 % 1000000, res->real_ms, res->hash, res->calls);
	add_text(b, &res->details);
	add_text(b, &res->tail);
	buf_adds(b, "<p>reproduce: <code>");
	markup_adds(b, command);
	buf_adds(b, "</code></p>\n");
	if (dir) {
		buf_adds(b, "<p>");
		add_link(p, dir, "", "run directory");
		add_link(p, dir, "trace.jsonl", "trace");
		if (res->timeline.len)
			add_link(p, dir, "timeline.html", "timeline of the history");
		buf_adds(b, "</p>\n");
	}
	buf_adds(b, "</details>\n");
}

void page_seed(struct page *p, const struct seed_outcome *o, const char *dir, const char *command, uint64_t alike)
{
	bool told = (verdict_status(o->res.cls) != STATUS_PASS || o->res.inconclusive || o->res.matched_output) &&
		alike <= STORIES_OF_A_GROUP;

	if (!p->file)
		return;
	if (o->index < CELLS_MAX)
		add_cell(p, o, told);
	if (told)
		add_story(p, o, dir, command);
}

static void add_groups(struct buf *b, const struct groups *g)
{
	if (!g->n)
		return;
	buf_adds(b, "<h2>Failures</h2>\n<table><tr><th class=\"n\">seeds<th>class<th>node<th>what<th>first seeds</tr>\n");
	for (size_t i = 0; i < g->n; i++) {
		const struct failure_group *v = &g->v[i];
		buf_addf(b, "<tr><td class=\"n\">%" PRIu64 "<td>%s<td>", v->count, verdict_class_name(v->cls));
		markup_adds(b, v->node);
		buf_adds(b, "<td>");
		markup_adds(b, v->what);
		buf_adds(b, "<td>");
		for (uint64_t k = 0; k < MIN(v->count, (uint64_t)ARRAY_LEN(v->seed)); k++) {
			if (k < STORIES_OF_A_GROUP)
				buf_addf(b, "<a href=\"#seed-%" PRIu64 "\">%" PRIu64 "</a> ", v->seed[k], v->seed[k]);
			else
				buf_addf(b, "%" PRIu64 " ", v->seed[k]);
		}
		buf_adds(b, "</tr>\n");
	}
	buf_adds(b, "</table>\n");
}

static void add_properties(struct buf *b, const struct coverage *c)
{
	if (!c->n)
		return;
	buf_adds(b, "<h2>Properties</h2>\n<table><tr><th>property<th class=\"n\">seeds reached<th class=\"n\">seeds true<th "
		 "class=\"n\">margin"
		    "<th>message<th>where</tr>\n");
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
	buf_adds(b, "</table>\n");
}

static void add_faults(struct buf *b, const struct fault_tally *t)
{
	bool any = false;

	for (unsigned i = 0; i < fault_nkinds(); i++) {
		if (!t->kind[i].applied)
			continue;
		if (!any)
			buf_adds(b, "<h2>Faults</h2>\n<table><tr><th>fault<th class=\"n\">seeds<th class=\"n\">applied<th "
				 "class=\"n\">with effect</tr>\n");
		any = true;
		buf_addf(b, "<tr><td>%s<td class=\"n\">%" PRIu64 "<td class=\"n\">%" PRIu64 "<td "
			 "class=\"n\">%" PRIu64 "</tr>\n", fault_kinds[i].name,
			 t->kind[i].seeds, t->kind[i].applied, t->kind[i].effective);
	}
	if (any)
		buf_adds(b, "</table>\n");
}

static void add_title(struct buf *b, const struct page_totals *t)
{
	const struct sweep_stats *st = t->stats;
	bool good = st->status == STATUS_PASS;

	buf_adds(b, "<h1>");
	markup_adds(b, t->program);
	buf_addf(b, " <span class=\"%s\">%s</span></h1>\n", good ? "good" : "bad", good ? "passed" : st->failed ||
		 st->status == STATUS_FAIL ? "failed" : "unknown");
	buf_addf(b, "<p class=\"dim\">%" PRIu64 " seed%s: %" PRIu64 " passed, %" PRIu64 " failed", st->done, st->done == 1 ? "" : "s",
		 st->done - st->failed - st->invalid - st->inconclusive, st->failed);
	if (st->invalid)
		buf_addf(b, ", %" PRIu64 " invalid", st->invalid);
	if (st->inconclusive)
		buf_addf(b, ", %" PRIu64 " inconclusive", st->inconclusive);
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
	add_title(&b, t);
	add_cells(p, &b);
	if (t->stats->done > CELLS_MAX)
		buf_addf(&b, "<p class=\"dim\">the first %d seeds</p>\n", CELLS_MAX);
	add_groups(&b, t->groups);
	add_properties(&b, t->coverage);
	add_faults(&b, t->faults);
	if (p->stories.len) {
		buf_adds(&b, "<h2>Seeds</h2>\n");
		buf_add(&b, p->stories.data, p->stories.len);
	}
	buf_adds(&b, "<h2>Report</h2>\n<pre>");
	markup_adds(&b, t->summary);
	buf_adds(&b, "</pre>");
	buf_adds(&b, rest);
	fwrite(b.data, 1, b.len, p->file);
	ok = !ferror(p->file);
	ok = !fclose(p->file) && ok;
	buf_clear(&b);
	buf_clear(&p->stories);
	*p = (struct page){0};
	return ok;
}
