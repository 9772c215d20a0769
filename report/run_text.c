#include "report/run_text.h"

#include "base/mem.h"
#include "base/printable.h"
#include "base/text.h"
#include "report/find/describe.h"
#include "report/page/page_find.h"
#include "report/report_cause.h"
#include "report/report_disk.h"
#include "report/report_links.h"
#include "report/report_parts.h"
#include "report/text/conversation_text.h"
#include "run/result.h"
#include "run/result/gave_up.h"
#include "run/result/undone.h"
#include "run/spool.h"
#include "run/vary/values.h"
#include "store/migrate/load.h"
#include "store/rundir/pages.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* ---- the verdict ---- */

static enum exit_status shown_status(const struct run_result *res)
{
	return outcome_of(res) == OUTCOME_UNDECIDED || outcome_unclear(res) ? STATUS_UNKNOWN : verdict_status(res->cls);
}

static const char *verdict_word(const struct run_result *res)
{
	if (res->cls == CLASS_SETUP)
		return "INVALID";
	if (res->cls == CLASS_INCONCLUSIVE)
		return "INCONCLUSIVE";
	if (res->stopped)
		return "STOPPED";
	return status_word(shown_status(res));
}

/* Appends the line of the verdict, which ends with `words`, and the run's values of -vary. */
static void add_verdict(const struct trial *t, struct console_form form, const char *words, struct console_text *out)
{
	const struct run_result *res = &t->res;
	json_t *values = trial_values(t);
	char *setting = values_text(values);
	const size_t first = out->n;
	struct buf real = {0};

	elapsed_add(&real, res->real_ms);
	console_say(out, "%s %s %" PRIu64 "  %" PRId64 ".%06" PRId64 "s virtual, %s real%s", verdict_word(res),
		    t->run ? "run" : "seed", t->run ? t->run : t->cfg.seed, res->virtual_ns / 1000000000,
		    res->virtual_ns / 1000 % 1000000, real.data, words);
	out->v[first].form = form;
	if (*setting)
		console_say(out, "  values: %s", setting);
	buf_clear(&real);
	free(setting);
	json_decref(values);
}

/* Appends what the verdict line says about a run that has passed, or nothing. */
static void add_words_of_pass(const struct trial *t, struct buf *out)
{
	if (t->res.horizon)
		buf_adds(out, "  hit the time horizon (the scenario's duration is over)");
	if (*t->res.no_evidence)
		buf_adds(out, "  no evidence that anything was tested");
	if (t->res.matched_output)
		buf_adds(out, "  output matched");
	else if (t->checked)
		buf_adds(out, "  two runs, no difference");
}

void run_text_verdict(const struct reporter *r, const struct trial *t, struct console_text *out)
{
	const struct run_result *res = &t->res;
	const bool has_ids = r->style != REPORT_HUNT || r->o->cfg.verbose; /* a find has sentences in their place */
	struct buf words = {0}, faults = {0};

	if (res->cls == CLASS_PASS)
		add_words_of_pass(t, &words);
	else
		buf_addf(&words, "  %s: ", verdict_class_name(res->cls));
	if (res->cls == CLASS_NONDETERMINISM) /* its message has several lines */
		buf_adds(&words, res->message);
	else if (res->cls != CLASS_PASS)
		printable_add(&words, res->message, strlen(res->message));
	if (has_ids && res->cls != CLASS_NONDETERMINISM)
		cause_add_faults(&faults, res);
	if (faults.len)
		buf_addf(&words, "  [faults: %s]", faults.data);
	add_verdict(t, verdict_form(NULL, shown_status(res)), words.data ?: "", out);
	if (has_ids && res->cls != CLASS_NONDETERMINISM && cause_history(res))
		console_add(out, FORM("also:", .indent = 2), "%s", cause_history(res));
	buf_clear(&words);
	buf_clear(&faults);
}

static void add_hash(const struct run_result *res, unsigned indent, struct console_text *out)
{
	console_add(out, FORM(.indent = indent), "determinism hash %016" PRIx64 " over %" PRIu64 " host calls",
		    res->hash, res->calls);
}

/* ---- what to do about a run that has not passed ---- */

void run_text_hints(const struct reporter *r, const struct trial *t, struct console_text *out)
{
	const bool has_find = r->style == REPORT_HUNT || r->explanation; /* which has some hints itself */
	const struct buf *hints = &t->res.hints;

	for (size_t at = 0, n; t->res.cls != CLASS_PASS && at < hints->len; at += n + 1) {
		const char *hint = hints->data + at;

		n = strcspn(hint, "\n");
		if (!has_find || strncmp(hint, UNDONE_READ_HINT, strlen(UNDONE_READ_HINT)) != 0)
			console_add(out, FORM_HINT, "%.*s", (int)n, hint);
	}
	if (!has_find && t->res.cls != CLASS_PASS)
		console_add_each(out, FORM_HINT, gave_up_hint(t->res.gave_up));
	if (!has_find && r->many)
		console_add_each(out, FORM_HINT, outcome_setting(&t->res));
}

void run_text_commands(const struct reporter *r, const struct trial *t, const char *command, struct console_text *out)
{
	struct buf simrun = {0};

	shell_quote(&simrun, program_invocation_name);
	if (t->dir && !t->command.len && t->res.faults.len && verdict_status(t->res.cls) == STATUS_FAIL)
		console_say(out, "to see which faults it needs: %s shrink seed-%" PRIu64 "%s", simrun.data, t->cfg.seed,
			    r->o->faults_by_default ? "  # to run without faults, add -faults none" : "");
	console_add(out, FORM_REPRODUCE, "%s", command);
	buf_clear(&simrun);
}

/* ---- a single run ---- */

static int stop_at_other_node(void *ctx, const struct spool_line *line)
{
	return strcmp(line->node, "driver") && !line->is_log ? -1 : 0;
}

/* Appends the lines on the run's links and nodes. */
static void add_surroundings(const struct reporter *r, const struct trial *t, struct console_text *out)
{
	struct buf text = {0};

	report_links(&t->res.links, &text);
	reporter_add_auto_nodes(r, &text);
	/* A server's first lines are the driver's, and are shown. Without a word on the others, it would look stuck. */
	if (r->auto_nodes.n && !t->cfg.verbose && !r->o->quiet && t->cfg.output_fd >= 0 &&
	    spool_each(t->cfg.output_fd, UINT64_MAX, stop_at_other_node, NULL) < 0)
		buf_adds(&text, "what a server prints after it has become a node is hidden; -v shows it\n");
	console_take(out, &text);
}

/* Returns whether the failed run is shown like a find. With -v, and in a replay, it gets the long form. */
static bool suits_short_form(const struct reporter *r, const struct trial *t)
{
	const struct run_result *res = &t->res;

	if (r->explanation)
		return t->dir && !access(t->dir, F_OK) && res->cls != CLASS_NONDETERMINISM;
	return t->dir && !access(t->dir, F_OK) && !t->as_recorded && !t->command.len && !res->stopped &&
	       verdict_status(res->cls) == STATUS_FAIL && res->cls != CLASS_NONDETERMINISM && !r->o->cfg.verbose &&
	       !r->o->fault_counts && !r->o->messages && !r->o->trace_path;
}

static void say_other_failures(const struct run_result *res, struct find_lines *out)
{
	struct failures all = failures_of(res);
	struct buf heading = {0};

	for (size_t i = 1; i < all.n; i++) {
		buf_reset(&heading);
		find_heading(&all.v[i], false, &heading);
		find_say_as(out, ROLE_ALSO, "%s", heading.data);
	}
	buf_clear(&heading);
	failures_clear(&all);
}

/*
 * Returns whether this line of a failure's explanation repeats something that the output of a single run already shows,
 * such as its verdict line.
 */
static bool is_repetition(const struct reporter *r, const struct trial *t, const struct failure *failure,
			  const struct find_line *line)
{
	const bool is_of_driver = !*failure->node || !strcmp(failure->node, "driver");

	if (r->explanation)
		return false;
	if (line->role == ROLE_CRASH) /* the details have the whole stack */
		return t->res.cls == CLASS_CRASH;
	if (line->role == ROLE_WAIT) /* the details have these stacks too */
		return verdict_is_blocked(t->res.cls);
	if (line->role == ROLE_OUTPUT) /* the driver's output is printed as the run goes */
		return is_of_driver && !r->o->quiet && (line->rank == RANK_SYMPTOM || line->rank == RANK_REACTION);
	return line->role == ROLE_HINT && line->rank == RANK_ALWAYS && t->res.gave_up; /* the closing lines have it */
}

static void add_record_lines(const struct reporter *r, const struct trial *t, struct find_record *f)
{
	struct find_lines lines = {0};

	find_record_lines(f, false, &lines);
	for (size_t i = 0; i < lines.n; i++)
		if (!is_repetition(r, t, &f->failure, &lines.v[i]))
			find_lines_copy(&f->notes, &(struct find_lines){&lines.v[i], 1});
	find_lines_clear(&lines);
}

/* Marks the lines of stack traces so that they are shown beyond the limit of rows, and returns their number. */
static size_t keep_stacks(struct find_lines *lines)
{
	size_t n = 0;

	for (struct find_line *line = lines->v; line < lines->v + lines->n; line++)
		if (line->role == ROLE_STACKS) {
			line->rank = RANK_ALWAYS;
			n++;
		}
	return n;
}

/*
 * Returns whether the run's details are only the checker's report, for which its counterexample can stand. A replay
 * that differs from its recording says so in its details.
 */
static bool has_only_checker_details(const struct trial *t)
{
	return t->res.judged && !json_object_get(t->members, "replay_outcome");
}

/* Appends the lines between the verdict and the run directory, for a report of about 30 rows in all. */
static void add_short_body(const struct reporter *r, const struct trial *t, struct console_text *out)
{
	enum { COLUMNS = 100, ROWS = 24 };
	const struct run_result *res = &t->res;
	struct find_record f = {.failure = failure_of(res, NULL), .dir = xstrdup(t->dir)};
	size_t rows = ROWS;

	if (r->explanation) {
		causes_read(&f.causes, f.dir);
		find_lines_copy(&f.notes, r->explanation);
		find_say_keep(&f, &f.notes);
	} else {
		plan_from_result(&f.plan, &res->plan);
		find_say_injected(&f.notes, &f.plan, failure_time(res), NULL);
		report_disks(&res->disks, "the run directory", SIZE_MAX, &f.notes);
		if (!has_only_checker_details(t) && res->details.len) /* the page has the checker's report */
			find_say_each(&f.notes, ROLE_STACKS, res->details.data, 0);
	}
	if (*res->stayed_down || res->guessed_hang) /* the symptom alone does not say why the run has not passed */
		find_say_as(&f.notes, ROLE_REASON, "%s", res->message);
	say_other_failures(res, &f.notes);
	add_record_lines(r, t, &f);
	page_find_write(f.dir, &f.notes);
	rows += keep_stacks(&f.notes);
	if (r->explanation) /* like a hunt's find */
		find_lines_show(&f.notes, out);
	else
		find_lines_fit(&f.notes, COLUMNS, rows, out);
	find_record_clear(&f);
}

/* Appends a run's counterexample or stacks, what power losses did to files, its causes and its messages. */
static void add_long_body(const struct reporter *r, const struct trial *o, bool culprit, struct console_text *out)
{
	enum { POWER_LOSSES_OF_A_PASS = 5 };
	const bool is_whole = culprit || o->res.stopped;
	struct failure failure = failure_of(&o->res, NULL);
	struct find_lines lines = {0};
	struct causes causes = {0};
	const char *details = o->res.details.len ? o->res.details.data : "";

	if (r->explanation)
		find_lines_copy(&lines, r->explanation);
	if (r->o->cfg.verbose || !has_only_checker_details(o) || !find_say_counterexample(&lines, &failure, NULL))
		find_say_each(&lines, ROLE_STACKS, details, 0);
	report_disks(&o->res.disks, is_whole ? "the run directory" : NULL,
		     is_whole || r->o->cfg.verbose ? SIZE_MAX : POWER_LOSSES_OF_A_PASS, &lines);
	causes_from_json(&causes, o->as_recorded ? o->cfg.causes : NULL);
	find_say_causes(&lines, &causes);
	conversation_lines_of_run(&o->res, r->o->messages, &lines);
	find_lines_show(&lines, out);
	causes_clear(&causes);
	find_lines_clear(&lines);
	failure_clear(&failure);
}

/* Appends the long form of a single run's report, without the lines that end it. */
static void add_long_form(const struct reporter *r, const struct trial *t, bool is_culprit, struct console_text *out)
{
	const struct run_result *res = &t->res;
	struct buf text = {0};

	console_add_each(out, FORM(NULL), r->explanation ? r->explanation_title : NULL);
	run_text_verdict(r, t, out);
	if (!res->judged) /* the verdict line has it */
		groups_text_symptoms(res, NULL, "", &text);
	console_take(out, &text);
	add_long_body(r, t, is_culprit, out);
	if (res->ops.all && res->cls == CLASS_PASS && !res->stopped && !*res->no_evidence) {
		reporter_add_operations(&res->ops, &text);
		buf_adds(&text, res->inconclusive ? "; inconclusive: the history check exceeded its budget"
						  : "; the history has no violation");
		console_take(out, &text);
	}
	availability_text(&r->availability, out);
	add_surroundings(r, t, out);
	console_add_each(out, FORM_WARNING, res->warnings.data);
	if ((is_culprit || res->stopped) && res->tail.len && !r->o->messages)
		buf_addf(&text, "trace:\n%s", res->tail.data);
	console_take(out, &text);
	if (!cause_add_run(r->o, res, &text) && options_ask_for_faults(r->o) && !res->stopped)
		buf_addf(&text, "faults: none was injected%s\n", WHY_NO_FAULT);
	if (t->dir)
		buf_addf(&text, "run folder: %s\npage: %s/" RUN_PAGE_NAME "\n", t->dir, t->dir);
	console_take(out, &text);
}

static void add_short_form(const struct reporter *r, const struct trial *t, struct console_text *out)
{
	struct buf text = {0};

	buf_adds(&text, "  ");
	find_heading_of_run(&t->res, &text);
	add_verdict(t, FORM(.colour = CONSOLE_RED, .fit = CONSOLE_WRAP), text.data, out);
	buf_reset(&text);
	console_add_each(out, FORM(NULL), r->explanation ? r->explanation_title : NULL);
	add_short_body(r, t, out);
	if (!r->explanation)
		add_surroundings(r, t, out);
	console_add_each(out, FORM_WARNING, t->res.warnings.data);
	if (t->res.idle_faults.len && r->o->faults.plan.n && !r->o->faults.is_plan) /* an aimed fault has missed */
		cause_add_run(r->o, &t->res, &text);
	buf_addf(&text, "run folder: %s\n", t->dir);
	console_take(out, &text);
}

void run_text_alone(const struct reporter *r, const struct trial *t, bool is_culprit, struct console_text *out)
{
	struct buf text = {0};

	coverage_text(&r->coverage, "seed", &text);
	edges_seen_text(&r->edges, &text);
	console_take(out, &text);
	if (is_culprit && suits_short_form(r, t))
		add_short_form(r, t, out);
	else
		add_long_form(r, t, is_culprit, out);
	console_append(out, &r->culprit.hints);
	console_append(out, &r->culprit.commands);
	if (t->as_recorded)
		console_say(out, "the same run as recorded");
	add_hash(&t->res, 0, out);
}

/* ---- one of many runs ---- */

void run_text_among_many(const struct reporter *r, const struct trial *t, bool is_culprit, uint64_t alike,
			 struct console_text *out)
{
	enum { SHOWN_OF_A_GROUP = 3 };
	const bool is_verbose = r->o->cfg.verbose, is_sweep = r->style == REPORT_SWEEP;
	struct buf text = {0};

	run_text_verdict(r, t, out);
	if (is_verbose)
		console_add_each(out, FORM(.indent = 2), t->res.details.data);
	else if (alike > SHOWN_OF_A_GROUP)
		return;
	groups_text_symptoms(&t->res, NULL, "  ", &text);
	if (is_culprit && is_sweep && !is_verbose) /* a hunt shows the output with its finds */
		find_output_of_run(&t->res, t->cfg.output_fd, &text);
	if (t->dir)
		buf_addf(&text, "  run folder: %s\n", t->dir);
	if (t->dir && is_sweep) /* a hunt's find has the page, and shrinking will change the hash */
		buf_addf(&text, "  page: %s/" RUN_PAGE_NAME "\n", t->dir);
	console_take(out, &text);
	if (is_sweep)
		add_hash(&t->res, 2, out);
}
