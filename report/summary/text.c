#include "report/summary/text.h"

#include "base/mem.h"
#include "base/printable.h"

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

static void add_command(const struct summary_find *find, struct console_text *out)
{
	if (find->status == FIND_TOLERATED)
		console_add(out, FORM("replay:", 2, .colour = CONSOLE_BOLD), "%s", find->command ?: "");
	else if (find->dir && !access(find->dir, F_OK))
		console_add(out, FORM_REPRODUCE, "%s", find->command);
	else
		console_add(out, FORM(.fit = CONSOLE_WHOLE), "%s could not be written, so this run cannot be replayed",
			    find->dir ?: "its run directory");
}

void summary_text_command(const struct summary_find *find, struct buf *out)
{
	struct console_text line = {0};

	add_command(&(struct summary_find){.dir = find->dir, .command = find->command}, &line);
	console_plain(&line, out);
	console_clear(&line);
}

static void add_known(const struct summary_find *find, bool verbose, struct console_text *out)
{
	struct buf runs = {0};

	if (find->count)
		add_runs(find, verbose, &runs);
	console_add_gap(out);
	console_add(out, FORM(.colour = CONSOLE_BOLD), "known, %s: %s", runs.len ? runs.data : "not seen", find->pin);
	console_add(out, FORM(.indent = 2, .fit = CONSOLE_WRAP), "%s", find->heading.data);
	find_lines_show(&find->remark, out);
	if (find->count && find->dir)
		console_add(out, FORM(.indent = 2), "run folder: %s", find->dir);
	buf_clear(&runs);
}

/* Appends one find of a hunt with its heading, body and command. */
static void add_find(const struct summary *s, const struct summary_find *find, size_t number, bool verbose,
		     struct console_text *out)
{
	const struct console_form form = {.colour = find->status == FIND_NEW ? CONSOLE_RED : CONSOLE_BOLD};
	struct buf runs = {0};

	add_runs(find, verbose, &runs);
	console_add_gap(out);
	if (find->status == FIND_MATCH)
		console_add(out, form, "%s in run %" PRIu64, find->heading.data, find->run);
	else if (find->status == FIND_NEW)
		console_add(out, form, "failure %zu of %zu, %s: %s", number, summary_count(s, FIND_NEW), runs.data,
			    find->heading.data);
	else
		console_add(out, form, "%s, %s: %s", find->label, runs.data, find->heading.data);
	find_lines_show(&find->body, out);
	add_command(find, out);
	buf_clear(&runs);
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
		buf_addf(out, "failure %zu", total);
	if (n)
		buf_addf(out, " of %zu, in %" PRIu64 " run%s: the script gave up at one failed request", total, runs,
			 runs == 1 ? "" : "s");
	return first;
}

static void add_folded(const struct summary *s, struct console_text *out)
{
	struct buf heading = {0};
	const struct summary_find *first = summary_text_folded(s, &heading);

	if (!first)
		return;
	console_add_gap(out);
	console_add(out, FORM(.colour = CONSOLE_RED), "%s", heading.data);
	console_add(out, FORM(.indent = 2, .fit = CONSOLE_WRAP),
		    "retry each request, or use simrun workload; the report lists these failures");
	add_command(first, out);
	buf_clear(&heading);
}

/*
 * Appends an index with one row for each find, because all but the last have scrolled away. It is left out unless at
 * least two finds were shown whole.
 */
static void add_index(const struct summary *s, bool folds, struct console_text *out)
{
	size_t n = 0, whole = 0, width = 0;

	for (const struct summary_find *find = s->finds; find < s->finds + s->nfinds; find++) {
		width = MAX(width, strlen(basename(find->dir ?: "")));
		whole += find->count && !(folds && summary_folds(s, find));
	}
	if (whole < 2 || !summary_count(s, FIND_NEW))
		return;
	console_add_gap(out);
	console_add(out, FORM(.colour = CONSOLE_BOLD), "all failures:");
	for (enum find_status status = 0; status < FIND_STATUSES; status++)
		for (const struct summary_find *find = s->finds; find < s->finds + s->nfinds; find++) {
			char number[24];

			if (find->status != status || !find->count)
				continue;
			snprintf(number, sizeof number, "%zu", ++n);
			console_add(out, FORM(.indent = status == FIND_NEW ? 0 : 2, .fit = CONSOLE_CUT), "%3s  %-*s  %s",
				    status == FIND_NEW ? number : find->label ?: find->pin ? "known" : "match", (int)width,
				    basename(find->dir ?: ""), find->heading.data);
		}
}

void summary_text_finds(const struct summary *s, bool verbose, struct console_text *out)
{
	static const enum find_status order[] = {FIND_TOLERATED, FIND_NEW, FIND_MATCH};

	for (size_t i = 0; i < s->nfinds; i++)
		if (s->finds[i].status == FIND_KNOWN)
			add_known(&s->finds[i], verbose, out);
	for (size_t k = 0; k < ARRAY_LEN(order); k++) {
		for (size_t i = 0, number = 0; i < s->nfinds; i++)
			if (s->finds[i].status == order[k] && (verbose || !summary_folds(s, &s->finds[i])))
				add_find(s, &s->finds[i], ++number, verbose, out);
		if (order[k] == FIND_NEW && !verbose)
			add_folded(s, out);
	}
	add_index(s, !verbose, out);
}

static void add_heading_of_test(const struct summary_find *find, struct console_text *out)
{
	console_add(out, FORM(.indent = 2, .fit = CONSOLE_WRAP), "%s%s%s%s%s%s", find->pin ? "known by " : "",
		    find->pin ?: "", find->pin ? ": " : "", find->label ?: "", find->label ? ": " : "",
		    find->heading.data);
}

void summary_show_find_of_test(const struct summary_find *find, struct console_text *out)
{
	add_heading_of_test(find, out);
	if (!find->pin)
		find_lines_show(&find->body, out);
}

void summary_text_find_of_test(const struct summary_find *find, struct buf *out)
{
	struct console_text heading = {0};

	add_heading_of_test(find, &heading);
	console_plain(&heading, out);
	console_clear(&heading);
	if (!find->pin)
		find_lines_text(&find->body, out);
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
