#include "engine/report/report_screen.h"

#include "base/mem.h"
#include "engine/find/describe.h"
#include "engine/report/report_disk.h"
#include "engine/report/text/terminal.h"
#include "run/result.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

bool report_screen_suits(const struct reporter *r, const struct trial *t)
{
	const struct run_result *res = &t->res;
	size_t columns, rows;

	if (r->explanation)
		return t->dir && !access(t->dir, F_OK) && res->cls != CLASS_NONDETERMINISM;
	return t->dir && !access(t->dir, F_OK) && !t->as_recorded && !t->command.len && !res->stopped &&
	       verdict_status(res->cls) == STATUS_FAIL && res->cls != CLASS_NONDETERMINISM && !r->o->cfg.verbose &&
	       !r->o->fault_counts && !r->o->messages && terminal_size(r->raw, &columns, &rows);
}

static void say_other_failures(const struct run_result *res, struct find_lines *out)
{
	struct failures all = failures_of(res);
	struct buf heading = {0};

	for (size_t i = 1; i < all.n; i++) {
		buf_reset(&heading);
		find_heading(&all.v[i], false, &heading);
		find_say(out, "also: %s", heading.data);
	}
	buf_clear(&heading);
	failures_clear(&all);
}

static void say_disks(const struct run_result *res, struct find_lines *out)
{
	char *text = NULL;
	size_t n = 0;
	FILE *f = open_memstream(&text, &n);

	ENSURE(f);
	report_disks(f, &res->disks, "the run directory");
	fclose(f);
	find_say_each(out, text, 0);
	free(text);
}

/* A single run has the driver's output on the screen already, and its hints follow. */
static void add_new_lines(const struct find_record *f, bool shows_driver, bool has_hints, struct find_lines *out)
{
	const bool is_of_driver = !*f->failure.node || !strcmp(f->failure.node, "driver");
	size_t kept = out->n;

	find_record_lines(f, false, out);
	for (size_t i = kept; i < out->n; i++) {
		const struct find_line *line = &out->v[i];
		const bool is_of_failed_node =
			line->role == ROLE_OUTPUT && (line->rank == RANK_SYMPTOM || line->rank == RANK_REACTION);

		if ((line->role == ROLE_HINT && !has_hints) || (is_of_failed_node && is_of_driver && shows_driver))
			free(line->text);
		else
			out->v[kept++] = *line;
	}
	out->n = kept;
}

void report_screen_body(const struct reporter *r, const struct trial *t, const char *others, struct buf *out)
{
	enum { PROMPT_ROWS = 1 };
	const struct run_result *res = &t->res;
	struct find_record f = {.failure = failure_of(res, NULL), .dir = xstrdup(t->dir)};
	size_t columns, rows;

	if (r->explanation) {
		causes_read(&f.causes, f.dir);
		find_lines_copy(&f.notes, r->explanation);
		say_other_failures(res, &f.notes);
		if (res->cls == CLASS_CRASH && !*failure_location(&f.failure)) /* only its stack says where */
			find_say_each(&f.notes, res->details.data, 0);
	} else {
		plan_from_result(&f.plan, &res->plan);
		find_say_faults(&f.notes, &f.plan, FAULTS_UNSHRUNK, NULL);
		say_other_failures(res, &f.notes);
		say_disks(res, &f.notes);
		if (!res->judged && res->details.len) /* the stacks; the page has the checker's report */
			find_say_each(&f.notes, res->details.data, 0);
	}
	add_new_lines(&f, !r->o->quiet && !r->explanation, r->explanation, &f.notes);
	if (r->explanation)
		find_say_keep(&f, &f.notes);
	if (terminal_size(r->raw, &columns, &rows))
		find_lines_fit(&f.notes, columns, rows - MIN(terminal_rows(others, columns) + PROMPT_ROWS, rows), out);
	else
		find_lines_text(&f.notes, out);
	find_record_clear(&f);
}
