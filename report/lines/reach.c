#include "report/lines/reach.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "base/printable.h"
#include "trial/tally.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { GAP_NAMES_MAX = 3 };

int reach_open(struct reach *r, const char *path, bool takes_lines, struct err *e)
{
	*r = (struct reach){.takes_lines = takes_lines, .path = path};
	if (path && takes_lines && !ARCH_X86_CODE)
		return err_set(e, 0, "-coverage is not supported on " ARCH_NAME "; use an x86-64 host for it");
	if (path && !(r->file = fopen(path, "we")))
		return err_set(e, errno, "cannot write '%s'", path);
	if (takes_lines && ARCH_X86_CODE)
		line_store_open(!path); /* a report needs the sources, but a tracefile may go to another host */
	return 0;
}

void reach_add_run(struct reach *r, const struct trial *t)
{
	struct observed seen;

	observed_view(&t->res.observed, &seen);
	if (outcome_of(&t->res) == OUTCOME_PASSED)
		outages_add(&r->outages, &seen);
	unreached_add_run(&r->unreached, &seen);
	unnoticed_add(&r->unnoticed, t, &r->outages, &r->output);
}

void reach_end(struct reach *r)
{
	if (r->ended)
		return;
	r->ended = true;
	if (r->takes_lines)
		line_table_add_store(&r->table);
	branches_find(&r->table, &r->branches);
	unreached_find(&r->unreached, &r->table);
	rare_output_end(&r->output);
}

int reach_write(struct reach *r, struct err *e)
{
	FILE *file = r->file;
	struct buf gaps = {0};
	bool failed;

	if (!file)
		return 0;
	reach_end(r);
	line_table_write_lcov(&r->table, file);
	failed = ferror(file);
	r->file = NULL;
	if (fclose(file) || failed)
		return err_set(e, errno, "cannot write '%s'", r->path);
	if (r->table.nfiles)
		return 0;
	reach_text_gaps(r, &gaps);
	err_set(e, 0, "'%s' is empty: %s; %s", r->path, gaps.len ? gaps.data : "no run has taken line coverage",
		r->takes_lines ? "it needs a C, C++, Rust or Go program with line tables (-g)"
			       : "give the shards -coverage");
	buf_clear(&gaps);
	return -1;
}

void reach_clear(struct reach *r)
{
	if (r->file)
		fclose(r->file);
	unreached_clear(&r->unreached);
	branches_clear(&r->branches);
	line_table_clear(&r->table);
	rare_output_clear(&r->output);
	free(r->requests.v);
	unnoticed_clear(&r->unnoticed);
	*r = (struct reach){0};
}

struct explored reach_explored(const struct reach *r, const struct explored *of_search)
{
	const uint64_t *count = r->table.count, ran = count[LINE_AFTER_FAULT] + count[LINE_WITHOUT_FAULT];
	struct explored all = *of_search;

	all.row[EXPLORED_LINES] = (struct explored_count){ran, ran + count[LINE_NOT_RUN]};
	return all;
}

/* ---- text ---- */

static void add_printable(struct buf *out, const char *text)
{
	printable_add(out, text, strlen(text));
}

void reach_text_counts(const struct reach *r, bool by_faults, struct buf *out)
{
	const uint64_t *count = r->table.count, ran = count[LINE_AFTER_FAULT] + count[LINE_WITHOUT_FAULT];

	if (!r->table.nfiles)
		return;
	buf_addf(out, "%" PRIu64 " of %" PRIu64 " source lines ran", ran, ran + count[LINE_NOT_RUN]);
	if (by_faults)
		buf_addf(out, ", %" PRIu64 " of them only under faults", count[LINE_AFTER_FAULT]);
}

void reach_text_missing(const struct reach *r, struct buf *out)
{
	const size_t n = r->branches.missing_sources;

	if (n)
		buf_addf(out, "no branches are listed for %zu source file%s that this host lacks", n,
			 n == 1 ? "" : "s");
}

void reach_text_gaps(const struct reach *r, struct buf *out)
{
	static const enum line_gap order[] = {LINES_TOO_MANY, LINES_NOT_BY_DEFAULT, LINES_NO_SOURCES, LINES_INTERPRETED,
					      LINES_STRIPPED};
	const char *separator = "no line coverage of ";

	if (r->takes_lines && !ARCH_X86_CODE)
		buf_adds(out, "no line coverage on " ARCH_NAME);
	for (size_t k = 0; k < ARRAY_LEN(order); k++) {
		size_t n = 0;

		for (const struct table_gap *g = r->table.gaps; g < r->table.gaps + r->table.ngaps; g++)
			if (g->why == order[k] && n++ < GAP_NAMES_MAX) {
				buf_adds(out, n > 1 ? ", " : separator);
				add_printable(out, g->name);
			}
		if (n > GAP_NAMES_MAX)
			buf_addf(out, " and %zu more", n - GAP_NAMES_MAX);
		if (n)
			buf_addf(out, " (%s)", line_gap_reason(order[k]));
		separator = n ? "; " : separator;
	}
}

void reach_text_branch(const struct branch *b, struct buf *out)
{
	const char *text = b->source.v[b->telling - b->first];

	add_printable(out, basename(b->path));
	buf_addf(out, ":%" PRIu32 "  ", b->telling);
	add_printable(out, text + strspn(text, " \t"));
}

void reach_text_output(const struct output_line *line, struct buf *out)
{
	if (line->runs == 1)
		buf_addf(out, "only run %" PRIu64 ": ", line->first_run);
	else
		buf_addf(out, "run %" PRIu64 " and %" PRIu64 " more: ", line->first_run, line->runs - 1);
	add_printable(out, line->node);
	buf_adds(out, " | ");
	add_printable(out, line->text);
}
