/* The text that ends a command. */
#include "report/render/render.h"

#include "base/mem.h"

#include <inttypes.h>
#include <string.h>

static void add_runs(const struct document_find *find, bool verbose, struct buf *out)
{
	buf_addf(out, "in %" PRIu64 " run%s", find->count, find->count == 1 ? "" : "s");
	if (verbose)
		buf_addf(out, ", first in run %" PRIu64, find->run);
}

static void add_reproduce(const struct document_find *find, struct console_text *out)
{
	if (find->folder.exists)
		console_add(out, FORM_REPRODUCE, "%s", find->command);
	else
		console_say(out, "%s could not be written, so this run cannot be replayed",
			    find->folder.path ?: "its run directory");
}

static void add_known(const struct document_find *find, bool verbose, struct console_text *out)
{
	struct buf runs = {0};

	if (find->count)
		add_runs(find, verbose, &runs);
	console_add_gap(out);
	console_add(out, FORM(.colour = CONSOLE_BOLD), "known, %s: %s", runs.len ? runs.data : "not seen", find->pin);
	console_add(out, FORM(.indent = 2, .fit = CONSOLE_WRAP), "%s", find->heading);
	find_lines_show(&find->remark, out);
	if (find->count && find->folder.path)
		console_add(out, FORM(.indent = 2), "run folder: %s", find->folder.path);
	buf_clear(&runs);
}

/* Appends one find of a hunt with its heading, body and command. */
static void add_find(const struct document *d, const struct document_find *find, size_t number, bool verbose,
		     struct console_text *out)
{
	const struct console_form form = {.colour = find->status == FIND_NEW ? CONSOLE_RED : CONSOLE_BOLD};
	struct buf runs = {0};

	add_runs(find, verbose, &runs);
	console_add_gap(out);
	if (find->status == FIND_MATCH)
		console_add(out, form, "%s in run %" PRIu64, find->heading, find->run);
	else if (find->status == FIND_NEW)
		console_add(out, form, "failure %zu of %zu, %s: %s", number, document_count(d, FIND_NEW), runs.data,
			    find->heading);
	else
		console_add(out, form, "%s, %s: %s", find->label, runs.data, find->heading);
	find_lines_show(&find->body, out);
	if (find->status == FIND_TOLERATED)
		console_add(out, FORM("replay:", 2, .colour = CONSOLE_BOLD), "%s", find->command ?: "");
	else
		add_reproduce(find, out);
	buf_clear(&runs);
}

const struct document_find *render_folded_heading(const struct document *d, struct buf *out)
{
	const size_t total = document_count(d, FIND_NEW);
	const struct document_find *first = NULL;
	uint64_t runs = 0;
	size_t n = 0;

	for (const struct document_find *find = d->finds; find < d->finds + d->nfinds; find++)
		if (document_folds(d, find)) {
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

static void add_folded(const struct document *d, struct console_text *out)
{
	struct buf heading = {0};
	const struct document_find *first = render_folded_heading(d, &heading);

	if (!first)
		return;
	console_add_gap(out);
	console_add(out, FORM(.colour = CONSOLE_RED), "%s", heading.data);
	console_add(out, FORM(.indent = 2, .fit = CONSOLE_WRAP),
		    "retry each request, or use simrun workload; the report lists these failures");
	add_reproduce(first, out);
	buf_clear(&heading);
}

/*
 * Appends an index with one row for each find, because all but the last have scrolled away. It is left out unless at
 * least two finds were shown whole.
 */
static void add_index(const struct document *d, bool folds, struct console_text *out)
{
	size_t n = 0, whole = 0, width = 0;

	for (const struct document_find *find = d->finds; find < d->finds + d->nfinds; find++) {
		width = MAX(width, strlen(basename(find->folder.path ?: "")));
		whole += find->count && !(folds && document_folds(d, find));
	}
	if (whole < 2 || !document_count(d, FIND_NEW))
		return;
	console_add_gap(out);
	console_add(out, FORM(.colour = CONSOLE_BOLD), "all failures:");
	for (enum find_status status = 0; status < FIND_STATUSES; status++)
		for (const struct document_find *find = d->finds; find < d->finds + d->nfinds; find++) {
			char number[24];

			if (find->status != status || !find->count)
				continue;
			snprintf(number, sizeof number, "%zu", ++n);
			console_add(out, FORM(.indent = status == FIND_NEW ? 0 : 2, .fit = CONSOLE_CUT), "%3s  %-*s  %s",
				    status == FIND_NEW ? number : find->label ?: find->pin ? "known" : "match", (int)width,
				    basename(find->folder.path ?: ""), find->heading);
		}
}

/* Appends the finds of a hunt, the accepted ones first. With -v, none is folded. */
static void add_finds(const struct document *d, struct console_text *out)
{
	static const enum find_status order[] = {FIND_TOLERATED, FIND_NEW, FIND_MATCH};
	const bool verbose = d->is_verbose;

	for (size_t i = 0; i < d->nfinds; i++)
		if (d->finds[i].status == FIND_KNOWN)
			add_known(&d->finds[i], verbose, out);
	for (size_t k = 0; k < ARRAY_LEN(order); k++) {
		for (size_t i = 0, number = 0; i < d->nfinds; i++)
			if (d->finds[i].status == order[k] && (verbose || !document_folds(d, &d->finds[i])))
				add_find(d, &d->finds[i], ++number, verbose, out);
		if (order[k] == FIND_NEW && !verbose)
			add_folded(d, out);
	}
	add_index(d, !verbose, out);
}

static void add_heading_of_test(const struct document_find *find, struct console_text *out)
{
	console_add(out, FORM(.indent = 2, .fit = CONSOLE_WRAP), "%s%s%s%s%s%s", find->pin ? "known by " : "",
		    find->pin ?: "", find->pin ? ": " : "", find->label ?: "", find->label ? ": " : "", find->heading);
}

void render_find_of_test(const struct document_find *find, struct console_text *out)
{
	add_heading_of_test(find, out);
	if (!find->pin)
		find_lines_show(&find->body, out);
	if (find->folder.path)
		console_add(out, FORM_REPRODUCE, "%s", find->command);
}

void render_plain_find(const struct document *d, const struct document_find *find, struct buf *out)
{
	struct console_text heading = {0}, command = {0};

	if (d->kind == DOCUMENT_SUITE)
		add_heading_of_test(find, &heading);
	else
		console_say(&heading, "%s", find->heading);
	if (d->kind != DOCUMENT_SUITE || find->folder.path)
		add_reproduce(find, &command);
	console_plain(&heading, out);
	if (!find->pin)
		find_lines_text(&find->body, out);
	console_plain(&command, out);
	console_clear(&heading);
	console_clear(&command);
}

void render_text(const struct document *d, bool is_brief, struct console_text *out)
{
	for (enum document_part part = PART_LISTS; !is_brief && part <= PART_NEXT; part++)
		console_append(out, &d->part[part]);
	if (d->kind == DOCUMENT_HUNT && d->nfinds) {
		add_finds(d, out);
		console_add_gap(out);
	}
	if (is_brief) {
		console_append(out, &d->part[PART_ALERTS]);
		console_append(out, &d->part[PART_BRIEF]);
	}
}
