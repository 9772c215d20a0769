#include "report/find/describe.h"

#include "arch/arch.h"
#include "base/duration.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/printable.h"
#include "base/text.h"
#include "judge/outcome.h"
#include "report/availability.h"
#include "report/find/clock_hint.h"
#include "report/find/debug_files.h"
#include "report/find/source_lines.h"
#include "report/find/stacks.h"
#include "report/find/suspect.h"
#include "report/find/timeline.h"
#include "report/page/run_page.h"
#include "report/text/conversation_text.h"
#include "run/config/switch_spec.h"
#include "run/result.h"
#include "run/result/conversation/exchanges.h"
#include "run/result/failed_calls.h"
#include "run/result/fault_sentence.h"
#include "run/result/gave_up.h"
#include "run/result/undone.h"
#include "store/migrate/load.h"
#include "symptom/example.h"
#include "symptom/symptom.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { FAULTS_SHOWN = 6 }; /* the most faults listed for a run that is not shrunk, or for a chain */

/* ---- notes ---- */

static void say_fault(struct find_lines *out, enum line_role role, const char *lead, const struct plan *plan,
		      const struct plan_entry *entry, const json_t *events)
{
	struct buf sentence = {0};

	fault_sentence(plan, entry, events, &sentence);
	find_say_as(out, role, "%s%s", lead, sentence.data);
	buf_clear(&sentence);
}

static bool is_active_at(const struct plan_entry *entry, int64_t ns)
{
	return entry->outcome.applied == 1 && fault_spec_duration(&entry->spec) > ns - plan_fired_at(entry);
}

void find_say_injected(struct find_lines *out, const struct plan *plan, int64_t failure_ns, const json_t *events)
{
	size_t n, shown = 0;
	const struct plan_entry **faults = timeline_faults(plan, failure_ns, &n);
	bool *is_shown = xnewn(bool, n + 1);

	/* The active faults get their lines first, and then the latest of the others. */
	for (int wants_active = failure_ns < INT64_MAX; wants_active >= 0; wants_active--)
		for (size_t i = n; i-- && shown < FAULTS_SHOWN;)
			if (!is_shown[i] && (!wants_active || is_active_at(faults[i], failure_ns))) {
				is_shown[i] = true;
				shown++;
			}
	if (n > shown)
		find_say_as(out, ROLE_FAULTS, "%zu had an effect, among them:", n);
	else if (n > 1)
		find_say_as(out, ROLE_FAULTS, "simrun injected these %zu; the failure may not need them all:", n);
	for (size_t i = 0; i < n; i++) {
		const bool is_active = failure_ns < INT64_MAX && is_active_at(faults[i], failure_ns);
		const char *count = n > 1 ? "  " : "1 had an effect: ";
		char *lead = is_active ? xasprintf("%s(active at the failure, %.3fs) ", count, (double)failure_ns / 1e9)
				       : xstrdup(count);

		if (is_shown[i])
			say_fault(out, ROLE_FAULTS, lead, plan, faults[i], events);
		free(lead);
	}
	free(is_shown);
	free(faults);
}

void find_say_needed(struct find_lines *out, const struct plan *plan, bool are_fewest, const json_t *events)
{
	size_t total = 0, n = 0;
	const struct plan_entry **chain = plan_is_chain(plan) ? timeline_faults(plan, INT64_MAX, &n) : NULL;
	const size_t skipped = n > FAULTS_SHOWN ? n - FAULTS_SHOWN + 1 : 0;

	plan_each(entry, plan)
		total += fault_spec_is_fault(&entry->spec);
	if (total > 1)
		find_say_as(out, ROLE_NEEDED, "needs %s%zu faults:", are_fewest ? "" : "at most ", total);
	/* The last faults of a chain cause the failure. The earlier ones mostly decide which node has which role. */
	if (skipped)
		find_say_as(out, ROLE_NEEDED,
			    "  %zu earlier ones (plan.json lists them), and then:", total - n + skipped);
	for (size_t i = skipped; i < n; i++)
		say_fault(out, ROLE_NEEDED, "  ", plan, chain[i], events);
	plan_each(entry, plan)
		if (!n && fault_spec_is_fault(&entry->spec))
			say_fault(out, ROLE_NEEDED, total > 1 ? "  " : "", plan, entry, events);
	free(chain);
}

void find_quote_faults(struct find_record *f)
{
	json_t *events = conversation_load(AT_FDCWD, f->dir, "all");
	struct find_lines notes = {0};

	find_say_injected(&notes, &f->plan, INT64_MAX, events);
	ENSURE(!f->shrunk && notes.n <= f->notes.n);
	if (notes.n < f->notes.n)
		find_lines_copy(&notes, &(struct find_lines){f->notes.v + notes.n, f->notes.n - notes.n});
	find_lines_clear(&f->notes);
	f->notes = notes;
	json_decref(events);
}

void find_say_specs(struct find_lines *out, const struct plan *plan)
{
	struct buf spec = {0};

	plan_each(entry, plan) {
		if (!plan_had_effect(entry))
			continue;
		buf_reset(&spec);
		fault_spec_print(&entry->spec, &spec);
		find_say_as(out, ROLE_NOTE, "%s", spec.data);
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

/*
 * Returns whether the heading must begin with the failure's class. The message of a verdict such as a deadlock does not
 * say which verdict it is.
 */
static bool needs_class(const struct failure *f)
{
	const char *source = json_text_at(f->symptom, "source");

	if (f->cls == CLASS_PASS || f->cls == CLASS_EXIT || (*source && strcmp(source, "verdict") != 0))
		return false;
	return !strstr(f->text, verdict_class_name(f->cls));
}

static bool add_example(const json_t *symptom, const json_t *events, struct buf *out)
{
	struct buf text = {0};
	const bool has_example = example_heading(symptom, events, &text);

	if (has_example)
		printable_add(out, text.data, text.len);
	buf_clear(&text);
	return has_example;
}

void find_heading(const struct failure *f, bool as_stored, struct buf *out)
{
	const char *heading = as_stored ? "" : json_text_at(f->symptom, "heading");

	if (!as_stored && add_example(f->symptom, NULL, out))
		return;
	if (needs_class(f) && !strstr(heading, verdict_class_name(f->cls)))
		buf_addf(out, "%s: ", verdict_class_name(f->cls));
	if (*f->node && strcmp(f->node, "driver") != 0 && !strstr(*heading ? heading : f->text, f->node)) {
		printable_add(out, f->node, strlen(f->node));
		buf_adds(out, ": ");
	}
	/* The text of a checker's failure goes on with the verdict, which may be about another violation. */
	if (!*heading)
		heading = !as_stored && json_object_get(f->symptom, "example") ? json_text_at(f->symptom, "text")
									       : f->text;
	printable_add(out, heading, strlen(heading));
}

void find_record_heading(const struct find_record *f, struct buf *out)
{
	json_t *events = f->dir && json_object_get(f->failure.symptom, "example")
				 ? conversation_load(AT_FDCWD, f->dir, "all")
				 : NULL;

	if (!add_example(f->failure.symptom, events, out))
		find_heading(&f->failure, false, out);
	json_decref(events);
}

void find_heading_of_run(const struct run_result *res, struct buf *out)
{
	struct failure f = failure_of(res, NULL);

	find_heading(&f, false, out);
	failure_clear(&f);
}

/* ---- the body ---- */

/* Returns the name of the node that failed, or NULL if no single node did, as in a deadlock or an invalid history. */
static const char *failed_node(const struct failure *f)
{
	if (*f->node)
		return f->node;
	return f->cls == CLASS_EXIT || json_array_size(json_object_get(f->symptom, "lines")) ? "driver" : NULL;
}

void find_each_output(const struct run_result *res, int spool, output_excerpt_visitor *visit, void *ctx)
{
	struct failure f = failure_of(res, NULL);

	if (f.cls == CLASS_EXIT || json_array_size(json_object_get(f.symptom, "lines")))
		output_excerpt_each(&(struct output_excerpt){failed_node(&f), f.symptom, .fault_ns = -1}, spool, visit,
				    ctx);
	failure_clear(&f);
}

static void print_output(void *out, const struct spool_line *line, enum output_reason reason)
{
	buf_adds(out, "  ");
	output_excerpt_format(line, out);
	buf_addc(out, '\n');
}

void find_output_of_run(const struct run_result *res, int spool, struct buf *out)
{
	find_each_output(res, spool, print_output, out);
}

static const json_t *programs_of(const json_t *run, const char *role)
{
	return json_object_get(json_object_get(json_object_get(run, "config"), "scenario"), role);
}

/*
 * For a timeout, returns the node of the busiest thread, which the caller frees. Returns NULL for other failures, and
 * if the result has a long wait of the driver, which says more.
 */
static char *busiest_node(const struct find_record *f, const json_t *result)
{
	const char *stored = json_text_at(result, "busiest_node");

	if (f->failure.cls != CLASS_TIMEOUT || json_count_at(result, "waits_since_ns"))
		return NULL;
	return *stored ? xstrdup(stored) : NULL;
}

static const char *retry_hint(const char *dir)
{
	json_t *result = stored_load(AT_FDCWD, dir, STORED_RESULT);
	const enum gave_up how = gave_up_load(result);

	json_decref(result);
	return gave_up_hint(how);
}

/* Adds the hint that names the setting which accepts the failure of the stored run, if there is such a setting. */
static void add_setting_hint(const char *dir, struct find_lines *out)
{
	json_t *result = stored_load(AT_FDCWD, dir, STORED_RESULT);
	struct run_result res = {0};

	/* If another node is blamed, the timeline has a hint for the server that stayed down. */
	if (result_verdict_from_json(result, &res) && outcome_setting(&res) &&
	    (!*res.stayed_down || !strcmp(res.stayed_down, json_text_at(result, "node"))))
		find_say_as(out, ROLE_HINT, "%s", outcome_setting(&res));
	json_decref(result);
}

static void add_retry_hint(const char *dir, struct find_lines *out)
{
	const char *hint = retry_hint(dir);

	if (!hint)
		return;
	find_say_as(out, ROLE_HINT, "%s", hint);
	find_say_as(out, ROLE_HINT,
		    "if a library sent the request and your code cannot catch the error, the bug is the library's");
}

/*
 * Adds the hint on debug symbols. If a crash or deadlock has no location in its heading, because its stacks have no
 * names, the stacks in result.json are checked too.
 */
static void add_lines_hint(const struct find_record *f, struct find_lines *out)
{
	const struct failure *failure = &f->failure;
	const bool lacks_frame = !*failure_location(failure) &&
				 (failure->cls == CLASS_CRASH ||
				  (failure->cls == CLASS_DEADLOCK && !json_object_get(failure->symptom, "heading")));
	json_t *result = lacks_frame ? stored_load(AT_FDCWD, f->dir, STORED_RESULT) : NULL;
	char *details = json_dumps(json_object_get(result, "details"), 0);

	debug_files_hint(f, details ?: "", out);
	free(details);
	json_decref(result);
}

bool find_lacks_retry(const char *dir)
{
	return retry_hint(dir);
}

static void add_next_steps(const char *dir, const char *node, struct find_lines *out)
{
	struct buf text = {0};

	buf_addf(&text, "%s/" RUN_PAGE_NAME, dir);
	find_lines_add(out, ROLE_PAGE, RANK_ALWAYS, text.data);
	buf_reset(&text);
	debug_files_command("replay", &text);
	buf_adds(&text, "-gdb ");
	shell_quote(&text, node);
	buf_addc(&text, ' ');
	shell_quote(&text, dir);
	if (ARCH_X86_CODE) /* otherwise -gdb is refused */
		find_lines_add(out, ROLE_DEBUG, RANK_ALWAYS, text.data);
	buf_clear(&text);
}

void find_say_keep(const struct find_record *f, struct find_lines *out)
{
	struct buf program = {0}, dir = {0};

	if (!f->dir || access(f->dir, F_OK) || verdict_status(f->failure.cls) != STATUS_FAIL)
		return;
	shell_quote(&program, program_invocation_name);
	shell_quote(&dir, f->dir);
	find_say_as(out, ROLE_RETEST, "%s retest %s", program.data, dir.data);
	find_say_as(out, ROLE_KEEP, "%s pin %s bug.pin.json", program.data, dir.data);
	out->v[out->n - 1].rank = RANK_CONTEXT; /* a full screen needs its row for the timeline, and the page has it */
	buf_clear(&program);
	buf_clear(&dir);
}

struct quotation {
	struct find_lines *out;
	const char *node;        /* that failed */
	bool has_counterexample; /* which says more than the checker's message in the output */
	bool is_brief;
	bool is_explained; /* by a verified cause, so the lines that are merely rare add nothing */
};

/*
 * Makes a detail of each earlier line of output that the last line repeats, unless that is a detail itself. `n` is the
 * length of the last line without its time.
 */
static void hide_repeated_output(struct find_lines *lines, size_t n)
{
	const struct find_line *last = &lines->v[lines->n - 1];
	const char *repeated = last->text + strlen(last->text) - n;

	for (struct find_line *line = lines->v; !last->is_detail && line < last; line++) {
		const char *end = line->text + strlen(line->text) - MIN(n, strlen(line->text));

		/* The name of one node can be the end of another's. */
		line->is_detail |=
			line->role == ROLE_OUTPUT && !strcmp(end, repeated) && (end == line->text || end[-1] == ' ');
	}
}

static void quote_output(void *ctx, const struct spool_line *line, enum output_reason reason)
{
	struct quotation *q = ctx;
	enum line_rank rank = reason >= OUTPUT_ERROR    ? RANK_EXCEPTION
			      : reason == OUTPUT_RARE   ? RANK_UNUSUAL
			      : reason == OUTPUT_DETAIL ? RANK_REACTION
							: RANK_CONTEXT;
	struct buf text = {0};

	if (q->has_counterexample && line->time_ns < 0)
		return;
	if (reason == OUTPUT_LAST && !strcmp(line->node, q->node))
		rank = RANK_SYMPTOM;
	output_excerpt_format(
		&(struct spool_line){.time_ns = -1, .node = line->node, .text = line->text, .len = line->len}, &text);
	find_lines_add_at(q->out, ROLE_OUTPUT, rank, line->time_ns, text.data)->is_detail =
		q->is_brief && q->is_explained && (reason == OUTPUT_RARE || reason == OUTPUT_ERROR);
	if (q->is_brief)
		hide_repeated_output(q->out, text.len);
	buf_clear(&text);
}

static bool has_counterexample(const struct failure *f)
{
	return json_array_size(json_object_get(json_object_get(f->symptom, "example"), "counterexample"));
}

static void add_output(const struct find_record *f, struct output_excerpt excerpt, bool verbose, struct find_lines *out)
{
	struct quotation q = {out, excerpt.node ?: "driver", has_counterexample(&f->failure), .is_brief = !verbose};

	for (size_t i = 0; i < f->causes.n; i++)
		q.is_explained |= f->causes.v[i].proved && !f->causes.v[i].is_unverified;
	excerpt.adds_driver = f->failure.cls == CLASS_TIMEOUT; /* its last lines say how far the test has got */
	output_excerpt_of_dir(&excerpt, f->dir, quote_output, &q);
}

/*
 * Returns the virtual time at which the history violated its model, or 0 if the symptom is not such a violation. Later
 * output is only about the shutdown.
 */
static int64_t end_of_violation(const json_t *symptom, const json_t *result)
{
	return json_object_get(symptom, "example") ? json_count_at(json_object_get(result, "violation"), "at_ns") : 0;
}

/* Adds one operation of a counterexample, with its server if the run's messages identify that. */
static void say_operation(struct find_lines *out, const json_t *op, const struct exchanges *exchanges)
{
	const int64_t call_ns = json_count_at(op, "call_ns"), return_ns = json_count_at(op, "return_ns");
	const struct turn *request = exchange_of_operation(exchanges, op);
	char answer[48] = "outcome unknown";

	if (return_ns)
		snprintf(answer, sizeof answer, "answered %.4fs", (double)return_ns / 1e9);
	find_say_as(out, ROLE_HISTORY, "    sent %.4fs, %s  client %s%s%s", (double)call_ns / 1e9, answer,
		    json_text_at(op, "text"), request ? " on " : "", request ? request->to : "");
}

bool find_say_counterexample(struct find_lines *out, const struct failure *f, const char *dir)
{
	const json_t *example = json_object_get(f->symptom, "example");
	const json_t *ops = json_object_get(example, "counterexample"), *op;
	bool is_minimal = json_flag_at(example, "is_minimal");
	struct exchanges exchanges;
	json_t *events;

	if (!json_array_size(ops))
		return false;
	for (size_t i = 0; (op = json_array_get(ops, i)); i++)
		is_minimal &= !json_flag_at(op, "is_context");
	find_say_as(out, ROLE_HISTORY, "%scounterexample%s:", is_minimal ? "minimal " : "",
		    json_flag_at(example, "is_realtime") ? " to linearizability" : "");
	events = dir ? conversation_load(AT_FDCWD, dir, "all") : NULL;
	exchanges_index(&exchanges, events);
	for (size_t i = 0; (op = json_array_get(ops, i)); i++)
		say_operation(out, op, &exchanges);
	exchanges_clear(&exchanges);
	json_decref(events);
	return true;
}

/* Adds a note for each cause with the options with which simrun verified its fix. */
static void say_remedies(const struct causes *causes, struct find_lines *out)
{
	for (size_t i = 0; i < causes->n; i++) {
		struct buf options = {0};

		remedy_options_text(causes->v[i].remedy, &options);
		if (options.len)
			find_say_as(out, ROLE_NOTE, "the run with the fix had %s", options.data);
		buf_clear(&options);
	}
}

static bool has_fault_line(const struct excerpt *messages)
{
	for (size_t i = 0; i < messages->n; i++)
		if (!strcmp(json_text_at(messages->v[i].event, "kind"), "fault"))
			return true;
	return false;
}

/*
 * Returns whether the find's report should list the messages between nodes. A counterexample already lists the
 * operations that matter, so the messages around it would only distract, unless a fault has hit a single message.
 */
static bool shows_messages(const struct find_record *f, const struct plan *plan)
{
	plan_each(entry, plan)
		if (entry->spec.kind->flags & KIND_MESSAGE)
			return true;
	return !has_counterexample(&f->failure);
}

/*
 * Adds a line if the failure occurred while a fault was still active, because the fault's own sentence gives its
 * planned length.
 */
static void say_early_failure(const struct plan *plan, int64_t failure_ns, struct find_lines *out)
{
	struct buf time = {0};

	plan_each(entry, plan)
		if (!time.len && failure_ns < INT64_MAX && fault_spec_is_fault(&entry->spec) &&
		    plan_fired_at(entry) <= failure_ns && is_active_at(entry, failure_ns))
			sentence_add_time(&time, failure_ns);
	if (time.len)
		find_say_as(out, ROLE_NEEDED, "the failure occurs at %s, before %s has ended", time.data,
			    plan->n > 1 ? "every fault" : "this fault");
	buf_clear(&time);
}

static bool lists_needed_faults(const struct find_lines *notes)
{
	for (size_t i = 0; i < notes->n; i++)
		if (notes->v[i].role == ROLE_NEEDED)
			return true;
	return false;
}

/* Adds why the history is invalid. The reason cites lines of the history, so it begins with the path of that file. */
static void say_reason(const struct find_record *f, struct find_lines *out)
{
	const char *reason = json_text_at(json_object_get(f->failure.symptom, "example"), "reason");
	char *path = f->dir ? xasprintf("%s/history.jsonl", f->dir) : NULL;

	if (*reason && path && !access(path, F_OK))
		find_say_as(out, ROLE_REASON, "in %s: %s", path, reason);
	else if (*reason)
		find_say_as(out, ROLE_REASON, "%s", reason);
	free(path);
}

void find_record_lines(const struct find_record *f, bool verbose, struct find_lines *out)
{
	const json_t *symptom = f->failure.symptom;
	struct thread_focus focus = {.failure = &f->failure};
	struct plan plan = {0};
	struct excerpt messages;
	json_t *run, *result, *events, *shown;
	char *busiest, *suspect;
	int64_t failure_ns;

	/* Add the parts that need no run directory. */
	say_reason(f, out);
	find_say_counterexample(out, &f->failure, f->dir);
	find_quote_sources(f, out);
	if (!f->dir || access(f->dir, F_OK))
		return;
	/* Load the run directory, and choose the messages to show. */
	run = stored_load(AT_FDCWD, f->dir, STORED_RUN);
	result = stored_load(AT_FDCWD, f->dir, STORED_RESULT);
	events = conversation_load(AT_FDCWD, f->dir, "all");
	messages = excerpt_choose(events, symptom);
	plan_from_dir(&plan, f->dir, &(struct err){0}); /* a run without faults has no plan */
	if (!verbose && !shows_messages(f, &plan))
		messages.n = 0;
	shown = json_array();
	for (size_t i = 0; i < messages.n; i++)
		json_array_append(shown, messages.v[i].event);
	busiest = busiest_node(f, result);
	failure_ns = failure_time_in_json(result);
	if (f->shrunk && has_counterexample(&f->failure))
		say_early_failure(&plan, failure_ns, out);
	if (lists_needed_faults(&f->notes))
		timeline_add_early_ends(&plan, events, failure_ns, out);
	if (verbose) {
		find_say_specs(out, &plan);
		say_remedies(&f->causes, out);
	}
	availability_say_failure(result, out);
	/* Build the timeline. */
	if (!has_fault_line(&messages))
		timeline_add_faults(&plan, failure_ns, out);
	timeline_add_steps(result, failure_ns, out);
	timeline_add_from_trace(f, failure_ns, out);
	conversation_effect_lines(events, !failed_calls_of(&f->causes), !has_counterexample(&f->failure), out);
	add_output(f,
		   (struct output_excerpt){busiest ?: failed_node(&f->failure), symptom, first_fault_ns(&plan),
					   end_of_violation(symptom, result), programs_of(run, "workload"), shown,
					   .adds_unusual = true, .usual = f->usual_output,
					   .test_end_ns = messages.test_end_ns},
		   verbose, out);
	focus.failure_ns = failure_ns;
	exchanges_index(&focus.exchanges, events);
	conversation_lines(&messages, verbose ? NULL : &focus, out);
	stacks_add_leftover(result, out);
	stacks_add_crash(result, out);
	stacks_add_blocked(result, verbose ? NULL : &focus, out);
	exchanges_clear(&focus.exchanges);
	stacks_add_double_closes(result, out);
	/* Add the hints and the next steps. */
	if (strcmp(json_text_at(symptom, "source"), "checker") != 0) /* no retry would remove a violation */
		add_retry_hint(f->dir, out);
	add_setting_hint(f->dir, out);
	if (failure_is_undone_read(&f->failure))
		find_lines_add(out, ROLE_HINT, RANK_ALWAYS, UNDONE_READ_HINT);
	if (failure_is_of_lease(&f->failure))
		clock_hint_add(&plan, f->shrunk, out);
	add_lines_hint(f, out);
	suspect =
		find_suspect(f, &(struct evidence_of_find){run, result, &plan, events, messages.last_server, busiest});
	add_next_steps(f->dir, suspect, out);
	free(suspect);
	free(busiest);
	free(messages.v);
	json_decref(shown);
	json_decref(events);
	json_decref(run);
	json_decref(result);
	plan_clear(&plan);
}
