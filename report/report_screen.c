#include "report/report_screen.h"

#include "base/mem.h"
#include "report/find/describe.h"
#include "report/report_cause.h"
#include "report/report_disk.h"
#include "report/text/conversation_text.h"
#include "run/result.h"
#include "run/result/undone.h"
#include "store/migrate/load.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

bool report_screen_suits(const struct reporter *r, const struct trial *t)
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

void report_screen_body(const struct reporter *r, const struct trial *t, const struct console_text *head,
			const struct console_text *tail, struct console_text *out)
{
	enum { COLUMNS = 100, ROWS = 30, SPARE_ROWS = 1 /* for the prompt, or a line of the driver */ };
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
	rows += keep_stacks(&f.notes);
	rows -= MIN(console_rows(head, COLUMNS) + console_rows(tail, COLUMNS) + SPARE_ROWS, rows);
	if (r->explanation) /* like a hunt's find */
		find_lines_show(&f.notes, out);
	else
		find_lines_fit(&f.notes, COLUMNS, rows, out);
	find_record_clear(&f);
}

void report_long_parts(struct reporter *r, const struct trial *o, bool culprit)
{
	enum { POWER_LOSSES_OF_A_PASS = 5 };
	const bool is_whole = culprit || o->res.stopped;
	struct failure failure = failure_of(&o->res, NULL);
	struct find_lines lines = {0};
	struct console_text text = {0};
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
	find_lines_show(&lines, &text);
	reporter_print(r, &text);
	causes_clear(&causes);
	find_lines_clear(&lines);
	failure_clear(&failure);
}

void report_add_hints(const struct buf *hints, bool has_find, struct buf *out)
{
	for (size_t at = 0, n; at < hints->len; at += n + 1) {
		const char *hint = hints->data + at;

		n = strcspn(hint, "\n");
		if (!has_find || strncmp(hint, UNDONE_READ_HINT, strlen(UNDONE_READ_HINT)) != 0)
			buf_addf(out, "%.*s\n", (int)n, hint);
	}
}
