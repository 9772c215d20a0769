#include "engine/report/summary/text.h"

#include "base/mem.h"
#include "base/printable.h"
#include "engine/report/text/terminal.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static void add_line(struct buf *out, const char *prefix, const char *text)
{
	buf_adds(out, prefix);
	printable_add(out, text, strlen(text));
	buf_addc(out, '\n');
}

static void add_runs(const struct summary_find *find, bool verbose, struct buf *out)
{
	buf_addf(out, "in %" PRIu64 " run%s", find->count, find->count == 1 ? "" : "s");
	if (verbose)
		buf_addf(out, ", first in run %" PRIu64, find->run);
}

/* On a terminal it leaves room for the heading, which follows the last empty line of `out`, and for the last lines. */
static void add_body(const struct summary_find *find, FILE *terminal, const char *after, struct buf *out)
{
	enum { REPORT_AND_PROMPT = 2 };
	const char *before = out->data;
	size_t columns, rows;
	char *others;

	if (!terminal || !terminal_size(terminal, &columns, &rows)) {
		find_lines_text(&find->body, out);
		return;
	}
	for (const char *gap; (gap = strstr(before, "\n\n"));)
		before = gap + 1;
	others = xasprintf("%sreproduce: %s\n%s", before + (*before == '\n'), find->command ?: "", after);
	find_lines_fit(&find->body, columns, rows - MIN(terminal_rows(others, columns) + REPORT_AND_PROMPT, rows), out);
	free(others);
}

void summary_text_command(const struct summary_find *find, struct buf *out)
{
	if (find->dir && !access(find->dir, F_OK))
		buf_addf(out, "reproduce: %s\n", find->command);
	else
		buf_addf(out, "%s could not be written, so this run cannot be replayed\n",
			 find->dir ?: "its run directory");
}

static void add_known(const struct summary_find *find, bool verbose, struct buf *out)
{
	buf_addf(out, "\n%s", terminal_styled("known, ", STYLE_FIND_HEADING));
	if (find->count)
		add_runs(find, verbose, out);
	else
		buf_adds(out, "not seen");
	add_line(out, ": ", find->pin);
	add_line(out, "  ", find->heading.data);
	find_lines_text(&find->remark, out);
	if (find->count && find->dir) {
		const size_t start = out->len;

		add_line(out, "  run folder: ", find->dir);
		terminal_keep_whole(out->data + start);
	}
}

static void add_find(const struct summary *s, const struct summary_find *find, size_t number, bool verbose,
		     FILE *terminal, const char *after, struct buf *out)
{
	if (find->status == FIND_MATCH) {
		buf_addf(out, "\n%s in run %" PRIu64 "\n", terminal_styled(find->heading.data, STYLE_FIND_HEADING),
			 find->run);
	} else {
		if (find->status == FIND_NEW)
			buf_addf(out, "\n%s%zu of %zu, ", terminal_styled("failure ", STYLE_FAILURE_HEADING), number,
				 summary_count(s, FIND_NEW));
		else
			buf_addf(out, "\n%s, ", terminal_styled(find->label, STYLE_HEADING));
		add_runs(find, verbose, out);
		add_line(out, ": ", find->heading.data);
	}
	add_body(find, terminal, after, out);
	if (find->status == FIND_TOLERATED)
		add_line(out, "  replay: ", find->command ?: "");
	else
		summary_text_command(find, out);
}

const struct summary_find *summary_text_folded(const struct summary *s, struct buf *out)
{
	const size_t total = summary_count(s, FIND_NEW);
	const struct summary_find *first = NULL;
	uint64_t runs = 0;
	size_t n = 0;

	for (const struct summary_find *find = s->finds; find < s->finds + s->nfinds; find++)
		if (summary_folds(s, find)) {
			first = first ?: find;
			runs += find->count;
			n++;
		}
	if (n > 1)
		buf_addf(out, "failures %zu to %zu", total - n + 1, total);
	else if (n)
		buf_addf(out, "%s%zu", terminal_styled("failure ", STYLE_FAILURE_HEADING), total);
	if (n)
		buf_addf(out, " of %zu, in %" PRIu64 " run%s: the script gave up at one failed request", total, runs,
			 runs == 1 ? "" : "s");
	return first;
}

static void add_folded(const struct summary *s, struct buf *out)
{
	const struct summary_find *first;

	buf_addc(out, '\n');
	first = summary_text_folded(s, out);
	if (!first) {
		buf_reset(out);
		return;
	}
	buf_adds(out, "\n  retry each request, or use simrun workload; the report lists these finds\n");
	summary_text_command(first, out);
}

/* One row for each find, since all but the last have scrolled away. */
static void add_index(const struct summary *s, FILE *terminal, bool folds, struct buf *out)
{
	enum { OTHER_ROWS = 4 }; /* its title, the count of the rest, the path of the page, and the prompt */
	size_t columns, rows, n = 0, whole = 0, width = 0;
	struct buf row = {0};

	if (!terminal || !terminal_size(terminal, &columns, &rows) || !summary_count(s, FIND_NEW))
		return;
	for (size_t i = 0; i < s->nfinds; i++)
		width = MAX(width, strlen(basename(s->finds[i].dir ?: "")));
	buf_addf(out, "\n%s\n", terminal_styled("all finds:", STYLE_LIST_HEADING));
	for (enum find_status status = 0; status < FIND_STATUSES; status++)
		for (const struct summary_find *find = s->finds; find < s->finds + s->nfinds; find++) {
			const size_t start = out->len;

			if (find->status != status || !find->count || ++n > rows - OTHER_ROWS)
				continue;
			whole += !folds || !summary_folds(s, find);
			buf_reset(&row);
			if (status == FIND_NEW)
				buf_addf(&row, "%3zu  ", n);
			else
				buf_addf(&row, "  %s  ", find->label ?: find->pin ? "known" : "match");
			buf_addf(&row, "%-*s  %s", (int)width, basename(find->dir ?: ""), find->heading.data);
			terminal_add_cut(row.data, columns, out);
			terminal_keep_whole(out->data + start);
			buf_addc(out, '\n');
		}
	if (n > rows - OTHER_ROWS)
		buf_addf(out, "  and %zu more\n", n - (rows - OTHER_ROWS));
	if (whole < 2)
		buf_reset(out);
	buf_clear(&row);
}

void summary_text_finds(const struct summary *s, bool verbose, FILE *terminal, struct buf *out)
{
	enum { SHORT_INDEX = 4 }; /* a longer one would leave the last find too few rows */
	static const enum find_status order[] = {FIND_TOLERATED, FIND_NEW, FIND_MATCH};
	FILE *screen = terminal && !verbose && isatty(fileno(terminal)) ? terminal : NULL;
	struct buf folded = {0}, index = {0};
	char *after;

	if (screen)
		add_folded(s, &folded);
	add_index(s, terminal, screen, &index);
	after = xasprintf("%s%s", folded.len ? folded.data : "",
			  index.len && s->nfinds <= SHORT_INDEX ? index.data : "");
	for (size_t i = 0; i < s->nfinds; i++)
		if (s->finds[i].status == FIND_KNOWN)
			add_known(&s->finds[i], verbose, out);
	for (size_t k = 0; k < ARRAY_LEN(order); k++) {
		for (size_t i = 0, number = 0; i < s->nfinds; i++) {
			const struct summary_find *find = &s->finds[i];
			const bool shares_screen =
				(i + 1 < s->nfinds && summary_folds(s, find + 1)) ||
				(find->status == FIND_NEW && number + 1 == summary_count(s, FIND_NEW));

			if (find->status == order[k] && !(screen && summary_folds(s, find)))
				add_find(s, find, ++number, verbose, screen, shares_screen ? after : "", out);
		}
		buf_adds(out, order[k] == FIND_NEW && folded.len ? folded.data : "");
	}
	buf_adds(out, index.len ? index.data : "");
	free(after);
	buf_clear(&index);
	buf_clear(&folded);
}

void summary_text_find_of_test(const struct summary_find *find, FILE *terminal, struct buf *out)
{
	buf_adds(out, "  ");
	if (find->pin) {
		buf_adds(out, "known by ");
		printable_add(out, find->pin, strlen(find->pin));
		buf_adds(out, ": ");
	}
	if (find->label)
		buf_addf(out, "%s: ", find->label);
	add_line(out, "", find->heading.data);
	if (!find->pin)
		add_body(find, terminal, "", out);
}

void summary_text_find_counts(const struct summary *s, struct buf *out)
{
	const size_t n = summary_count(s, FIND_NEW), known = summary_count(s, FIND_KNOWN);
	const size_t tolerated = summary_count(s, FIND_TOLERATED);

	buf_addf(out, "%zu %sfind%s", n, s->kind == SUMMARY_SWEEP ? "" : "new ", n == 1 ? "" : "s");
	if (known)
		buf_addf(out, ", %zu known", known);
	if (tolerated)
		buf_addf(out, ", %zu tolerated", tolerated);
}

static void add_phrases(struct buf *out, const char *heading, const struct strvec *phrases)
{
	if (phrases->n)
		buf_addf(out, "%s:\n", heading);
	for (size_t i = 0; i < phrases->n; i++)
		buf_addf(out, "  %s\n", phrases->v[i]);
}

void summary_text_scope(const struct summary *s, struct buf *out)
{
	add_phrases(out, "tested", &s->tested);
	add_phrases(out, "not tested", &s->untested);
}

void summary_text_sweep_limits(const struct summary *s, struct buf *out)
{
	for (size_t i = 0; i < s->untested.n; i++)
		buf_addf(out, "%s%s", i ? ", " : "not tested: ", s->untested.v[i]);
	if (s->untested.n)
		buf_adds(out, "; simrun hunt searches further\n");
}

void summary_text_untested(const struct summary *s, const char *said, struct buf *out)
{
	for (size_t i = 0; i < s->gaps.n + s->untested.n; i++) {
		const char *phrase = i < s->gaps.n ? s->gaps.v[i] : s->untested.v[i - s->gaps.n];

		if (!strstr(said, phrase))
			add_line(out, "not tested: ", phrase);
	}
}
