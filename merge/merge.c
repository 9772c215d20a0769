#include "merge/merge.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/printable.h"
#include "base/tmpdir.h"
#include "merge/selection.h"
#include "report/summary/shard_part.h"
#include "run/result.h"
#include "search/flaky/suite_report.h"
#include "search/flaky/test_journal.h"
#include "search/explain/finds/finds.h"
#include "store/journal/header.h"
#include "store/journal/record.h"
#include "store/pack/folder.h"
#include "store/rundir/rundir.h"
#include "trial/worker.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { UNFINISHED_LINES = 20 };

struct merge {
	const struct selection *selection;
	struct reporter reporter;
	struct tally tally;
	struct finds finds;
	int spool;
	uint64_t behaviours;  /* the most that a shard has seen */
	uint64_t absent_dirs; /* run directories that are not on this machine */
};

/* ---- the runs ---- */

static bool same_file(const char *a, const char *b)
{
	struct stat x, y;

	return !stat(a, &x) && !stat(b, &y) && x.st_dev == y.st_dev && x.st_ino == y.st_ino;
}

/*
 * Returns the path of a run directory on this machine, which the caller frees. A shard's .simrun may have been copied
 * or mounted under any name, so the directory is first looked for two levels above the journal. If it is not there, the
 * result is the path that the journal has `recorded`.
 */
static char *locate_run_directory(const char *journal, const char *recorded)
{
	char *above = xasprintf("%.*s../..", (int)(basename(journal) - journal), journal),
	     *root = realpath(above, NULL);
	char *moved = xasprintf("%s/%s", root ? root : above, basename(recorded));

	free(above);
	free(root);
	if (!access(moved, F_OK) && !same_file(moved, recorded))
		return moved;
	free(moved);
	return xstrdup(recorded);
}

/*
 * Merges the finds that the last line of a shard's journal lists for the run that `line` describes. Each find has its
 * own path, because shrinking may have moved it to another directory.
 */
static void add_listed_finds(struct merge *m, const struct attempt *a, const json_t *line, const struct trial *o)
{
	const json_t *list = json_object_get(a->end, "find_list");

	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *entry = json_array_get(list, i);
		struct find *find;
		char *dir;

		if (!json_equal(json_object_get(entry, "index"), json_object_get(line, "index")) ||
		    !json_integer_value(json_object_get(entry, "count")) || !(find = find_from_json(entry)))
			continue;
		dir = find->record.dir ? locate_run_directory(a->path, find->record.dir) : xstrdup("");
		find_set_dir(find, dir);
		find->run = o->run;
		finds_merge(&m->finds, find, &o->res);
		free(dir);
	}
}

/* Merges the shard's pinned finds that none of its runs reproduced. */
static void add_unseen_finds(struct merge *m, const struct attempt *a)
{
	const json_t *list = json_object_get(a->end, "find_list");

	for (size_t i = 0; i < json_array_size(list); i++) {
		struct find *find = find_from_json(json_array_get(list, i));

		if (find && find->pin && !find->count)
			finds_merge(&m->finds, find, NULL);
		else if (find)
			find_free(find);
	}
}

/*
 * Counts a run towards the find for its group of runs with the same symptom, and creates that find from the group's
 * first run. This is for shards that recorded no list of finds, as a killed one does not. The run's `line` may say what
 * the find needs.
 */
static void add_by_symptom(struct merge *m, const json_t *line, struct trial *o, size_t group)
{
	struct find *find = finds_of_group(&m->finds, group);
	char *needs = json_exact_text(json_object_get(line, "needs"));

	if (!find || find->pin) {
		find = finds_append(&m->finds, find_new(&m->finds.groups.v[group].failure, o, o->dir ? o->dir : ""));
		find_add_group(find, group);
		find_say_each(&find->record.notes, ROLE_CAUSE, needs, 2);
	}
	find_count(find, o->run);
	free(needs);
}

static void add_finds(struct merge *m, const struct attempt *a, const json_t *line, struct trial *o)
{
	groups_add(&m->finds.groups, o->run, &o->res);
	add_listed_finds(m, a, line, o);
	if (o->dir)
		folder_replay_command(&o->command, o->dir);
	for (size_t g = 0; g < m->finds.groups.n; g++) {
		const struct find *find;

		if (!failure_shown_by(&m->finds.groups.v[g].failure, &o->res))
			continue;
		if (!json_object_get(a->end, "find_list") && !o->known)
			add_by_symptom(m, line, o, g);
		find = finds_of_group(&m->finds, g);
		if (find && !o->command.len)
			buf_add(&o->command, find->record.command.data, find->record.command.len);
	}
}

static void report_run(struct merge *m, const struct journal_run *run, const json_t *line, struct trial *o)
{
	char *recorded = json_exact_text(json_object_get(line, "dir"));
	struct reporter *r = &m->reporter;

	o->dir = recorded ? locate_run_directory(run->attempt->path, recorded) : NULL;
	m->absent_dirs += o->dir && access(o->dir, F_OK) < 0;
	o->index = m->tally.done;
	o->control = json_object_get(line, "control");
	o->members = json_incref(json_object_get(line, "result"));
	tally_add(&m->tally, o);
	m->tally.elapsed_ms = MAX(m->tally.elapsed_ms, run->ms);
	r->start_ms = sweep_now_ms() - m->tally.elapsed_ms;
	if (r->style == REPORT_HUNT) {
		o->run = m->tally.done;
		o->behaviours = m->behaviours = MAX(m->behaviours, o->behaviours);
		json_object_set_new(o->members, "shard", json_integer((json_int_t)run->attempt->shard));
	}
	if (r->style == REPORT_HUNT && outcome_is_bad(&o->res))
		add_finds(m, run->attempt, line, o);
	if (verdict_status(o->res.cls) == STATUS_FAIL && !ftruncate(m->spool, 0) && !lseek(m->spool, 0, SEEK_SET))
		record_load_output(line, o->cfg.output_fd = m->spool);
	reporter_note_excused(r, o, false);
	reporter_trial(r, o);
	free(recorded);
}

static void report_runs(struct merge *m)
{
	for (size_t i = 0; i < m->selection->nruns; i++) {
		const struct journal_run *run = m->selection->runs[i];
		json_t *line = attempt_line(run);
		struct trial o;

		if (record_load(line, &o)) {
			report_run(m, run, line, &o);
		} else {
			reporter_message(&m->reporter, "'%s' changed during the merge", run->attempt->path);
			tally_worsen(&m->tally, STATUS_HARNESS);
		}
		trial_clear(&o);
		json_decref(line);
	}
}

/* ---- the tests of simrun flaky ---- */

static void locate_finds(struct merge *m, const struct attempt *a, const struct finds *finds)
{
	for (size_t i = 0; i < finds->n; i++) {
		char *dir = finds->v[i]->record.dir ? locate_run_directory(a->path, finds->v[i]->record.dir) : NULL;

		if (dir)
			find_set_dir(finds->v[i], dir);
		m->absent_dirs += dir && access(dir, F_OK) < 0;
		free(dir);
	}
}

static void report_tests(struct merge *m)
{
	const struct selection *s = m->selection;
	struct test_record *tests = xnewn(struct test_record, s->nruns + 1);
	const enum fail_on fail_on = s->fails_on_likely ? FAIL_ON_LIKELY : FAIL_ON_ANY;
	struct listing listing = {0};
	size_t n = 0;

	for (size_t i = 0; i < s->nruns; i++) {
		const struct attempt *a = s->runs[i]->attempt;
		json_t *line = attempt_line(s->runs[i]);

		if (test_journal_load(&tests[n], &listing, json_object_get(line, "test"))) {
			locate_finds(m, a, &tests[n].finds);
			suite_report_judge(&m->tally, fail_on, &tests[n]);
			m->tally.found |= tests[n++].matched;
		} else {
			reporter_message(&m->reporter, "a test in '%s' is damaged; run the shard again", a->path);
			tally_worsen(&m->tally, STATUS_HARNESS);
		}
		json_decref(line);
	}
	if (n)
		suite_report(&m->reporter, &m->tally, fail_on, tests, n);
	else
		reporter_say(&m->reporter, "the shards have no test\n");
	while (n)
		test_record_clear(&tests[--n]);
	free(tests);
	listing_clear(&listing);
}

/* ---- the shards ---- */

static bool is_missing(const struct attempt *a)
{
	return !a;
}

/* Returns whether a shard must run again, because its journal `a` is missing (NULL), damaged or unfinished. */
static bool is_open(const struct attempt *a)
{
	return !a || !attempt_finished(a);
}

/* Appends the numbers of the shards for which `matches` is true, as in "2,5-7". Returns how many there are. */
static uint64_t list_shards(const struct selection *s, bool (*matches)(const struct attempt *a), struct buf *out)
{
	uint64_t count = 0;

	for (uint64_t k = 0; k < s->shards; k++) {
		const uint64_t first = k;

		if (!matches(s->counted[k]))
			continue;
		while (k + 1 < s->shards && matches(s->counted[k + 1]))
			k++;
		buf_addf(out, "%s%" PRIu64, count ? "," : "", first + 1);
		if (k > first)
			buf_addf(out, "-%" PRIu64, k + 1);
		count += k - first + 1;
	}
	return count;
}

static void describe_unfinished(const struct selection *s, const struct attempt *a, struct buf *out)
{
	const char *error = json_string_value(json_object_get(a->end, "error"));

	if (s->suite)
		buf_adds(out, "unfinished: ");
	else
		buf_addf(out, "unfinished after %zu %s%s: ", a->nruns, s->hunt ? "run" : "seed",
			 a->nruns == 1 ? "" : "s");
	if (a->damaged_line)
		buf_addf(out, "line %zu of %s is damaged", a->damaged_line, a->path);
	else if (attempt_ended_by(a, "signal"))
		buf_adds(out, "it was interrupted");
	else if (attempt_ended_by(a, "baseline"))
		buf_adds(out, "its run without faults is inconclusive");
	else if (error && *error)
		printable_add(out, error, strlen(error));
	else
		buf_adds(out, "it was killed, or is still running");
}

/* Reports the missing and unfinished shards in the text, the HTML page and JUnit, and lists them in *open. */
static void report_open_shards(struct merge *m, struct buf *open)
{
	const struct selection *s = m->selection;
	struct console_text *out = &m->reporter.document.part[PART_ALERTS];
	struct buf text = {0};
	const uint64_t count = list_shards(s, is_open, open);
	unsigned lines = 0;

	if (!count)
		return;
	console_say(out, "INCOMPLETE %" PRIu64 " of %" PRIu64 " shards did not finish: %s", count, s->shards,
		    open->data);
	if (list_shards(s, is_missing, &text))
		console_say(out, "  missing: shard%s %s", strpbrk(text.data, ",-") ? "s" : "", text.data);
	for (uint64_t k = 0; k < s->shards; k++) {
		const struct attempt *a = s->counted[k];
		char name[32];

		if (!is_open(a))
			continue;
		buf_reset(&text);
		if (a)
			describe_unfinished(s, a, &text);
		snprintf(name, sizeof name, "shard %" PRIu64, k + 1);
		summary_add_test(&m->reporter.document, name, OUTCOME_ERROR, "incomplete", a ? text.data : "missing");
		if (a && lines++ < UNFINISHED_LINES)
			console_say(out, "  %s is %s", name, text.data);
		if (a && attempt_ended_by(a, "error"))
			tally_worsen(&m->tally, STATUS_HARNESS);
	}
	tally_doubt(&m->tally, "not every shard has finished");
	m->tally.partial = true;
	buf_clear(&text);
}

/*
 * Reports a hunt's finds and what it tested. Each shard has its own lists of what it tested. These differ little, so
 * the report uses those of the shard with the most runs.
 */
static void describe_hunt(struct merge *m)
{
	const struct selection *s = m->selection;
	const struct attempt *longest = NULL;

	for (uint64_t k = 0; k < s->shards; k++)
		if (s->counted[k] && s->counted[k]->end && (!longest || s->counted[k]->nruns > longest->nruns))
			longest = s->counted[k];
	if (longest)
		shard_part_join_scope(&m->reporter.document, longest->end, longest->shard, longest->nruns);
	for (uint64_t k = 0; k < s->shards; k++)
		if (s->counted[k])
			add_unseen_finds(m, s->counted[k]);
	finds_report(&m->finds, &m->reporter);
}

/*
 * Adds to the tally what a shard says that it did not test, from the last line of its journal. An item that several
 * shards have is listed once.
 */
static void add_gaps(struct tally *tally, const struct attempt *a)
{
	char *text = json_exact_text(json_object_get(a->end, "gaps"));

	gaps_load(&tally->gaps, text ?: "");
	gaps_remove(&tally->gaps, GAP_ALL_SKIPPED, NULL); /* of a suite; other shards may have run tests */
	free(text);
}

/* Adds the totals in the last line of each shard's journal to the tally, and prints the end of the report. */
static void conclude(struct merge *m, struct buf *open)
{
	const struct selection *s = m->selection;
	struct tally *tally = &m->tally;

	for (uint64_t k = 0; k < s->shards; k++)
		if (s->counted[k]) {
			add_gaps(tally, s->counted[k]);
			shard_part_join(&m->reporter, tally, s->counted[k]->end);
			tally->enough |= attempt_ended_by(s->counted[k], "failures");
			tally->time_over |= attempt_ended_by(s->counted[k], "time");
			tally->elapsed_ms = MAX(tally->elapsed_ms, journal_elapsed_ms(s->counted[k]->end));
		}
	if (s->suite)
		report_tests(m);
	tally->total = tally->done;
	report_open_shards(m, open);
	if (!tally->done)
		tally_doubt(tally, "the shards have made no run");
	reporter_complete_tally(&m->reporter, tally);
	if (s->hunt)
		describe_hunt(m);
	for (size_t i = 0; i < s->notes.n; i++)
		reporter_message(&m->reporter, "%s", s->notes.v[i]);
	if (m->absent_dirs)
		reporter_message(&m->reporter,
				 "warning: %" PRIu64 " run directories are not here; copy the whole " RUNDIR_PARENT
				 " of each shard",
				 m->absent_dirs);
	reporter_end(&m->reporter, tally);
}

static int report(const struct selection *s, struct report_options *options, struct buf *open, struct err *e)
{
	const enum report_style style = s->suite ? REPORT_SEARCH : s->hunt ? REPORT_HUNT : REPORT_SWEEP;
	struct merge m = {.selection = s, .spool = unnamed_file(e)};
	struct last_line last = {0};
	int status = STATUS_HARNESS;

	if (m.spool < 0)
		return status;
	if (reporter_init(&m.reporter, &options->run, style, e) == 0) {
		tally_expect(&m.tally, &options->run, true);
		if (s->suite) /* each test has its own gaps */
			m.tally.wants_faults = FAULTS_UNWANTED;
		m.tally.needs_match = s->needs_match;
		coverage_know(&m.reporter.coverage, &options->catalog);
		if (!s->suite)
			report_runs(&m);
		m.reporter.last_line.out = m.reporter.raw;
		conclude(&m, open);
		last = m.reporter.last_line;
		status = reporter_write_coverage(&m.reporter, tally_status(&m.tally));
	}
	if (!reporter_clear(&m.reporter) && !*e->msg) {
		err_set(e, 0, "cannot write the whole report");
		status = STATUS_HARNESS;
	}
	last_line_print(&last, status);
	finds_clear(&m.finds);
	tally_clear(&m.tally);
	close(m.spool);
	return status;
}

static int merge_attempts(const struct merge_request *request, struct attempts *list, struct buf *open, struct err *e)
{
	struct report_options options = {0};
	struct selection selection;
	int status = STATUS_USAGE;

	if (selection_make(&selection, list, e) == 0) {
		if (report_options_load(&options, json_object_get(list->v[0]->header, "report"), e) < 0) {
			err_wrap(e, "%s", list->v[0]->path);
		} else {
			options.run.json_path = request->json_path;
			options.run.junit_path = request->junit_path;
			options.run.html_path = request->html_path;
			options.run.finds_path = request->finds_path;
			options.run.coverage_path = request->coverage_path;
			options.run.fault_counts = request->fault_counts;
			options.run.accepted_gaps |= request->accepted_gaps;
			status = report(&selection, &options, open, e);
		}
		report_options_clear(&options);
	}
	selection_clear(&selection);
	return status;
}

int merge_shards(const struct merge_request *request, struct buf *open)
{
	struct attempts list = {0};
	struct err e = {0};
	int status = STATUS_UNKNOWN;

	for (size_t i = 0; i < request->paths.n && status != STATUS_USAGE; i++)
		if (attempts_add(&list, request->paths.v[i], &e) < 0)
			status = STATUS_USAGE;
	if (status != STATUS_USAGE && list.n)
		status = merge_attempts(request, &list, open, &e);
	else if (status != STATUS_USAGE)
		err_set(&e, 0, "all shards are missing: '%s' has no journal", request->paths.v[0]);
	if (*e.msg)
		printable_error(e.msg);
	attempts_clear(&list);
	return status;
}
