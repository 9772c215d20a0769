/* The sections of a hunt's page on what its runs have reached. */
#include "report/lines/reach.h"

#include "base/mem.h"
#include "base/printable.h"
#include "report/render/markup.h"
#include "report/sources/sources.h"

#include <inttypes.h>
#include <string.h>

enum { FIRST_BRANCHES = 10, OUTPUT_LINES_MAX = 100, SOURCE_BYTES_MAX = 300 };

static void add_text(struct buf *out, const char *text)
{
	struct buf printable = {0};

	printable_add(&printable, text, strnlen(text, SOURCE_BYTES_MAX));
	markup_add(out, printable.data, printable.len);
	buf_clear(&printable);
}

static void add_paragraph(struct buf *out, struct buf *text)
{
	if (text->len) {
		buf_adds(out, "<p>");
		markup_add(out, text->data, text->len);
		buf_adds(out, "</p>\n");
	}
	buf_clear(text);
}

static void add_branch(struct buf *out, const struct branch *b, bool with_name)
{
	buf_adds(out, SOURCES_BEGIN "<pre class=\"branch\">");
	if (with_name) {
		buf_adds(out, "<b>");
		add_text(out, basename(b->path));
		buf_adds(out, "</b>\n");
	}
	for (uint32_t number = b->first; number <= b->last; number++) {
		buf_addf(out, "<span%s><i>%" PRIu32 "</i>", number >= b->from ? " class=\"unreached\"" : "", number);
		add_text(out, b->source.v[number - b->first]);
		buf_adds(out, "</span>");
	}
	buf_adds(out, "</pre>" SOURCES_END "\n");
}

/*
 * Appends an HTML section with the uncovered branches of the source file `f`, which begin at `b`. Returns the first
 * branch of the next file, or `end`.
 */
static const struct branch *add_file(struct buf *out, const struct table_file *f, const struct branch *b,
				     const struct branch *end)
{
	size_t count[LINE_WITHOUT_FAULT + 1] = {0}, n = 0;

	for (size_t i = 0; i < f->n; i++)
		count[f->lines[i].mark]++;
	while (b + n < end && b[n].path == f->path)
		n++;
	buf_adds(out, "<details><summary><code>");
	add_text(out, f->path);
	buf_addf(out,
		 "</code> <span class=\"dim\">%zu of %zu lines ran, %zu only under faults; %zu branch%s</span>"
		 "</summary>\n",
		 f->n - count[LINE_NOT_RUN], f->n, count[LINE_AFTER_FAULT], n, n == 1 ? "" : "es");
	for (size_t i = 0; i < n; i++)
		add_branch(out, b + i, false);
	buf_adds(out, "</details>\n");
	return b + n;
}

static void add_lines(const struct reach *r, struct buf *out)
{
	const struct branch *best[FIRST_BRANCHES], *next = r->branches.v;
	const size_t nbest = branches_best(&r->branches, best, ARRAY_LEN(best));
	struct buf counts = {0}, gaps = {0};

	reach_text_counts(r, true, &counts);
	reach_text_gaps(r, &gaps);
	if (!counts.len && !gaps.len)
		return;
	buf_adds(out, "<section id=\"lines\"><h2>Source lines</h2>\n<div class=\"panel\">\n");
	add_paragraph(out, &counts);
	add_paragraph(out, &gaps);
	reach_text_missing(r, &gaps);
	add_paragraph(out, &gaps);
	if (nbest)
		buf_addf(out, "<h3>Uncovered branches in functions that ran (%zu of %zu)</h3>\n", nbest, r->branches.n);
	for (size_t i = 0; i < nbest; i++)
		add_branch(out, best[i], true);
	if (r->table.nfiles)
		buf_adds(out, "<h3>All files, with all such branches</h3>\n");
	for (size_t i = 0; i < r->table.nfiles; i++)
		next = add_file(out, &r->table.files[i], next, r->branches.v + r->branches.n);
	buf_adds(out, "</div></section>\n");
}

/*
 * Appends the section of the rarest output. It is marked like source code, so that pack -mask removes it: masking
 * cannot find a secret whose digits have become N.
 */
static void add_output(const struct rare_output *output, struct buf *out)
{
	if (!output->n)
		return;
	buf_adds(out, SOURCES_BEGIN "<section id=\"rare\"><h2>Rarest output</h2>\n<div class=\"panel\"><table>"
				    "<tr><th class=\"n\">runs<th class=\"n\">first run<th>node<th>line</tr>\n");
	for (size_t i = 0; i < MIN(output->n, (size_t)OUTPUT_LINES_MAX); i++) {
		buf_addf(out, "<tr><td class=\"n\">%" PRIu64 "<td class=\"n\">%" PRIu64 "<td>", output->v[i].runs,
			 output->v[i].first_run);
		add_text(out, output->v[i].node);
		buf_adds(out, "<td><code>");
		add_text(out, output->v[i].text);
		buf_adds(out, "</code></tr>\n");
	}
	buf_adds(
		out,
		"</table>\n<p class=\"dim\">N stands for a number or a generated name. "
		"<code>-until-output REGEX</code> keeps the first run that prints a line.</p></div></section>" SOURCES_END
		"\n");
}

void reach_html(const struct reach *r, struct buf *out)
{
	unreached_html(&r->unreached, out);
	requests_html(&r->requests, &r->outages, out);
	unnoticed_html(&r->unnoticed, "unnoticed", "Exceptions that the test did not notice", out);
	add_lines(r, out);
	add_output(&r->output, out);
}
