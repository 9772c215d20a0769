/* The end of a command: its closing text, its page and its job summary. A hunt also has drafts of its reports. */
#include "report/report_parts.h"

#include "base/io.h"
#include "base/mem.h"
#include "report/report_cause.h"
#include "report/report_disk.h"
#include "report/summary/ci.h"
#include "report/summary/page.h"
#include "report/summary/text.h"
#include "report/text/status_line.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static void add_counts(const struct reporter *r, const struct tally *tally, struct buf *out)
{
	if (tally->signal)
		buf_addf(out, "interrupted: ");
	if (tally->signal && tally->total != UINT64_MAX)
		buf_addf(out, "%" PRIu64 " of %" PRIu64 " %ss: ", tally->done, tally->total, reporter_unit(r));
	else
		buf_addf(out, "%" PRIu64 " %s%s: ", tally->done, reporter_unit(r), tally->done == 1 ? "" : "s");
	buf_addf(out, "%" PRIu64 " passed", tally->count[OUTCOME_PASSED]);
	if (r->o->scenario.duration_ns)
		buf_addf(out, " (%" PRIu64 " hit the time horizon)", tally->horizons);
	buf_addf(out, ", %" PRIu64 " failed", tally_bad(tally) - tally->unclear);
	if (tally->unclear)
		buf_addf(out, ", %" PRIu64 " unclear", tally->unclear);
	if (tally->known)
		buf_addf(out, ", %" PRIu64 " known", tally->known);
	if (tally->out_of_retries)
		buf_addf(out, ", %" PRIu64 " gave up", tally->out_of_retries);
	if (tally->invalid)
		buf_addf(out, ", %" PRIu64 " invalid", tally->invalid);
	if (tally->gave_up > tally->out_of_retries)
		buf_addf(out, ", %" PRIu64 " inconclusive", tally->gave_up - tally->out_of_retries);
	if (tally->unchecked)
		buf_addf(out, ", %" PRIu64 " unknown", tally->unchecked);
	if (tally->empty)
		buf_addf(out, ", %" PRIu64 " without evidence", tally->empty);
}

static void print_warnings(struct reporter *r, const struct tally *tally)
{
	for (const struct warning *w = r->warnings; w < r->warnings + r->nwarnings; w++) {
		if (!w->seeds)
			reporter_line(r, FORM_WARNING, "%s", w->text);
		else if (!tally_refutes(tally, w->text))
			reporter_line(r, FORM_WARNING, "%s (in %" PRIu64 " %s%s)", w->text, w->seeds, reporter_unit(r),
				      w->seeds == 1 ? "" : "s");
	}
}

static void print_counts(struct reporter *r, const struct tally *tally)
{
	const double rate = (double)tally->done * 1000 / (double)MAX(tally->elapsed_ms, 1);
	const int decimals = rate >= 0.1 || !tally->done ? 1 : rate >= 0.01 ? 3 : 5;
	struct buf time = {0};

	elapsed_add(&time, tally->elapsed_ms);
	fprintf(r->out, "%s in %s (%.*f %ss/s)\n", r->summary.counts.data, time.data, decimals, rate, reporter_unit(r));
	buf_clear(&time);
}

static void print_summary(struct reporter *r, const struct tally *tally)
{
	print_warnings(r, tally);
	print_counts(r, tally);
	if (r->ops.all && (!r->hunt || r->lists_all || !tally_bad(tally))) {
		reporter_print_operations(r, &r->ops);
		fputc('\n', r->out);
	}
	if (!tally_bad(tally))
		reporter_print_availability(r);
	if (tally->unchecked)
		fprintf(r->out, "%" PRIu64 " inconclusive: the history check exceeded its budget\n", tally->unchecked);
	if (r->hunt && tally->thin)
		fprintf(r->out,
			"%" PRIu64 " of the passes %s thin, with under a fifth of the first run's %" PRIu64
			" ok operations\n",
			tally->thin, tally->thin == 1 ? "is" : "are", tally->control_ops);
	if (tally->ended_early)
		fprintf(r->out,
			"%" PRIu64 " of the passes ended as soon as a restarted node had answered a few requests\n",
			tally->ended_early);
	if (tally->needs_match && !tally->found && tally->worst != STATUS_PASS)
		fputs("no seed printed a line that matches\n", r->out);
}

void reporter_complete_tally(const struct reporter *r, struct tally *tally)
{
	if (!tally->partial)
		value_counts_gaps(&r->values, &tally->gaps);
	if (value_counts_doubt(&r->values))
		tally_doubt(tally, "a set-up failed in only some of the runs with the same values");
	tally->unreached = r->many && !r->own_text && !r->silent ? coverage_missing(&r->coverage) : 0;
}

/* Whether text is printed for the console or for the page, which leaves out what it shows elsewhere. */
enum audience { TO_READER, TO_PAGE };

/*
 * Prints why the command is inconclusive, or which gaps its pass has, unless its last line will say so. For a single
 * run that goes to standard error, once, because its report ends with the hash. An inconclusive run's own line already
 * has the reason.
 */
static void print_doubt(struct reporter *r, const struct tally *tally, enum audience audience)
{
	struct buf why = {0};

	if (r->last_line.out && audience == TO_READER && !tally->signal)
		return;
	if (command_judge(tally, &why) == STATUS_PASS)
		accepted_gaps_add(&why, "", tally_accepted_gaps(tally));
	if (why.len && r->many)
		fprintf(r->out, "%s\n", why.data);
	else if (why.len && r->out != r->raw && (tally->empty || tally->unclear || tally->count[OUTCOME_PASSED]))
		reporter_message(r, "%s", why.data);
	buf_clear(&why);
}

/*
 * Prints the counts of the injected faults for a passing sweep, where they are evidence, or if an option asks for them.
 * A passing hunt has its list "tested" instead.
 */
static void print_faults(struct reporter *r, const struct tally *tally)
{
	if (!cause_tally_is_empty(&r->faults) &&
	    (r->o->cfg.verbose || r->o->fault_counts || (!r->hunt && !tally_bad(tally))))
		cause_print_tally(&r->faults, r->o->fault_counts, r->out);
	else if (cause_tally_is_empty(&r->faults) && options_ask_for_faults(r->o) && tally->done && !r->hunt)
		fprintf(r->out, "no fault was injected in any seed%s\n", WHY_NO_FAULT);
}

static void print_text(struct reporter *r, const struct buf *text)
{
	fputs(text->len ? text->data : "", r->out);
}

static void print_with_lists(struct reporter *r, const struct buf *text, enum audience audience)
{
	if (audience == TO_PAGE && text->len)
		fprintf(r->out, "%.*s%s", (int)r->lists_from, text->data, text->data + r->lists_to);
	else
		print_text(r, text);
}

static void print_totals(struct reporter *r, const struct tally *tally, enum audience audience)
{
	if (r->own_text || r->many)
		report_durable(r->out, r->o->cfg.durable);
	r->coverage.counts_runs = r->own_text || r->hunt;
	if (r->own_text) {
		if (r->o->scenario.catalog.n && audience == TO_READER)
			coverage_print(&r->coverage, r->out);
		return;
	}
	if (r->many) {
		reporter_print_auto_nodes(r);
		print_faults(r, tally);
		if (audience == TO_READER)
			coverage_print(&r->coverage, r->out);
		edges_seen_print(&r->edges, r->out);
		groups_print_as(&r->gave_up, "inconclusive runs", reporter_unit(r), r->out);
		if (!tally->decided)
			groups_print_example(&r->gave_up, reporter_unit(r), r->out);
		if (r->hunt && r->gave_up.n)
			fputs("  to replay such a run, hunt with -keep, which stores it as .simrun/hunt-SEED-RUN\n",
			      r->out);
		if (!r->hunt && audience == TO_READER)
			groups_print(&r->groups, r->out);
		print_with_lists(r, &r->hunt_scope, audience);
		value_counts_print(&r->values, true, r->out);
	}
	if (r->many || tally->signal)
		print_summary(r, tally);
}

static bool is_passed_hunt(const struct reporter *r, const struct tally *tally)
{
	return r->hunt && tally_status(tally) == STATUS_PASS && !tally->signal &&
	       !summary_count(&r->summary, FIND_MATCH);
}

/* Calls print() with the reporter's output redirected, and returns the text that it printed. The caller frees it. */
static char *captured(struct reporter *r, const struct tally *tally,
		      void (*print)(struct reporter *, const struct tally *))
{
	FILE *out = r->out, *raw = r->raw;
	char *text = NULL;
	size_t n = 0;

	r->raw = r->out = open_memstream(&text, &n);
	ENSURE(r->out);
	print(r, tally);
	fclose(r->out);
	r->out = out;
	r->raw = raw;
	return text;
}

/* Prints the finds of a hunt. Returns whether there are any. */
static bool print_finds(struct reporter *r)
{
	struct console_text text = {0};

	summary_text_finds(&r->summary, r->o->cfg.verbose, &text);
	reporter_print(r, &text);
	return r->summary.nfinds > 0;
}

/*
 * Prints the short report of a hunt that has passed: about twelve lines, after its warnings and its known or tolerated
 * finds. The HTML page has the rest.
 */
static void print_short_pass(struct reporter *r, const struct tally *tally)
{
	struct console_text text = {0};

	if (print_finds(r))
		fputc('\n', r->out);
	print_text(r, &r->hunt_caveat);
	print_warnings(r, tally);
	report_durable(r->out, r->o->cfg.durable);
	value_counts_print(&r->values, false, r->out);
	reporter_pass_warnings(r, &text);
	reporter_pass_brief(r, &text);
	reporter_print(r, &text);
}

/* Prints the long form of the report that ends a command. Returns whether it ends with a find. */
static bool print_long_closing(struct reporter *r, const struct tally *tally)
{
	struct console_text text = {0};
	struct buf limits = {0};

	print_text(r, &r->hunt_caveat);
	print_text(r, &r->totals);
	if (is_passed_hunt(r, tally))
		reporter_pass_lists(r, &text);
	reporter_print(r, &text);
	print_totals(r, tally, TO_READER);
	print_text(r, &r->incomplete);
	print_doubt(r, tally, TO_READER);
	if (is_passed_hunt(r, tally))
		reporter_pass_advice(r, &text);
	reporter_print(r, &text);
	if (r->hunt) {
		reporter_print_hints(r);
		return print_finds(r);
	}
	if (r->many && !r->own_text && r->has_culprit)
		reporter_print_repro(r);
	else if (tally_status(tally) == STATUS_PASS && !tally->signal)
		summary_text_sweep_limits(&r->summary, &limits);
	print_text(r, &limits);
	buf_clear(&limits);
	return false;
}

/*
 * Prints the report that ends a command, except for its last line. `page` is the path of the HTML report, or NULL if
 * there is none to name; a pass then keeps its long form.
 */
static void print_closing(struct reporter *r, const struct tally *tally, const char *page)
{
	if (page && is_passed_hunt(r, tally) && !r->lists_all)
		print_short_pass(r, tally);
	else if (print_long_closing(r, tally))
		fputc('\n', r->out);
	if (page)
		fprintf(r->out, "report: %s%s\n", page,
			r->hunt && r->summary.nfinds ? "  # an overview of the whole search" : "");
}

static void fill_last_line(struct reporter *r, const struct tally *tally)
{
	const struct summary *s = &r->summary;
	struct last_line *l = &r->last_line;

	last_line_count(l, tally);
	l->ms = tally->elapsed_ms;
	for (size_t i = 0; s->kind == SUMMARY_SWEEP && i < r->groups.n; i++)
		l->finds += status_is_failure(verdict_status(r->groups.v[i].failure.cls)) && !r->groups.v[i].is_unclear;
	for (size_t i = 0; s->kind != SUMMARY_SWEEP && i < s->nfinds; i++)
		l->finds += s->finds[i].status == FIND_NEW && !s->finds[i].is_unclear;
	l->known_finds = summary_count(s, FIND_KNOWN);
	l->lacks_effect = s->kind != SUMMARY_SUITE;
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		l->lacks_effect &= !r->faults.kind[kind].effective || (fault_kinds[kind].flags & KIND_NO_FAULT);
}

static void print_alerts(struct reporter *r, const struct tally *tally)
{
	print_text(r, &r->hunt_caveat);
	print_text(r, &r->incomplete);
	print_doubt(r, tally, TO_PAGE);
}

static void print_notes(struct reporter *r, const struct tally *tally)
{
	print_with_lists(r, &r->said, TO_PAGE);
	print_text(r, &r->totals);
	print_totals(r, tally, TO_PAGE);
	reporter_print_hints(r);
}

static void print_step(struct reporter *r, const struct tally *tally)
{
	struct console_text last = {0};

	if (!r->hunt) /* its finds stand for these runs */
		print_text(r, &r->verdicts);
	if (!r->hunt && r->nverdicts > VERDICT_LINES)
		fprintf(r->out, "… and %" PRIu64 " more\n", r->nverdicts - VERDICT_LINES);
	print_text(r, &r->said);
	print_closing(r, tally, NULL);
	if (r->last_line.out)
		last_line_add(&r->last_line, (int)tally_status(tally), &last);
	reporter_print(r, &last);
}

/*
 * Writes the command's final HTML summary, and also replaces the page that showed the hunt's progress with it. Returns
 * whether the summary was written. A failure changes the exit status only if -html has asked for the page.
 */
static bool write_page(struct reporter *r, const struct tally *tally, const char *dir)
{
	const bool has_place = page_files_begin(&r->page, dir) ||
			       (r->announces_page && is_passed_hunt(r, tally) && page_files_begin_pass(&r->page));
	struct summary_page page = {
		&r->summary,      tally, &r->coverage, &r->faults, r->hunt ? &r->reach : NULL, .files = &r->page,
		.cfg = &r->o->cfg};
	char *alerts, *notes;
	bool written;

	if (!has_place && !r->live_page.path)
		return false;
	alerts = captured(r, tally, print_alerts);
	page.log = notes = captured(r, tally, print_notes);
	buf_adds(&r->summary.alerts, alerts);
	written = has_place && summary_write_page(&page);
	page.files = &r->live_page;
	if (r->live_page.path)
		summary_write_page(&page);
	r->page_lost = !written && r->o->html_path;
	free(alerts);
	free(notes);
	return written;
}

static void warn_of_lost_draft(struct reporter *r, const char *path)
{
	if (!r->draft_lost)
		reporter_message(r, "warning: cannot update '%s': %s", path, strerror(errno));
	r->draft_lost = true;
}

/*
 * Marks the JUnit report and the file of -finds as unfinished. The line for -finds has the form of a find, so that a
 * reader that does not know the key "unfinished" takes it for a new one.
 */
static void mark_unfinished(struct reporter *r, const char *why)
{
	summary_add_test(&r->summary, "verdict", OUTCOME_ERROR, "unfinished", why);
	buf_addf(&r->finds_text,
		 "{\"message\":\"%s\",\"unfinished\":true,\"causes\":[],\"runs\":0,"
		 "\"matched_output\":false,\"shrunk\":false,\"lacks_retry\":false,\"tolerated\":false}\n",
		 why);
}

/*
 * Adds a failed JUnit test case for each new find that has none yet. A run gets its own test case only once its failure
 * is confirmed, which may wait for its shrinking.
 */
static void add_pending_failures(struct summary *s)
{
	for (const struct summary_find *find = s->finds; find < s->finds + s->nfinds; find++) {
		bool is_pending = find->status == FIND_NEW;

		for (size_t i = 0; is_pending && i < s->ntests; i++)
			is_pending = s->tests[i].run != find->run;
		if (is_pending)
			summary_add_test(s, "unexplained", OUTCOME_FAILED, "unfinished", find->heading.data)->run =
				find->run;
	}
}

void reporter_draft(struct reporter *r, const struct tally *tally, const struct reach *reach, int64_t pause_ms)
{
	struct summary *s = &r->summary;
	struct page_files *files = r->live_page.path ? &r->live_page : &r->page;
	char *notes = captured(r, tally, print_warnings);
	const size_t ntests = s->ntests;
	struct buf xml = {0};

	add_pending_failures(s);
	s->elapsed_ms = tally->elapsed_ms;
	add_counts(r, tally, &s->counts);
	mark_unfinished(r, "the hunt is still running, or was killed");
	if (!report_file_draft(&r->finds, &r->finds_text))
		warn_of_lost_draft(r, r->o->finds_path);
	if (r->junit.real)
		xml = summary_junit(s);
	if (!report_file_draft(&r->junit, &xml))
		warn_of_lost_draft(r, r->o->junit_path);
	if (page_files_begin_draft(files) &&
	    !summary_write_page(&(struct summary_page){s, tally, &r->coverage, &r->faults, reach, notes, files,
						       &r->o->cfg, pause_ms}))
		warn_of_lost_draft(r, files->path);
	summary_rewind(s, ntests);
	buf_reset(&r->finds_text);
	buf_clear(&xml);
	free(notes);
}

/* Returns whether the report goes to the same file as the text. A later line of text could then overwrite it. */
static bool shares_output(const struct reporter *r, const struct report_file *f)
{
	return f->file && fds_share_file(fileno(f->file), fileno(r->raw));
}

void reporter_end(struct reporter *r, const struct tally *tally)
{
	struct summary *s = &r->summary;
	const char *dir = r->announces_page ? summary_first_dir(s) : NULL;
	const bool names_page = dir || (r->announces_page && (s->kind == SUMMARY_SUITE || is_passed_hunt(r, tally)));
	const bool text_first = shares_output(r, &r->page.out);

	if (r->silent)
		return;
	status_line_hide();
	reach_end(&r->reach);
	if (s->kind != SUMMARY_SUITE)
		add_counts(r, tally, &s->counts);
	if (s->kind == SUMMARY_SWEEP)
		summary_end_sweep(s, &r->groups);
	if (r->many && !r->hunt && !r->own_text)
		summary_add_sweep_limits(s, r->o, &r->faults, tally);
	summary_add_verdict(s, tally, &r->coverage);
	if (r->hunt && (tally->signal || tally->worst == STATUS_HARNESS) && !tally_bad(tally))
		mark_unfinished(r, "a signal or an error has ended the hunt");
	fill_last_line(r, tally);
	print_closing(r, tally, !text_first && write_page(r, tally, dir) && names_page ? r->page.path : NULL);
	fflush(r->out);
	if (getenv("GITHUB_STEP_SUMMARY") && (tally->done || r->o->html_path)) {
		char *text = captured(r, tally, print_step);

		summary_write_step(s, tally, text);
		free(text);
	}
	if (text_first || shares_output(r, &r->junit) || shares_output(r, &r->finds))
		last_line_print(&r->last_line, (int)tally_status(tally));
	if (text_first) {
		fflush(r->raw);
		write_page(r, tally, dir);
	}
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
	if (!r->hunt && !r->o->quiet)
		reporter_message(r, "%s: %s%s%s", r->reach.path, counts.data, gaps.len ? "; " : "",
				 gaps.len ? gaps.data : "");
	buf_clear(&counts);
	buf_clear(&gaps);
	return status;
}
