/* A command's page. It loads nothing, and only a suite's table and the reloading of a draft need scripts. */
#include "report/render/render.h"

#include "base/commit.h"
#include "base/duration.h"
#include "base/printable.h"
#include "base/source_marks.h"
#include "base/text.h"
#include "report/render/locations.h"
#include "report/render/markup.h"
#include "report/render/page_files.h"

#include <inttypes.h>
#include <string.h>
#include <time.h>

enum { FINDS_UNFOLDED = 20 };

static const char *colour(enum case_status status)
{
	return status == CASE_PASSED ? "pass" : status == CASE_FAILED ? "fail" : "";
}

/*
 * Appends `text`, escaped for HTML, between the markup `open` and `close`. Appends nothing if the text is NULL or
 * empty.
 */
static void add_between(struct buf *b, const char *open, const char *text, const char *close)
{
	struct buf lines = {0};

	if (!text || !*text)
		return;
	for (size_t n; *text; text += n + (text[n] == '\n')) {
		n = strcspn(text, "\n");
		printable_add(&lines, text, n);
		buf_adds(&lines, text[n] ? "\n" : "");
	}
	buf_adds(b, open);
	markup_add(b, lines.data, lines.len);
	buf_adds(b, close);
	buf_clear(&lines);
}

/* ---- the first screen ---- */

static void add_facts(const struct document *d, struct buf *b)
{
	const int64_t step_ms = d->elapsed_ms < 1000 ? 1 : d->elapsed_ms < 60000 ? 100 : 1000;
	const int64_t next_ms = d->page.next_draft_ms;
	const time_t now = d->page.written_s;
	char took[32], date[32] = "";
	struct tm tm;

	duration_print(d->elapsed_ms / step_ms * step_ms * 1000000, took, sizeof took);
	if (gmtime_r(&now, &tm))
		strftime(date, sizeof date, next_ms ? "%F %T UTC" : "%F %R UTC", &tm);
	buf_addf(b, "<p class=\"facts dim\">%s wall-clock time · ", took);
	if (d->page.explaining_us) {
		const unsigned percent = document_search_percent(d->page.search_us, d->page.explaining_us);

		buf_addf(b, "%u%% of the cost went to searching and %u%% to explaining · ", percent, 100 - percent);
	}
	buf_addf(b, "%s %s · simrun %s</p>\n", next_ms ? "last written" : "ended", date, build_version());
	if (next_ms)
		buf_addf(b,
			 "<p class=\"panel alert\" id=\"draft\" data-due=\"%" PRId64 "\">"
			 "The hunt had not ended when it wrote this page, so this is not a pass.</p>\n",
			 now + next_ms / 1000);
}

static bool has_table(const struct document *d)
{
	return d->ntests && d->tests->result;
}

static void add_header(const struct document *d, struct buf *b)
{
	const struct console_line *verdict = d->part[PART_VERDICT].v;
	const enum console_colour shade = verdict->form.colour;
	struct buf alerts = {0};

	buf_adds(b, "<header>\n<h1>");
	add_between(b, "", d->page.title, "");
	buf_addf(b, " <span%s>%s</span></h1>\n",
		 shade == CONSOLE_RED     ? " class=\"bad\""
		 : shade == CONSOLE_GREEN ? " class=\"good\""
					  : "",
		 verdict->form.label);
	add_between(b, "<p class=\"totals\"><b>", verdict->text + strspn(verdict->text, " "), "</b>");
	if (d->page.nunnoticed)
		buf_addf(b, " · <a href=\"#unnoticed\">%zu unnoticed exception%s</a>", d->page.nunnoticed,
			 d->page.nunnoticed == 1 ? "" : "s");
	if (d->page.has_excused)
		buf_adds(b, " · <a href=\"#excused\">what was excused</a>");
	if (d->untested.n || d->gaps.n)
		buf_adds(b, " · <a href=\"#coverage\">what was not tested</a>");
	if (has_table(d))
		buf_adds(b, " · <a href=\"#tests\">all tests</a>");
	buf_adds(b, "</p>\n");
	add_between(b, "<p class=\"command\"><code>", d->page.command_line, "</code></p>\n");
	add_facts(d, b);
	if (d->error)
		buf_addf(&alerts, "%s\n", d->error);
	console_plain(&d->part[PART_ALERTS], &alerts);
	add_between(b, "<p class=\"panel alert\">", alerts.data, "</p>\n");
	buf_adds(b, "</header>\n");
	buf_clear(&alerts);
}

/* ---- finds ---- */

static const char *const status_names[FIND_STATUSES] = {"new", "match", "tolerated", "known"};

struct body_writer {
	struct buf *b;
	bool in_block;
};

/*
 * Appends one line of a find as HTML: a sentence as a paragraph, and an indented line as preformatted text. Source
 * lines and commands are skipped, because the page shows them separately.
 */
static void add_body_line(void *ctx, const struct find_line *line, const char *label)
{
	struct body_writer *w = ctx;

	if (line->role == ROLE_SOURCE || line->role >= ROLE_PAGE || !(line->is_deep || *line->text))
		return;
	if (w->in_block && (label || !line->is_deep))
		buf_adds(w->b, "</pre>\n");
	w->in_block &= !label && line->is_deep;
	if (line->is_deep && label)
		buf_addf(w->b, "<p><b>%s</b></p>\n", label);
	buf_adds(w->b, !line->is_deep ? "<p>" : w->in_block ? "\n" : "<pre>");
	if (!line->is_deep && label)
		buf_addf(w->b, "<b>%s</b> ", label);
	page_add_marking_locations(w->b, line->text);
	buf_adds(w->b, line->is_deep ? "" : "</p>\n");
	w->in_block = line->is_deep;
}

static void add_body(struct buf *b, const struct find_lines *body)
{
	struct body_writer w = {b, false};

	find_lines_each(body, add_body_line, &w);
	buf_adds(b, w.in_block ? "</pre>\n" : "");
}

static void add_commands(struct buf *b, const struct find_lines *body)
{
	for (const struct find_line *line = body->v; line < body->v + body->n; line++)
		if (line->role > ROLE_PAGE) {
			buf_addf(b, "<dt>%s<dd>", line_role_name(line->role));
			add_between(b, "<code>", line->text, "</code>\n");
		}
}

static void add_sources(struct buf *b, const struct document_find *find)
{
	for (const struct document_source *source = find->sources; source < find->sources + find->nsources; source++) {
		add_between(b, SOURCES_BEGIN "<pre class=\"source\"><b>", source->path, "</b>");
		for (unsigned i = 0; i < source->lines.n; i++) {
			buf_addf(b, "<span%s><i>%u</i>", source->named >> i & 1 ? " class=\"named\"" : "",
				 source->first + i);
			add_between(b, "", source->lines.v[i], "");
			buf_adds(b, "</span>");
		}
		buf_adds(b, "</pre>" SOURCES_END "\n");
	}
}

static void add_links(struct buf *b, const struct document_folder *folder)
{
	if (!folder->page_url)
		add_between(b, "<dt>directory<dd>", folder->path, folder->exists ? "\n" : " is missing\n");
	add_between(b, "<dt>open<dd class=\"links\"><a href=\"", folder->page_url, "\">page of the run</a>\n");
	add_between(b, "<a href=\"", folder->timeline_url, "\">timeline of the history</a>\n");
}

static void add_circumstances(struct buf *b, const struct document_run *run)
{
	add_between(b, "<dt>also<dd><span>", run->also, "</span>\n");
	add_between(b, "<dt>faults<dd><span>", run->faults, "</span>\n");
}

/*
 * Appends the collapsible HTML description of one run that the page shows as an example. With `is_lead`, its faults,
 * command and links are left out, because its find already shows them.
 */
static void add_sample(const struct document *d, struct buf *b, const struct document_run *run, bool is_lead)
{
	buf_addf(b, "<details id=\"%s-%" PRIu64 "\"><summary><b>%s %" PRIu64 "</b>", document_unit(d), run->number,
		 document_unit(d), run->number);
	add_between(b, " ", run->verdict, "");
	buf_addf(b, "</summary>\n<p class=\"dim\">%s</p>\n", run->facts);
	if (!is_lead) {
		buf_adds(b, "<dl>\n");
		add_circumstances(b, run);
		add_between(b, "<dt>reproduce<dd><code>", run->command, "</code>\n");
		add_links(b, &run->folder);
		buf_adds(b, "</dl>\n");
	}
	add_between(b, "<pre>", run->details, "</pre>\n");
	buf_adds(b, "</details>\n");
}

static void add_find_heading(const struct document *d, struct buf *b, const struct document_find *find, size_t number)
{
	buf_addf(b, "<article class=\"panel find %s\" id=\"find-%td\">\n<p class=\"about\">",
		 status_names[find->status], find - d->finds + 1);
	buf_addf(b, "<span class=\"badge\">%s</span> ", find->label ?: status_names[find->status]);
	if (d->kind == DOCUMENT_HUNT && find->status == FIND_NEW)
		buf_addf(b, "<b>failure %zu of %zu</b> ", number, document_count(d, FIND_NEW));
	if (d->kind == DOCUMENT_SUITE) {
		const struct document_test *test = &d->tests[find->test];

		add_between(b, "<b>", test->name, " ");
		buf_addf(b, "(%s)</b> failed in %" PRIu64 " of %" PRIu64 " run%s", test->result, test->failed_runs,
			 test->runs, test->runs == 1 ? "" : "s");
		add_between(b, "; ", test->reason, "");
	} else if (find->count) {
		buf_addf(b, "in %" PRIu64 " %s%s", find->count, document_unit(d), find->count == 1 ? "" : "s");
	} else {
		buf_adds(b, "not seen");
	}
	buf_adds(b, "</p>\n<h3>");
	page_add_marking_locations(b, find->heading);
	buf_adds(b, "</h3>\n");
}

static void add_find(const struct document *d, struct buf *b, const struct document_find *find, size_t number)
{
	const bool has_lead = find->samples.n && find->samples.v->number == find->run;

	add_find_heading(d, b, find, number);
	add_body(b, &find->body);
	add_body(b, &find->remark);
	add_sources(b, find);
	buf_adds(b, "<dl>\n");
	if (has_lead)
		add_circumstances(b, find->samples.v);
	if (find->location && !strstr(find->heading, find->location))
		add_between(b, "<dt>source<dd><mark>", find->location, "</mark>\n");
	add_between(b, "<dt>pin<dd>", find->pin, "\n");
	add_between(b, "<dt>reproduce<dd><code>", find->command, "</code>\n");
	add_commands(b, &find->body);
	add_links(b, &find->folder);
	buf_adds(b, "</dl>\n");
	for (size_t i = 0; i < find->samples.n; i++)
		add_sample(d, b, &find->samples.v[i], has_lead && !i);
	buf_adds(b, "</article>\n");
}

static void add_list_item(struct buf *b, const struct document *d, const struct document_find *find)
{
	buf_addf(b, "<li><a href=\"#find-%td\">", find - d->finds + 1);
	if (d->kind == DOCUMENT_SUITE)
		add_between(b, "<b>", d->tests[find->test].name, "</b> ");
	markup_adds(b, find->heading);
	buf_adds(b, "</a> <span class=\"dim\">");
	if (find->status != FIND_NEW)
		buf_addf(b, "%s, ", find->label ?: status_names[find->status]);
	buf_addf(b, "in %" PRIu64 " %s%s</span>\n", find->count, document_unit(d), find->count == 1 ? "" : "s");
}

static void add_list(struct buf *b, const struct document *d, const char *folded)
{
	size_t shown = 0;

	buf_adds(b, "<nav class=\"panel\"><ol>\n");
	for (enum find_status status = 0; status < FIND_STATUSES; status++) {
		for (const struct document_find *find = d->finds; find < d->finds + d->nfinds; find++)
			if (find->status == status && !document_folds(d, find) && shown++ < FINDS_UNFOLDED)
				add_list_item(b, d, find);
		if (status == FIND_NEW)
			add_between(b, "<li><a href=\"#retries\">", folded, "</a>\n");
	}
	buf_adds(b, "</ol></nav>\n");
}

static void add_folded(const struct document *d, struct buf *b, const char *heading)
{
	add_between(b, "<section class=\"panel find\" id=\"retries\"><h3>", heading, "</h3>\n");
	buf_adds(
		b,
		"<p>A fault may make any request fail. Retry each request until it succeeds, or let <code>simrun workload</code> "
		"send the requests. If a library sent one and your code cannot catch its error, the bug is the library's.</p>\n"
		"<details><summary>each of them</summary>\n");
	for (size_t i = 0, number = 0; i < d->nfinds; i++) {
		number += d->finds[i].status == FIND_NEW;
		if (document_folds(d, &d->finds[i]))
			add_find(d, b, &d->finds[i], number);
	}
	buf_adds(b, "</details></section>\n");
}

static void add_finds(const struct document *d, struct buf *b)
{
	struct buf folded = {0};
	size_t shown = 0, unfolded = 0;

	render_folded_heading(d, &folded);
	for (size_t i = 0; i < d->nfinds; i++)
		unfolded += !document_folds(d, &d->finds[i]);
	if (d->nfinds)
		buf_adds(b, "<h2>Finds</h2>\n");
	if (d->nfinds > 1 && d->kind != DOCUMENT_SWEEP)
		add_list(b, d, folded.data);
	for (enum find_status status = 0; status < FIND_STATUSES; status++)
		for (size_t i = 0; i < d->nfinds; i++) {
			if (d->finds[i].status != status || document_folds(d, &d->finds[i]))
				continue;
			if (shown++ == FINDS_UNFOLDED)
				buf_addf(b, "<details class=\"rest\"><summary>%zu more</summary>\n",
					 unfolded - FINDS_UNFOLDED);
			add_find(d, b, &d->finds[i], shown);
		}
	if (shown > FINDS_UNFOLDED)
		buf_adds(b, "</details>\n");
	if (folded.len)
		add_folded(d, b, folded.data);
	buf_clear(&folded);
}

/* ---- what was covered ---- */

static void add_items(struct buf *b, const struct strvec *phrases)
{
	for (size_t i = 0; i < phrases->n; i++)
		add_between(b, "<li>", phrases->v[i], "\n");
}

static void add_coverage(const struct document *d, struct buf *b)
{
	if (!d->tested.n && !d->untested.n && !d->gaps.n)
		return;
	buf_adds(b, "<section id=\"coverage\"><h2>Coverage</h2>\n<div class=\"columns\">\n");
	if (d->tested.n) {
		buf_adds(b, "<div class=\"panel tested\"><h3>Tested</h3><ul>\n");
		add_items(b, &d->tested);
		buf_adds(b, "</ul></div>\n");
	}
	if (d->untested.n || d->gaps.n) {
		buf_adds(b, "<div class=\"panel untested\"><h3>Not tested</h3><ul>\n");
		add_items(b, &d->gaps);
		add_items(b, &d->untested);
		buf_adds(b, "</ul></div>\n");
	}
	buf_adds(b, "</div></section>\n");
}

/* Appends a field of a row, and its tab. */
static void add_field(struct buf *b, const char *text)
{
	struct buf field = {0};

	printable_add(&field, text, strlen(text));
	for (size_t i = 0; i < field.len; i++)
		if (field.data[i] == '\t')
			field.data[i] = ' ';
	add_between(b, "", field.data, "");
	buf_addc(b, '\t');
	buf_clear(&field);
}

/*
 * Appends the table of a suite's tests, as rows for tests.js. They are plain text, which stays valid whatever `pack
 * -mask` overwrites.
 */
static void add_tests(const struct document *d, struct buf *b)
{
	const char *rest = summary_tests_html;

	template_copy_to(b, &rest, "{{rows}}");
	for (const struct document_test *test = d->tests; test < d->tests + d->ntests && test->result; test++) {
		add_field(b, test->name);
		add_field(b, test->result);
		add_field(b, colour(test->status));
		add_field(b, test->reason ?: "");
		add_field(b, test->untested ?: "");
		buf_addf(b, "%" PRIu64 "\t%" PRIu64 "\t%" PRIu64 "\t%" PRId64 "\t%zu\n", test->runs, test->failed_runs,
			 test->hunts, test->ms, test->nfinds ? test->first_find + 1 : 0);
	}
	template_copy_to(b, &rest, "{{script}}");
	buf_adds(b, summary_tests_js);
	buf_adds(b, rest);
}

static void add_properties(const struct document *d, struct buf *b)
{
	const struct document_property *all = d->page.properties;

	if (!all)
		return;
	buf_addf(b,
		 "<h2>Properties</h2>\n<div class=\"panel\"><table><tr><th>property<th class=\"n\">%ss reached"
		 "<th class=\"n\">%ss true<th class=\"n\">margin<th>message<th>where</tr>\n",
		 document_unit(d), document_unit(d));
	for (const struct document_property *p = all; p < all + d->page.nproperties; p++) {
		buf_addf(b, "<tr><td>%s<td class=\"n\">%" PRIu64 "<td class=\"n\">%" PRIu64 "<td class=\"n\">%s<td>",
			 p->kind, p->reached, p->held, p->margin ?: "");
		markup_adds(b, p->message);
		add_between(b, " <b class=\"bad\">", p->missing, "</b>");
		buf_adds(b, "<td class=\"dim\">");
		markup_adds(b, p->location ?: "");
		buf_adds(b, "</tr>\n");
	}
	buf_adds(b, "</table></div>\n");
}

static void add_faults(const struct document *d, struct buf *b)
{
	const struct document_fault *all = d->page.faults;

	if (!all)
		return;
	buf_addf(b,
		 "<h2>Fault counts</h2>\n<div class=\"panel narrow\"><table><tr><th>fault<th class=\"n\">%ss"
		 "<th class=\"n\">applied<th class=\"n\">with effect</tr>\n",
		 document_unit(d));
	for (const struct document_fault *f = all; f < all + d->page.nfaults; f++)
		buf_addf(b,
			 "<tr><td>%s<td class=\"n\">%" PRIu64 "<td class=\"n\">%" PRIu64 "<td class=\"n\">%" PRIu64
			 "</tr>\n",
			 f->kind, f->runs, f->applied, f->effective);
	buf_adds(b, "</table></div>\n");
}

static void add_progress(const struct document *d, struct buf *b)
{
	char units[8];

	if (!d->ncells) /* a suite's runs are made by other processes */
		return;
	buf_adds(b, "<h2>Progress</h2>\n");
	snprintf(units, sizeof units, "%ss", document_unit(d));
	render_plots(&d->progress, units, b);
	if (d->page.next_draft_ms) /* the squares would be most of its bytes */
		return;
	buf_adds(b, "<div class=\"cells\">\n");
	for (const struct document_cell *cell = d->cells; cell < d->cells + d->ncells; cell++) {
		buf_addf(b, "<a class=\"%s\"", colour(cell->status));
		if (cell->is_sample)
			buf_addf(b, " href=\"#%s-%" PRIu64 "\"", document_unit(d), cell->number);
		buf_addf(b, " title=\"%s %" PRIu64, document_unit(d), cell->number);
		add_between(b, ": ", cell->verdict, "\"></a>\n");
	}
	buf_adds(b, "</div>\n");
	if (d->runs > d->ncells)
		buf_addf(b, "<p class=\"dim\">the first %zu %ss</p>\n", d->ncells, document_unit(d));
	buf_addf(
		b,
		"<p class=\"dim\">Each square is a %s: green passed, red failed, and amber did neither or is accepted.</p>\n",
		document_unit(d));
}

static void add_others(const struct document *d, struct buf *b)
{
	const struct document_runs *others = &d->others;

	if (!others->n)
		return;
	buf_addf(b, "<h2>Other %ss</h2>\n<div class=\"panel\">\n", document_unit(d));
	for (size_t i = 0; i < others->n; i++)
		add_sample(d, b, &others->v[i], false);
	buf_adds(b, "</div>\n");
}

void render_page(const struct document *d, bool reloads, struct buf *out)
{
	const char *rest = summary_page_html;
	struct buf notes = {0};

	template_copy_to(out, &rest, "{{program}}");
	add_between(out, "", d->page.title, "");
	template_copy_to(out, &rest, "{{style}}");
	buf_adds(out, summary_page_css);
	template_copy_to(out, &rest, "{{body}}");
	add_header(d, out);
	buf_add(out, d->page.explored.data, d->page.explored.len);
	add_finds(d, out);
	if (d->page.next_draft_ms)
		add_progress(d, out);
	buf_add(out, d->page.reached.data, d->page.reached.len);
	add_coverage(d, out);
	if (has_table(d))
		add_tests(d, out);
	add_properties(d, out);
	add_others(d, out);
	if (!d->page.next_draft_ms)
		add_progress(d, out);
	add_faults(d, out);
	console_plain(&d->part[PART_SAID], &notes);
	console_plain(&d->part[PART_NOTES], &notes);
	add_between(out, "<h2>Notes</h2>\n<pre class=\"panel notes\">", notes.data, "</pre>\n");
	if (reloads)
		buf_addf(out, "<script>\n%s</script>\n", summary_live_js);
	buf_adds(out, rest);
	buf_clear(&notes);
}
