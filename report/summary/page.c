#include "report/summary/page.h"

#include "base/commit.h"
#include "base/duration.h"
#include "base/mem.h"
#include "base/parse/json_text.h"
#include "base/printable.h"
#include "base/text.h"
#include "base/whole_file.h"
#include "report/markup.h"
#include "report/page/run_page.h"
#include "report/summary/page_source.h"
#include "report/summary/text.h"
#include "run/host_files/epoch.h"
#include "run/result.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { FINDS_UNFOLDED = 20, TITLE_BYTES = 60 };

/* See page.embed.S. */
extern const char summary_page_html[], summary_page_css[], summary_tests_html[], summary_tests_js[], summary_live_js[];

static const char *unit(const struct summary_page *p)
{
	return summary_unit(p->summary);
}

static const char *colour(enum outcome outcome)
{
	return outcome == OUTCOME_PASSED ? "pass" : outcome == OUTCOME_FAILED ? "fail" : "";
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

/*
 * Appends the words of `argv` after the first, while the line is shorter than `most`. It never cuts a word, because
 * masking would miss a part of a secret.
 */
static void add_arguments(char *const *argv, size_t most, struct buf *line)
{
	bool fits = true;

	for (size_t i = 1; fits && argv && *argv && argv[i]; i++) {
		fits = line->len + strlen(argv[i]) < most;
		buf_adds(line, fits ? " " : " …");
		if (fits)
			shell_quote(line, argv[i]);
	}
}

static void add_command_line(const struct summary_page *p, struct buf *b)
{
	struct buf text = {0}, line = {0};
	struct strvec words = {0};

	whole_file_read(AT_FDCWD, "/proc/self/cmdline", &text, SIZE_MAX);
	for (size_t at = 0; at < text.len; at += strlen(text.data + at) + 1)
		strvec_add(&words, text.data + at);
	buf_adds(&line, "simrun");
	add_arguments(words.v, SIZE_MAX, &line);
	add_between(b, "<p class=\"command\"><code>", line.data, "</code></p>\n");
	strvec_clear(&words);
	buf_clear(&text);
	buf_clear(&line);
}

static void add_title(const struct summary_page *p, struct buf *b)
{
	struct buf title = {0};

	buf_adds(&title, p->summary->program);
	add_arguments(p->cfg->argv, TITLE_BYTES, &title);
	add_between(b, "", title.data, "");
	buf_clear(&title);
}

static void add_facts(const struct summary_page *p, struct buf *b)
{
	const struct summary *s = p->summary;
	const int64_t step_ms = s->elapsed_ms < 1000 ? 1 : s->elapsed_ms < 60000 ? 100 : 1000;
	const time_t now = epoch_now();
	char took[32], date[32] = "";
	struct tm tm;

	duration_print(s->elapsed_ms / step_ms * step_ms * 1000000, took, sizeof took);
	if (gmtime_r(&now, &tm))
		strftime(date, sizeof date, p->next_draft_ms ? "%F %T UTC" : "%F %R UTC", &tm);
	buf_addf(b, "<p class=\"facts dim\">%s wall-clock time · %s %s · simrun %s</p>\n", took,
		 p->next_draft_ms ? "last written" : "ended", date, build_version());
	if (p->next_draft_ms)
		buf_addf(b,
			 "<p class=\"panel alert\" id=\"draft\" data-due=\"%" PRId64 "\">"
			 "The hunt had not ended when it wrote this page, so this is not a pass.</p>\n",
			 now + p->next_draft_ms / 1000);
}

static const char *verdict(const struct summary_page *p)
{
	const struct tally *tally = p->tally;
	const enum exit_status status = tally_status(tally);

	if (p->next_draft_ms)
		return tally_bad(tally) ? "<span class=\"bad\">failed, running</span>" : "<span>running</span>";
	if (status == STATUS_FAIL || (status != STATUS_PASS && tally_bad(tally) > tally->unclear))
		return "<span class=\"bad\">failed</span>";
	if (tally->signal)
		return "<span>interrupted</span>";
	return status == STATUS_PASS ? "<span class=\"good\">passed</span>" : "<span>unknown</span>";
}

static bool has_table(const struct summary *s)
{
	return s->ntests && s->tests->result;
}

static void add_header(const struct summary_page *p, struct buf *b)
{
	const struct summary *s = p->summary;
	const size_t untested = s->untested.n + s->gaps.n;

	buf_adds(b, "<header>\n<h1>");
	add_title(p, b);
	buf_addf(b, " %s</h1>\n<p class=\"totals\"><b>", verdict(p));
	summary_text_find_counts(s, b);
	buf_adds(b, "</b>");
	add_between(b, " · ", s->counts.data, "");
	if (p->reach && p->reach->unnoticed.n)
		buf_addf(b, " · <a href=\"#unnoticed\">%zu unnoticed exception%s</a>", p->reach->unnoticed.n,
			 p->reach->unnoticed.n == 1 ? "" : "s");
	if (s->excused.n)
		buf_adds(b, " · <a href=\"#excused\">what was excused</a>");
	if (untested)
		buf_adds(b, " · <a href=\"#coverage\">what was not tested</a>");
	if (has_table(s))
		buf_adds(b, " · <a href=\"#tests\">all tests</a>");
	buf_adds(b, "</p>\n");
	add_command_line(p, b);
	add_facts(p, b);
	add_between(b, "<p class=\"panel alert\">", s->alerts.data, "</p>\n");
	buf_adds(b, "</header>\n");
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

static void add_links(const struct summary_page *p, struct buf *b, const char *dir)
{
	struct buf url = {0};
	char *timeline;

	if (!dir || !page_files_link(p->files, dir, &url)) {
		add_between(b, "<dt>directory<dd>", dir, dir && access(dir, F_OK) ? " is missing\n" : "\n");
		return;
	}
	timeline = xasprintf("%s/timeline.html", dir);
	buf_addf(b, "<dt>open<dd class=\"links\"><a href=\"%s" RUN_PAGE_NAME "\">page of the run</a>\n", url.data);
	if (!access(timeline, F_OK))
		buf_addf(b, "<a href=\"%stimeline.html\">timeline of the history</a>\n", url.data);
	free(timeline);
	buf_clear(&url);
}

static void add_circumstances(struct buf *b, const struct summary_run *run)
{
	add_between(b, "<dt>also<dd><span>", run->also, "</span>\n");
	add_between(b, "<dt>faults<dd><span>", run->faults, "</span>\n");
}

/*
 * Appends the collapsible HTML description of one run that the page shows as an example. With `is_lead`, its faults,
 * command and links are left out, because its find already shows them.
 */
static void add_sample(const struct summary_page *p, struct buf *b, const struct summary_run *run, bool is_lead)
{
	buf_addf(b, "<details id=\"%s-%" PRIu64 "\"><summary><b>%s %" PRIu64 "</b>", unit(p), run->number, unit(p),
		 run->number);
	add_between(b, " ", run->verdict, "");
	buf_addf(b, "</summary>\n<p class=\"dim\">%s</p>\n", run->facts);
	if (!is_lead) {
		buf_adds(b, "<dl>\n");
		add_circumstances(b, run);
		add_between(b, "<dt>reproduce<dd><code>", run->command, "</code>\n");
		add_links(p, b, run->dir);
		buf_adds(b, "</dl>\n");
	}
	add_between(b, "<pre>", run->details, "</pre>\n");
	buf_adds(b, "</details>\n");
}

static void add_find_heading(const struct summary_page *p, struct buf *b, const struct summary_find *find,
			     size_t number)
{
	const struct summary *s = p->summary;

	buf_addf(b, "<article class=\"panel find %s\" id=\"find-%td\">\n<p class=\"about\">",
		 status_names[find->status], find - s->finds + 1);
	buf_addf(b, "<span class=\"badge\">%s</span> ", find->label ?: status_names[find->status]);
	if (s->kind == SUMMARY_HUNT && find->status == FIND_NEW)
		buf_addf(b, "<b>failure %zu of %zu</b> ", number, summary_count(s, FIND_NEW));
	if (s->kind == SUMMARY_SUITE) {
		const struct summary_test *test = &s->tests[find->test];

		add_between(b, "<b>", test->name, " ");
		buf_addf(b, "(%s)</b> failed in %" PRIu64 " of %" PRIu64 " run%s", test->result, test->failed_runs,
			 test->runs, test->runs == 1 ? "" : "s");
		add_between(b, "; ", test->reason, "");
	} else if (find->count) {
		buf_addf(b, "in %" PRIu64 " %s%s", find->count, unit(p), find->count == 1 ? "" : "s");
	} else {
		buf_adds(b, "not seen");
	}
	buf_adds(b, "</p>\n<h3>");
	page_add_marking_locations(b, find->heading.data);
	buf_adds(b, "</h3>\n");
}

static void add_find(const struct summary_page *p, struct buf *b, const struct summary_find *find, size_t number,
		     struct sources *sources)
{
	const bool has_lead = find->samples.n && find->samples.v->number == find->run;

	add_find_heading(p, b, find, number);
	add_body(b, &find->body);
	add_body(b, &find->remark);
	page_add_sources(b, sources, find);
	buf_adds(b, "<dl>\n");
	if (has_lead)
		add_circumstances(b, find->samples.v);
	if (find->location && !strstr(find->heading.data, find->location))
		add_between(b, "<dt>source<dd><mark>", find->location, "</mark>\n");
	add_between(b, "<dt>pin<dd>", find->pin, "\n");
	add_between(b, "<dt>reproduce<dd><code>", find->command, "</code>\n");
	add_commands(b, &find->body);
	add_links(p, b, find->dir);
	buf_adds(b, "</dl>\n");
	for (size_t i = 0; i < find->samples.n; i++)
		add_sample(p, b, &find->samples.v[i], has_lead && !i);
	buf_adds(b, "</article>\n");
}

static void add_list_item(struct buf *b, const struct summary *s, const struct summary_find *find)
{
	buf_addf(b, "<li><a href=\"#find-%td\">", find - s->finds + 1);
	if (s->kind == SUMMARY_SUITE)
		add_between(b, "<b>", s->tests[find->test].name, "</b> ");
	markup_adds(b, find->heading.data);
	buf_adds(b, "</a> <span class=\"dim\">");
	if (find->status != FIND_NEW)
		buf_addf(b, "%s, ", find->label ?: status_names[find->status]);
	buf_addf(b, "in %" PRIu64 " %s%s</span>\n", find->count, summary_unit(s), find->count == 1 ? "" : "s");
}

static void add_list(struct buf *b, const struct summary *s, const char *folded)
{
	size_t shown = 0;

	buf_adds(b, "<nav class=\"panel\"><ol>\n");
	for (enum find_status status = 0; status < FIND_STATUSES; status++) {
		for (const struct summary_find *find = s->finds; find < s->finds + s->nfinds; find++)
			if (find->status == status && !summary_folds(s, find) && shown++ < FINDS_UNFOLDED)
				add_list_item(b, s, find);
		if (status == FIND_NEW)
			add_between(b, "<li><a href=\"#retries\">", folded, "</a>\n");
	}
	buf_adds(b, "</ol></nav>\n");
}

static void add_folded(const struct summary_page *p, struct buf *b, const char *heading, struct sources *sources)
{
	const struct summary *s = p->summary;

	add_between(b, "<section class=\"panel find\" id=\"retries\"><h3>", heading, "</h3>\n");
	buf_adds(
		b,
		"<p>A fault may make any request fail. Retry each request until it succeeds, or let <code>simrun workload</code> "
		"send the requests. If a library sent one and your code cannot catch its error, the bug is the library's.</p>\n"
		"<details><summary>each of them</summary>\n");
	for (size_t i = 0, number = 0; i < s->nfinds; i++) {
		number += s->finds[i].status == FIND_NEW;
		if (summary_folds(s, &s->finds[i]))
			add_find(p, b, &s->finds[i], number, sources);
	}
	buf_adds(b, "</details></section>\n");
}

static void add_finds(const struct summary_page *p, struct buf *b)
{
	const struct summary *s = p->summary;
	struct sources sources = {0};
	struct buf folded = {0};
	size_t shown = 0, unfolded = 0;

	summary_text_folded(s, &folded);
	for (size_t i = 0; i < s->nfinds; i++)
		unfolded += !summary_folds(s, &s->finds[i]);
	if (s->nfinds)
		buf_adds(b, "<h2>Finds</h2>\n");
	if (s->nfinds > 1 && s->kind != SUMMARY_SWEEP)
		add_list(b, s, folded.data);
	for (enum find_status status = 0; status < FIND_STATUSES; status++)
		for (size_t i = 0; i < s->nfinds; i++) {
			if (s->finds[i].status != status || summary_folds(s, &s->finds[i]))
				continue;
			if (shown++ == FINDS_UNFOLDED)
				buf_addf(b, "<details class=\"rest\"><summary>%zu more</summary>\n",
					 unfolded - FINDS_UNFOLDED);
			add_find(p, b, &s->finds[i], shown, &sources);
		}
	if (shown > FINDS_UNFOLDED)
		buf_adds(b, "</details>\n");
	if (folded.len)
		add_folded(p, b, folded.data, &sources);
	buf_clear(&folded);
	sources_clear(&sources);
}

/* ---- what was covered ---- */

static void add_items(struct buf *b, const struct strvec *phrases)
{
	for (size_t i = 0; i < phrases->n; i++)
		add_between(b, "<li>", phrases->v[i], "\n");
}

static void add_coverage(const struct summary *s, struct buf *b)
{
	if (!s->tested.n && !s->untested.n && !s->gaps.n)
		return;
	buf_adds(b, "<section id=\"coverage\"><h2>Coverage</h2>\n<div class=\"columns\">\n");
	if (s->tested.n) {
		buf_adds(b, "<div class=\"panel tested\"><h3>Tested</h3><ul>\n");
		add_items(b, &s->tested);
		buf_adds(b, "</ul></div>\n");
	}
	if (s->untested.n || s->gaps.n) {
		buf_adds(b, "<div class=\"panel untested\"><h3>Not tested</h3><ul>\n");
		add_items(b, &s->gaps);
		add_items(b, &s->untested);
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
static void add_tests(const struct summary *s, struct buf *b)
{
	const char *rest = summary_tests_html;

	template_copy_to(b, &rest, "{{rows}}");
	for (const struct summary_test *test = s->tests; test < s->tests + s->ntests && test->result; test++) {
		add_field(b, test->name);
		add_field(b, test->result);
		add_field(b, colour(test->outcome));
		add_field(b, test->reason ?: "");
		add_field(b, test->untested ?: "");
		buf_addf(b, "%" PRIu64 "\t%" PRIu64 "\t%" PRIu64 "\t%" PRId64 "\t%zu\n", test->runs, test->failed_runs,
			 test->hunts, test->ms, test->nfinds ? test->first_find + 1 : 0);
	}
	template_copy_to(b, &rest, "{{script}}");
	buf_adds(b, summary_tests_js);
	buf_adds(b, rest);
}

static void add_properties(const struct summary_page *p, struct buf *b, const struct coverage *c)
{
	if (!c->n)
		return;
	buf_addf(b,
		 "<h2>Properties</h2>\n<div class=\"panel\"><table><tr><th>property<th class=\"n\">%ss reached"
		 "<th class=\"n\">%ss true<th class=\"n\">margin<th>message<th>where</tr>\n",
		 unit(p), unit(p));
	for (size_t i = 0; i < c->n; i++) {
		const struct covered *v = &c->v[i];
		const char *missing = coverage_missing_how(v);

		buf_addf(b, "<tr><td>%s<td class=\"n\">%" PRIu64 "<td class=\"n\">%" PRIu64 "<td class=\"n\">",
			 property_kind_name(v->p.kind), v->seeds_reached, v->seeds_true);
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

static void add_faults(const struct summary_page *p, struct buf *b, const struct fault_tally *t)
{
	bool any = false;

	for (unsigned i = 0; i < fault_nkinds(); i++) {
		if (!t->kind[i].applied)
			continue;
		if (!any)
			buf_addf(
				b,
				"<h2>Fault counts</h2>\n<div class=\"panel narrow\"><table><tr><th>fault<th class=\"n\">%ss"
				"<th class=\"n\">applied<th class=\"n\">with effect</tr>\n",
				unit(p));
		any = true;
		buf_addf(b,
			 "<tr><td>%s<td class=\"n\">%" PRIu64 "<td class=\"n\">%" PRIu64 "<td "
			 "class=\"n\">%" PRIu64 "</tr>\n",
			 fault_kinds[i].name, t->kind[i].seeds, t->kind[i].applied, t->kind[i].effective);
	}
	if (any)
		buf_adds(b, "</table></div>\n");
}

static void add_progress(const struct summary_page *p, struct buf *b)
{
	const struct summary *s = p->summary;
	char units[8];

	if (!s->ncells) /* a suite's runs are made by other processes */
		return;
	buf_adds(b, "<h2>Progress</h2>\n");
	snprintf(units, sizeof units, "%ss", unit(p));
	progress_html(&s->progress, units, b);
	if (p->next_draft_ms) /* the squares would be most of its bytes */
		return;
	buf_adds(b, "<div class=\"cells\">\n");
	for (const struct summary_cell *cell = s->cells; cell < s->cells + s->ncells; cell++) {
		buf_addf(b, "<a class=\"%s\"", colour(cell->outcome));
		if (cell->is_sample)
			buf_addf(b, " href=\"#%s-%" PRIu64 "\"", unit(p), cell->number);
		buf_addf(b, " title=\"%s %" PRIu64, unit(p), cell->number);
		add_between(b, ": ", cell->verdict, "\"></a>\n");
	}
	buf_adds(b, "</div>\n");
	if (p->tally->done > s->ncells)
		buf_addf(b, "<p class=\"dim\">the first %zu %ss</p>\n", s->ncells, unit(p));
	buf_addf(
		b,
		"<p class=\"dim\">Each square is a %s: green passed, red failed, and amber did neither or is accepted.</p>\n",
		unit(p));
}

static void add_others(const struct summary_page *p, struct buf *b)
{
	const struct summary_runs *others = &p->summary->others;

	if (!others->n)
		return;
	buf_addf(b, "<h2>Other %ss</h2>\n<div class=\"panel\">\n", unit(p));
	for (size_t i = 0; i < others->n; i++)
		add_sample(p, b, &others->v[i], false);
	buf_adds(b, "</div>\n");
}

bool summary_write_page(const struct summary_page *p)
{
	const char *rest = summary_page_html;
	struct buf b = {0};
	bool ok;

	template_copy_to(&b, &rest, "{{program}}");
	add_title(p, &b);
	template_copy_to(&b, &rest, "{{style}}");
	buf_adds(&b, summary_page_css);
	template_copy_to(&b, &rest, "{{body}}");
	add_header(p, &b);
	if (p->reach && (p->next_draft_ms || !summary_count(p->summary, FIND_NEW))) {
		const struct explored explored = reach_explored(p->reach, &p->summary->explored);

		explored_html(&explored, &b);
	}
	add_finds(p, &b);
	if (p->next_draft_ms)
		add_progress(p, &b);
	unnoticed_html(&p->summary->excused, "excused", "Excused failures", &b);
	if (p->reach)
		reach_html(p->reach, &b);
	add_coverage(p->summary, &b);
	if (has_table(p->summary))
		add_tests(p->summary, &b);
	add_properties(p, &b, p->coverage);
	add_others(p, &b);
	if (!p->next_draft_ms)
		add_progress(p, &b);
	add_faults(p, &b, p->faults);
	add_between(&b, "<h2>Notes</h2>\n<pre class=\"panel notes\">", p->log, "</pre>\n");
	if (p->files->out.real)
		buf_addf(&b, "<script>\n%s</script>\n", summary_live_js);
	buf_adds(&b, rest);
	ok = p->next_draft_ms ? report_file_draft(&p->files->out, &b) : page_files_end(p->files, &b);
	buf_clear(&b);
	return ok;
}
