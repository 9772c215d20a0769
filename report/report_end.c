/* Renders a command's document at its end, and a hunt's drafts, and writes each form to its place. */
#include "report/report_run.h"

#include "base/io.h"
#include "base/printable.h"
#include "report/render/render.h"
#include "report/summary/closing.h"
#include "report/text/status_line.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

void reporter_complete_tally(const struct reporter *r, struct tally *tally)
{
	if (!tally->partial)
		value_counts_gaps(&r->values, &tally->gaps);
	/* Values of -vary that work with some seeds are not invalid, so their failed set-up may show a bug. */
	if (value_counts_doubt(&r->values))
		tally_doubt(tally, "a set-up failed in only some of the runs with the same values");
	tally->unreached = r->style == REPORT_SWEEP || r->style == REPORT_HUNT ? coverage_missing(&r->coverage) : 0;
}

/* Writes the page to `files`, which has been begun. Returns false if that fails; for a final page, after a message. */
static bool write_page_to(struct document *d, struct page_files *files)
{
	struct buf html = {0};
	bool ok;

	page_files_link(files, d);
	render_page(d, files->out.real, &html);
	ok = d->page.next_draft_ms ? report_file_draft(&files->out, &html) : page_files_end(files, &html);
	buf_clear(&html);
	return ok;
}

/* Returns the run directory of the most important find that has one, or NULL. */
static const char *first_folder(const struct document *d)
{
	for (enum find_status status = 0; status < FIND_STATUSES; status++)
		for (size_t i = 0; i < d->nfinds; i++)
			if (d->finds[i].status == status && d->finds[i].folder.exists)
				return d->finds[i].folder.unmasked;
	return NULL;
}

/*
 * Writes the final page, and also replaces the page that showed the hunt's progress with it. Returns whether the text
 * should name it. A failure changes the exit status only if -html has asked for the page.
 */
static bool write_page(struct reporter *r, bool is_passed_hunt)
{
	const char *dir = r->announces_page ? first_folder(&r->document) : NULL;
	const bool has_place = page_files_begin(&r->page, dir) ||
			       (r->announces_page && is_passed_hunt && page_files_begin_pass(&r->page));
	const bool written = has_place && write_page_to(&r->document, &r->page);

	if (r->live_page.path)
		write_page_to(&r->document, &r->live_page);
	r->page_lost = !written && r->o->html_path;
	return written && r->announces_page && (dir || is_passed_hunt || r->document.kind == DOCUMENT_SUITE);
}

static void warn_of_lost_draft(struct reporter *r, const char *path)
{
	if (!r->draft_lost)
		reporter_message(r, "warning: cannot update '%s': %s", path, strerror(errno));
	r->draft_lost = true;
}

void reporter_draft(struct reporter *r, const struct tally *tally, const struct reach *reach, int64_t pause_ms)
{
	struct document *d = &r->document;
	struct page_files *files = r->live_page.path ? &r->live_page : &r->page;
	const struct console_text notes = d->part[PART_NOTES];
	const size_t ntests = d->ntests;
	struct buf xml = {0};

	d->part[PART_NOTES] = (struct console_text){0};
	closing_draft(r, tally, reach, pause_ms);
	if (!report_file_draft(&r->finds, &d->finds_json))
		warn_of_lost_draft(r, r->o->finds_path);
	if (r->junit.real)
		render_junit(d, &xml);
	if (!report_file_draft(&r->junit, &xml))
		warn_of_lost_draft(r, r->o->junit_path);
	if (page_files_begin_draft(files) && !write_page_to(d, files))
		warn_of_lost_draft(r, files->path);
	document_rewind(d, ntests);
	console_clear(&d->part[PART_NOTES]);
	d->part[PART_NOTES] = notes;
	buf_clear(&xml);
}

static void write_job_summary(const struct document *d)
{
	const char *path = getenv("GITHUB_STEP_SUMMARY");
	FILE *file = path && *path ? fopen(path, "ae") : NULL, *out;
	struct buf text = {0};

	if (!file)
		return;
	render_job_summary(d, &text);
	out = printable_stream(file);
	fputs(text.data, out);
	fclose(out);
	fclose(file);
	buf_clear(&text);
}

/* Returns whether the report goes to the same file as the text. A later line of text could then overwrite it. */
static bool shares_output(const struct reporter *r, const struct report_file *f)
{
	return f->file && fds_share_file(fileno(f->file), fileno(r->raw));
}

/*
 * Says on standard error why a single run is no plain pass, because its report ends with the hash. An inconclusive
 * run's own line already has the reason.
 */
static void say_doubt(struct reporter *r, const struct tally *tally)
{
	struct buf why = {0};

	closing_doubt(tally, &why);
	if (why.len && (tally->empty || tally->unclear || tally->count[OUTCOME_PASSED]))
		reporter_message(r, "%s", why.data);
	buf_clear(&why);
}

void reporter_end(struct reporter *r, const struct tally *tally)
{
	const struct document *d = &r->document;
	const bool text_first = shares_output(r, &r->page.out), is_pass = closing_is_passed_hunt(r, tally);
	struct console_text text = {0};
	bool names_page;

	if (r->style == REPORT_NONE)
		return;
	status_line_hide();
	closing_end(r, tally);
	names_page = !text_first && write_page(r, is_pass);
	render_text(d, names_page && is_pass && !r->lists_all, &text); /* without a page, a pass keeps its long form */
	if (names_page)
		console_say(&text, "report: %s", r->page.path);
	reporter_print(r, &text);
	if (!r->many)
		say_doubt(r, tally);
	if (tally->done || r->o->html_path)
		write_job_summary(d);
	if (text_first || shares_output(r, &r->junit) || shares_output(r, &r->finds))
		last_line_print(&r->last_line, (int)tally_status(tally));
	if (text_first)
		write_page(r, is_pass);
}

bool reporter_end_files(struct reporter *r)
{
	struct buf xml = {0};
	bool ok;

	if (!r->document.part[PART_VERDICT].n) /* a retest, or a command that could not start */
		closing_mask(&r->document);
	if (r->junit.file)
		render_junit(&r->document, &xml);
	ok = report_file_end(&r->junit, &xml);
	ok = report_file_end(&r->finds, &r->document.finds_json) && ok;
	ok = report_file_end(&r->unreached, &r->document.unreached_json) && ok;
	buf_clear(&xml);
	return ok && !r->page_lost;
}

int reporter_write_coverage(struct reporter *r, int status)
{
	struct buf counts = {0}, gaps = {0};
	struct err e = {0};

	if (!r->reach.file)
		return status;
	if (reach_write(&r->reach, &e) < 0) {
		reporter_message(r, "%s", e.msg);
		return status == STATUS_PASS ? STATUS_HARNESS : status;
	}
	reach_text_counts(&r->reach, false, &counts);
	reach_text_gaps(&r->reach, &gaps);
	if (r->style != REPORT_HUNT && !r->o->quiet)
		reporter_message(r, "%s: %s%s%s", r->reach.path, counts.data, gaps.len ? "; " : "",
				 gaps.len ? gaps.data : "");
	buf_clear(&counts);
	buf_clear(&gaps);
	return status;
}
