#include "engine/report/text/find_text.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "base/printable.h"
#include "base/text.h"
#include "run/result/cause.h"
#include "run/result/fault_sentence.h"
#include "run/result/symptom/symptom.h"
#include "engine/report/page/run_page.h"
#include "engine/report/text/conversation_text.h"
#include "run/result.h"
#include "engine/report/text/terminal.h"
#include "run/result/wording.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { FAULTS_SHOWN = 6 }; /* of a run that is not shrunk, or of a chain */

static void add_printable(struct buf *out, const char *text)
{
	printable_add(out, text, strlen(text));
}

/* ---- faults ---- */

static void add_sentence(const struct plan *plan, const struct plan_entry *entry, struct buf *out)
{
	struct buf sentence = {0};

	fault_sentence(plan, entry, &sentence);
	printable_add(out, sentence.data, sentence.len);
	buf_addc(out, '\n');
	buf_clear(&sentence);
}

static int by_time(const void *a, const void *b)
{
	const struct plan_entry *x = *(const struct plan_entry *const *)a, *y = *(const struct plan_entry *const *)b;
	const int64_t apart = plan_fired_at(x) - plan_fired_at(y);

	return apart ? (apart > 0) - (apart < 0) : (x > y) - (x < y);
}

/* The last faults of a chain cause the failure. The earlier ones mostly decide which node has which role by then. */
static void add_chain(const struct plan *plan, struct buf *out)
{
	const struct plan_entry **faults = xnewn(const struct plan_entry *, plan->n);
	size_t n = 0, skipped;

	plan_each(entry, plan)
		if (fault_spec_is_fault(&entry->spec))
			faults[n++] = entry;
	qsort(faults, n, sizeof(const struct plan_entry *), by_time);
	skipped = n > FAULTS_SHOWN ? n - FAULTS_SHOWN + 1 : 0;
	if (skipped)
		buf_addf(out, "    %zu earlier ones (plan.json lists them), and then:\n", skipped);
	for (size_t i = skipped; i < n; i++) {
		buf_adds(out, "    ");
		add_sentence(plan, faults[i], out);
	}
	free(faults);
}

void find_text_faults(const struct plan *plan, enum fault_claim claim, struct buf *out)
{
	const bool needed = claim != FAULTS_UNSHRUNK;
	size_t total = 0, shown = 0;

	plan_each(entry, plan)
		total += fault_spec_is_fault(&entry->spec) && (needed || plan_had_effect(entry));
	if (!total)
		return;
	buf_adds(out, !needed ? "  had" : claim == FAULTS_SUFFICE && total > 1 ? "  needs at most" : "  needs");
	buf_addf(out, " %zu fault%s", total, total == 1 ? ": " : "s:\n");
	if (needed && plan_is_chain(plan)) {
		add_chain(plan, out);
		return;
	}
	plan_each(entry, plan) {
		if (!fault_spec_is_fault(&entry->spec) ||
		    (!needed && (!plan_had_effect(entry) || shown == FAULTS_SHOWN)))
			continue;
		buf_adds(out, total == 1 ? "" : "    ");
		add_sentence(plan, entry, out);
		shown++;
	}
	if (shown < total)
		buf_addf(out, "    and %zu more; simrun shrink finds those that matter\n", total - shown);
}

void find_text_specs(const struct plan *plan, struct buf *out)
{
	struct buf spec = {0};

	plan_each(entry, plan) {
		if (!plan_had_effect(entry))
			continue;
		buf_reset(&spec);
		fault_spec_print(&entry->spec, &spec);
		buf_adds(out, "  ");
		printable_add(out, spec.data, spec.len);
		buf_addc(out, '\n');
	}
	buf_clear(&spec);
}

static int64_t first_fault_ns(const struct plan *plan)
{
	int64_t first = -1;

	plan_each(entry, plan) {
		const int64_t at = plan_mattered(entry) ? plan_fired_at(entry) : -1;

		if (at >= 0 && (first < 0 || at < first))
			first = at;
	}
	return first;
}

/* ---- the heading ---- */

struct find_text find_text_of(const struct failure_group *g)
{
	return (struct find_text){.cls = g->failure.cls,
				  .node = g->failure.node,
				  .text = g->failure.text,
				  .symptom = g->failure.symptom,
				  .count = g->count};
}

/* The message of a verdict such as a deadlock does not say which verdict it is. */
static bool needs_class(const struct find_text *f)
{
	const char *source = symptom_member(f->symptom, "source");

	if (f->cls == CLASS_PASS || f->cls == CLASS_EXIT || (*source && strcmp(source, "verdict") != 0))
		return false;
	return !strstr(f->text, verdict_class_name(f->cls));
}

void find_text_heading(const struct find_text *f, struct buf *out)
{
	if (needs_class(f))
		buf_addf(out, "%s: ", verdict_class_name(f->cls));
	if (*f->node && strcmp(f->node, "driver") != 0 && !strstr(f->text, f->node)) {
		add_printable(out, f->node);
		buf_adds(out, ": ");
	}
	if (f->as_stored)
		add_printable(out, f->text);
	else
		wording_add(WORDING_FAILURE, f->text, out);
}

void find_text_heading_of_run(const struct run_result *res, struct buf *out)
{
	struct groups groups = {0};
	struct find_text f;

	groups_add(&groups, 0, res);
	f = find_text_of(groups.v);
	find_text_heading(&f, out);
	groups_clear(&groups);
}

/* ---- the body ---- */

/* NULL if no single node has failed, as in a deadlock or an invalid history. */
static const char *failed_node(const struct find_text *f)
{
	if (*f->node)
		return f->node;
	return f->cls == CLASS_EXIT || json_array_size(json_object_get(f->symptom, "lines")) ? "driver" : NULL;
}

/*
 * The node of a timeout's busiest thread, which the caller frees; or NULL. Only the message (tracer/loop.c) has it: the
 * host's timing selects the thread, so the verdict blames no node.
 */
static char *busiest_node(const struct find_text *f)
{
	static const char lead[] = " while running ";
	const char *at = f->cls == CLASS_TIMEOUT ? strstr(f->text, lead) : NULL;
	const char *name = at ? at + strlen(lead) : "", *end = strstr(name, ": process ");

	return end ? xstrndup(name, (size_t)(end - name)) : NULL;
}

/* It points into *groups, which the caller clears. It has no node if the failure has nothing to do with output. */
static struct output_excerpt excerpt_of_run(const struct run_result *res, struct groups *groups)
{
	struct find_text f;
	bool matters;

	groups_add(groups, 0, res);
	f = find_text_of(groups->v);
	matters = f.cls == CLASS_EXIT || json_array_size(json_object_get(f.symptom, "lines"));
	return (struct output_excerpt){matters ? failed_node(&f) : NULL, f.symptom, -1, "  ", NULL, NULL};
}

void find_text_output_of_run(const struct run_result *res, int spool, struct buf *out)
{
	struct groups groups = {0};
	const struct output_excerpt x = excerpt_of_run(res, &groups);

	if (x.node)
		output_excerpt_of_spool(&x, spool, out);
	groups_clear(&groups);
}

void find_text_each_output(const struct run_result *res, int spool, output_excerpt_visitor *visit, void *ctx)
{
	struct groups groups = {0};
	const struct output_excerpt x = excerpt_of_run(res, &groups);

	if (x.node)
		output_excerpt_each(&x, spool, visit, ctx);
	groups_clear(&groups);
}

void find_text_details(const struct run_result *res, struct buf *out)
{
	for (const char *line = res->details.data, *end; line && (end = strchr(line, '\n')); line = end + 1) {
		buf_adds(out, "  ");
		printable_add(out, line, (size_t)(end - line));
		buf_addc(out, '\n');
	}
}

static json_t *load(const char *dir, const char *name)
{
	char *path = xasprintf("%s/%s", dir, name);
	json_t *j = json_load_file(path, 0, NULL);

	free(path);
	return j;
}

static const json_t *programs_of(const json_t *run, const char *role)
{
	return json_object_get(json_object_get(json_object_get(run, "config"), "scenario"), role);
}

static bool is_stored(const struct find_text *f)
{
	return f->dir && !access(f->dir, F_OK);
}

/* Appends the name of the driver, or in a run without one, of the scenario's first node or workload. */
static void add_default_node(const json_t *run, struct buf *out)
{
	const json_t *nodes = programs_of(run, "nodes");
	const json_t *first = json_array_get(json_array_size(nodes) ? nodes : programs_of(run, "workload"), 0);
	const char *name = json_string_value(json_object_get(first, "name"));

	shell_quote(out, name && !json_array_size(json_object_get(run, "argv")) ? name : "driver");
}

static void add_retry_hint(const char *dir, struct buf *out)
{
	json_t *result = load(dir, "result.json");
	const json_t *hints = json_object_get(result, "hints");

	for (size_t i = 0; i < json_array_size(hints); i++) {
		const char *hint = json_string_value(json_array_get(hints, i));

		if (hint && cause_hints_at_retry(hint, strlen(hint))) {
			buf_adds(out, "  hint: ");
			add_printable(out, hint);
			buf_adds(
				out,
				"\n  if a library sent the request and your code cannot catch the error, the bug is the library's\n");
		}
	}
	json_decref(result);
}

bool find_text_lacks_retry(const char *dir)
{
	struct buf hint = {0};
	bool lacks;

	add_retry_hint(dir, &hint);
	lacks = hint.len > 0;
	buf_clear(&hint);
	return lacks;
}

static void add_next_steps(const struct find_text *f, const char *node, const json_t *run, struct buf *out)
{
	struct buf debug = {0};

	buf_adds(out, "  page:  ");
	add_printable(out, f->dir);
	buf_adds(out, "/" RUN_PAGE_NAME "\n");
	if (!ARCH_X86_CODE) /* -gdb is refused */
		return;
	buf_adds(out, "  debug: ");
	shell_quote(&debug, program_invocation_name);
	buf_adds(&debug, " replay -gdb ");
	if (*node)
		shell_quote(&debug, node);
	else
		add_default_node(run, &debug);
	buf_addc(&debug, ' ');
	shell_quote(&debug, f->dir);
	add_printable(out, debug.data);
	buf_addc(out, '\n');
	buf_clear(&debug);
}

/* The parts of a body, in their order. */
struct body {
	struct buf cause, output;
	json_t *talk;
	struct buf hint, next_steps;
	char *output_mark; /* in the failed node's lines of output */
};

static const char *string_of(const struct buf *b)
{
	return b->len ? b->data : "";
}

static void read_body(const struct find_text *f, struct body *b)
{
	json_t *run = load(f->dir, "run.json");
	char *busiest = busiest_node(f);
	struct plan plan = {0};
	struct output_excerpt excerpt;

	buf_adds(&b->cause, f->needs ? f->needs : "");
	plan_from_dir(&plan, f->dir, &(struct err){0}); /* a run without faults has no plan */
	if (f->verbose)
		find_text_specs(&plan, &b->cause);
	b->talk = conversation_load(AT_FDCWD, f->dir, NULL);
	excerpt = (struct output_excerpt){busiest ? busiest : failed_node(f),     f->symptom,
					  f->shrunk ? first_fault_ns(&plan) : -1, "    ",
					  programs_of(run, "workload"),           b->talk};
	b->output_mark = xasprintf(" %s | ", excerpt.node ? excerpt.node : "driver");
	output_excerpt_of_dir(&excerpt, f->dir, &b->output);
	if (f->cls == CLASS_TIMEOUT && (!excerpt.node || strcmp(excerpt.node, "driver") != 0)) {
		excerpt.node = "driver"; /* its last lines say how far the test has got */
		output_excerpt_of_dir(&excerpt, f->dir, &b->output);
	}
	add_retry_hint(f->dir, &b->hint);
	add_next_steps(f, busiest ? busiest : f->node, run, &b->next_steps);
	free(busiest);
	json_decref(run);
	plan_clear(&plan);
}

static void body_clear(struct body *b)
{
	buf_clear(&b->cause);
	buf_clear(&b->output);
	json_decref(b->talk);
	buf_clear(&b->hint);
	buf_clear(&b->next_steps);
	free(b->output_mark);
}

/* ---- on one screen ---- */

/* What the heading, the command, the path of the report and the shell's prompt leave of a screen. */
static size_t rows_for_body(const struct find_text *f, const char *before, size_t columns, size_t rows)
{
	struct buf others = {0};
	size_t taken;

	for (const char *gap; (gap = strstr(before, "\n\n"));)
		before = gap + 1;
	buf_addf(&others, "%sreproduce: %s\n", before + (*before == '\n'), f->command ? f->command : "");
	taken = terminal_rows(others.data, columns) + 2;
	buf_clear(&others);
	return rows - MIN(taken, rows);
}

/* A long cause leaves half of the rows to the deciding messages. Scripts read the line about a race. */
static void offer_cause(const char *lines, size_t rows, struct screen *screen)
{
	size_t used = 0;

	for (const char *end; (end = strchr(lines, '\n')); lines = end + 1) {
		const enum line_rank rank = used < rows / 2 ? RANK_CAUSE : RANK_MORE_CAUSE;
		struct buf line = {0};
		bool stays;

		buf_addf(&line, "%.*s\n", (int)(end - lines), lines);
		stays = !used || strstr(line.data, "is preempted");
		used += terminal_rows(line.data, screen->columns);
		screen_offer(screen, stays ? RANK_ALWAYS : rank, "", &line);
	}
}

static void offer_output(const struct body *b, struct screen *screen)
{
	enum { FIRST_LINES = 2 };
	size_t own = 0;

	for (const char *lines = string_of(&b->output), *end; (end = strchr(lines, '\n')); lines = end + 1) {
		const bool is_own = memmem(lines, (size_t)(end - lines), b->output_mark, strlen(b->output_mark));
		const bool is_first = is_own && own++ < FIRST_LINES;
		struct buf line = {0};

		terminal_add_cut(lines, (is_first ? 2 : 1) * screen->columns, &line);
		buf_addc(&line, '\n');
		screen_offer(screen, is_first ? RANK_SYMPTOM : is_own ? RANK_REACTION : RANK_CONTEXT, "", &line);
	}
}

static void add_shortened(const struct body *b, size_t columns, size_t rows, struct buf *out)
{
	struct screen screen = {.columns = columns};
	struct buf end = {0};

	buf_addf(&end, "%s  shortened to fit the screen; the page has the rest\n%s", string_of(&b->hint),
		 b->next_steps.data);
	offer_cause(string_of(&b->cause), rows - MIN(rows, terminal_rows(end.data, columns)), &screen);
	offer_output(b, &screen);
	conversation_text_offer(b->talk, &screen);
	screen_offer(&screen, RANK_ALWAYS, "", &end);
	screen_fill(&screen, rows, out);
}

void find_text_body(const struct find_text *f, struct buf *out)
{
	size_t columns = 0, rows = 0;
	struct body b = {0};
	struct buf whole = {0};

	if (!is_stored(f)) {
		buf_adds(out, f->needs ? f->needs : "");
		return;
	}
	read_body(f, &b);
	buf_addf(&whole, "%s%s", string_of(&b.cause), string_of(&b.output));
	conversation_text_messages(b.talk, true, &whole);
	conversation_text_waits(b.talk, &whole);
	buf_addf(&whole, "%s%s", string_of(&b.hint), b.next_steps.data);
	if (f->terminal && !f->verbose && terminal_size(f->terminal, &columns, &rows))
		rows = rows_for_body(f, string_of(out), columns, rows);
	if (columns && terminal_rows(whole.data, columns) > rows)
		add_shortened(&b, columns, rows, out);
	else
		buf_adds(out, whole.data);
	buf_clear(&whole);
	body_clear(&b);
}

void find_text_command(const struct find_text *f, struct buf *out)
{
	if (is_stored(f))
		buf_addf(out, "reproduce: %s\n", f->command);
	else
		buf_addf(out, "%s could not be written, so this run cannot be replayed\n", f->dir);
}
