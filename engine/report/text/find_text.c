#include "engine/report/text/find_text.h"

#include "base/mem.h"
#include "base/printable.h"
#include "base/text.h"
#include "run/result/cause.h"
#include "run/result/fault_sentence.h"
#include "run/result/symptom/symptom.h"
#include "engine/report/page/run_page.h"
#include "engine/report/text/conversation_text.h"
#include "run/result.h"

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
	add_printable(out, f->text);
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
	buf_adds(out, "/" RUN_PAGE_NAME "\n  debug: ");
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

void find_text_body(const struct find_text *f, struct buf *out)
{
	struct plan plan = {0};
	struct output_excerpt excerpt;
	json_t *run, *talk;
	char *busiest;

	buf_adds(out, f->needs ? f->needs : "");
	if (!is_stored(f))
		return;
	plan_from_dir(&plan, f->dir, &(struct err){0}); /* a run without faults has no plan */
	if (f->verbose)
		find_text_specs(&plan, out);
	run = load(f->dir, "run.json");
	busiest = busiest_node(f);
	talk = conversation_load(AT_FDCWD, f->dir, NULL);
	excerpt = (struct output_excerpt){busiest ? busiest : failed_node(f),     f->symptom,
					  f->shrunk ? first_fault_ns(&plan) : -1, "    ",
					  programs_of(run, "workload"),           talk};
	output_excerpt_of_dir(&excerpt, f->dir, out);
	if (f->cls == CLASS_TIMEOUT && (!excerpt.node || strcmp(excerpt.node, "driver") != 0)) {
		excerpt.node = "driver"; /* its last lines say how far the test has got */
		output_excerpt_of_dir(&excerpt, f->dir, out);
	}
	conversation_text_messages(talk, true, out);
	conversation_text_waits(talk, out);
	json_decref(talk);
	add_retry_hint(f->dir, out);
	add_next_steps(f, busiest ? busiest : f->node, run, out);
	free(busiest);
	json_decref(run);
	plan_clear(&plan);
}

void find_text_command(const struct find_text *f, struct buf *out)
{
	if (is_stored(f))
		buf_addf(out, "reproduce: %s\n", f->command);
	else
		buf_addf(out, "%s could not be written, so this run cannot be replayed\n", f->dir);
}
