#include "report/report_run.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/printable.h"
#include "base/text.h"
#include "report/page/run_page.h"
#include "report/report_cause.h"
#include "report/report_links.h"
#include "trial/closed_pipe.h"
#include "catalog/catalog.h"
#include "run/result/cause.h"
#include "report/report_output.h"
#include "report/report_disk.h"
#include "report/summary/ci.h"
#include "report/text/conversation_text.h"
#include "report/text/status_line.h"
#include "report/slow_run.h"
#include "trial/reproduce.h"
#include "run/result.h"
#include "trial/worker.h"
#include "report/report_parts.h"
#include "report/report_screen.h"
#include "report/find/describe.h"
#include "run/spool.h"
#include "run/vary/values.h"
#include "run/result/gave_up.h"
#include "masking/masked_stream.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { AUTO_NODE_LINES = 10 };

static const char *what_runs(const struct run_options *o)
{
	if (!o->cfg.argv) /* its stored runs each have a program of their own */
		return "simrun retest";
	return o->cfg.argv[0] ?: o->scenario_path ?: "templates"; /* -templates needs neither a command nor a file */
}

int reporter_init(struct reporter *r, const struct run_options *o, enum report_style style, struct err *e)
{
	bool json_stdout = o->json_path && !strcmp(o->json_path, "-");

	/* Standard output carries the JSON alone when it is asked for there. */
	*r = (struct reporter){.o = o, .raw = json_stdout ? stderr : stdout, .many = style != REPORT_RUN};
	r->hunt = style == REPORT_HUNT;
	r->silent = style == REPORT_NONE;
	r->own_text = style == REPORT_SEARCH;
	r->lists_all = o->cfg.verbose || o->fault_counts;
	r->last_line.out = r->hunt || style == REPORT_SWEEP ? r->raw : NULL;
	r->summary.kind = r->hunt ? SUMMARY_HUNT : SUMMARY_SWEEP;
	r->summary.program = what_runs(o);
	r->summary.start_ms = sweep_now_ms();
	r->out = printable_stream(r->raw);
	status_line_start();
	for (size_t i = 0; i < o->scenario.catalog.n; i++) {
		struct properties ps = {0};
		if (catalog_path(&ps, o->scenario.catalog.v[i], e) < 0)
			return -1;
		coverage_know(&r->coverage, &ps);
		properties_clear(&ps);
	}
	if (report_file_open(&r->junit, o->junit_path, MASK_MARKUP, r->hunt, e) < 0 ||
	    report_file_open(&r->finds, o->finds_path, MASK_JSON, r->hunt, e) < 0 ||
	    page_files_open(&r->page, o->html_path, r->hunt, e) < 0)
		return -1;
	if (reach_open(&r->reach, o->coverage_path, o->cfg.covers_lines && (o->coverage_path || r->hunt), e) < 0)
		return -1;
	if (!o->json_path)
		return 0;
	r->json = masked_fopen(o->json_path, "we", MASK_JSON);
	return r->json ? 0 : err_set(e, errno, "cannot write '%s'", o->json_path);
}

/* ---- warnings ---- */

/* "refused ioctl 0x5413 on tcp (12 times)" without the count, which differs from seed to seed. */
static size_t without_count(const char *line, size_t n)
{
	const char *open = memrchr(line, '(', n);

	if (n < 8 || (memcmp(line + n - 7, " times)", 7) && memcmp(line + n - 8, "(1 time)", 8)))
		return n;
	return open && open > line && open[-1] == ' ' ? (size_t)(open - line) - 1 : n;
}

static void note_warning(struct reporter *r, const char *line, size_t n)
{
	n = without_count(line, n);
	for (size_t i = 0; i < r->nwarnings; i++)
		if (strlen(r->warnings[i].text) == n && !memcmp(r->warnings[i].text, line, n)) {
			r->warnings[i].seeds++;
			return;
		}
	ARRAY_APPEND(r->warnings, r->nwarnings, (struct warning){xstrndup(line, n), 1});
}

typedef void line_fn(struct reporter *r, const char *line, size_t n);

static void each_line(struct reporter *r, const struct buf *text, line_fn *fn)
{
	for (size_t at = 0; at < text->len;) {
		const char *line = text->data + at, *end = memchr(line, '\n', text->len - at);
		size_t n = end ? (size_t)(end - line) : text->len - at;
		fn(r, line, n);
		at += n + 1;
	}
}

static void print_warning(struct reporter *r, const char *line, size_t n)
{
	reporter_line(r, FORM_WARNING, "%.*s", (int)n, line);
}

static void print_detail(struct reporter *r, const char *line, size_t n)
{
	fprintf(r->out, "  %.*s\n", (int)n, line);
}

void reporter_position(struct reporter *r, const struct buf *position)
{
	if (!position->len)
		return;
	status_line_hide();
	fputs("a run was interrupted here:\n", r->out);
	each_line(r, position, print_detail);
	fflush(r->out);
	fflush(r->raw);
}

static void print_hint(struct reporter *r, const char *line, size_t n)
{
	reporter_line(r, FORM_HINT, "%.*s", (int)n, line);
}

static void note_auto_node(struct reporter *r, const char *line, size_t n)
{
	char *text = xstrndup(line, n);
	const bool known = strvec_has(&r->auto_nodes, text);

	if (!known && r->auto_nodes.n < AUTO_NODE_LINES)
		strvec_add(&r->auto_nodes, text);
	else if (!known)
		r->more_auto_nodes = true;
	free(text);
}

/* ---- one seed ---- */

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

static void print_word_and_times(const struct trial *o, FILE *out)
{
	const struct run_result *res = &o->res;
	struct buf real = {0};

	fprintf(out, "%s %s %" PRIu64 "  %" PRId64 ".%06" PRId64 "s virtual, ", verdict_word(res), o->run ? "run" : "seed",
		o->run ? o->run : o->cfg.seed, res->virtual_ns / 1000000000, res->virtual_ns / 1000 % 1000000);
	elapsed_add(&real, res->real_ms);
	fprintf(out, "%s real", real.data);
	buf_clear(&real);
}

static void print_values(const struct trial *o, FILE *out)
{
	json_t *values = trial_values(o);
	char *text = values_text(values);

	if (*text)
		fprintf(out, "  values: %s\n", text);
	free(text);
	json_decref(values);
}

static void print_verdict(struct reporter *r, const struct trial *o)
{
	FILE *out = r->out;
	const struct run_result *res = &o->res;
	const char *class = verdict_class_name(res->cls);

	print_word_and_times(o, out);
	if (res->horizon && !*class)
		fputs("  hit the time horizon (the scenario's duration is over)", out);
	if (*res->no_evidence && !*class)
		fputs("  no evidence that anything was tested", out);
	if (*class)
		fprintf(out, "  %s: ", class);
	if (res->cls == CLASS_NONDETERMINISM) /* its message has several lines */
		fputs(res->message, out);
	else if (*class)
		printable_put(out, res->message);
	else if (res->matched_output)
		fputs("  output matched", out);
	else if (o->checked)
		fputs("  two runs, no difference", out);
	if (!r->hunt || r->o->cfg.verbose) /* a find has sentences in place of the ids of faults */
		cause_print(res, out);
	fputc('\n', out);
	print_values(o, out);
}

static void print_hash(struct reporter *r, const struct run_result *res)
{
	fprintf(r->out, "determinism hash %016" PRIx64 " over %" PRIu64 " host calls\n", res->hash, res->calls);
}

void reporter_print_operations(struct reporter *r, const struct op_counts *ops)
{
	fprintf(r->out, "%" PRIu64 " operations: %" PRIu64 " ok, %" PRIu64 " failed, %" PRIu64 " unknown", ops->all, ops->ok, ops->failed,
		ops->all - ops->ok - ops->failed);
}

void reporter_print_availability(struct reporter *r)
{
	struct console_text text = {0};

	availability_text(&r->availability, &text);
	reporter_print(r, &text);
}

/* Of one run: that its history was judged, which a run that passes would not show otherwise. */
static void report_history(struct reporter *r, const struct run_result *res)
{
	if (!res->ops.all || res->cls != CLASS_PASS || res->stopped || *res->no_evidence)
		return;
	reporter_print_operations(r, &res->ops);
	fputs(res->inconclusive ? "; inconclusive: the history check exceeded its budget\n" : "; the history has no violation\n",
	      r->out);
}

void reporter_print_hints(struct reporter *r)
{
	each_line(r, &r->culprit_hints, print_hint);
}

void reporter_print_repro(struct reporter *r)
{
	struct buf b = {0};

	reporter_print_hints(r);
	if (r->culprit_shrinks) {
		shell_quote(&b, program_invocation_name);
		fprintf(r->out, "to see which faults it needs: %s shrink seed-%" PRIu64 "%s\n", b.data, r->culprit,
			r->o->faults_by_default ? "  # to run without faults, add -faults none" : "");
		buf_clear(&b);
	}
	reporter_line(r, FORM_REPRODUCE, "%s", r->culprit_command.data);
}

/* A hunt has a command only for its finds. */
static void add_command(const struct reporter *r, const struct trial *t, struct buf *out)
{
	if (t->command.len || r->hunt)
		buf_adds(out, t->command.len ? t->command.data : "");
	else
		repro_command(out, r->o, t, NULL);
}

static void note_culprit(struct reporter *r, const struct trial *o, bool folder)
{
	if (r->has_culprit && r->culprit_index < o->index)
		return;
	r->has_culprit = true;
	r->culprit_index = o->index;
	r->culprit = o->cfg.seed;
	buf_reset(&r->culprit_command);
	add_command(r, o, &r->culprit_command);
	buf_reset(&r->culprit_hints);
	if (o->res.cls != CLASS_PASS)
		report_add_hints(&o->res.hints, r->hunt || r->explanation, &r->culprit_hints);
	if (o->res.cls != CLASS_PASS && gave_up_hint(o->res.gave_up) && !r->hunt && !r->explanation) /* a find has it */
		buf_addf(&r->culprit_hints, "%s\n", gave_up_hint(o->res.gave_up));
	if (outcome_setting(&o->res) && r->many && !r->hunt && !r->explanation)
		buf_addf(&r->culprit_hints, "%s\n", outcome_setting(&o->res));
	r->culprit_shrinks = folder && !o->command.len && o->res.faults.len && verdict_status(o->res.cls) == STATUS_FAIL;
}

static int stop_at_other_node(void *ctx, const struct spool_line *line)
{
	return strcmp(line->node, "driver") && !line->is_log ? -1 : 0;
}

/* A server's first lines are the driver's, and are shown. Without a word on the others, it would look stuck. */
static void report_hidden_output(struct reporter *r, const struct trial *o)
{
	if (r->auto_nodes.n && !o->cfg.verbose && !r->o->quiet && o->cfg.output_fd >= 0 &&
	    spool_each(o->cfg.output_fd, UINT64_MAX, stop_at_other_node, NULL) < 0)
		fputs("what a server prints after it has become a node is hidden; -v shows it\n", r->out);
}

static void print_screen_head(struct reporter *r, const struct trial *o)
{
	struct buf heading = {0};

	find_heading_of_run(&o->res, &heading);
	print_word_and_times(o, r->out);
	fprintf(r->out, "  %s\n", heading.data);
	print_values(o, r->out);
	fputs(r->explanation ? r->explanation_title : "", r->out);
	buf_clear(&heading);
}

static void print_screen_tail(struct reporter *r, const struct trial *o)
{
	if (!r->explanation) {
		report_durable(r->out, o->cfg.durable);
		report_links(r->out, &o->res.links);
		reporter_print_auto_nodes(r);
		report_hidden_output(r, o);
	}
	each_line(r, &o->res.warnings, print_warning);
	if (o->res.idle_faults.len && r->o->faults.plan.n && !r->o->faults.is_plan) /* an aimed fault has missed */
		cause_print_run(r->o, &o->res, r->out);
	fprintf(r->out, "run folder: %s\n", o->dir);
	reporter_print_repro(r);
	print_hash(r, &o->res);
}

/* Returns the lines that `print` would print, so that their rows can be counted. */
static struct console_text rehearse(struct reporter *r, const struct trial *o, void (*print)(struct reporter *, const struct trial *))
{
	FILE *out = r->out, *raw = r->raw;
	struct console_text lines = {0};
	char *text = NULL;
	size_t n = 0;

	r->raw = r->out = open_memstream(&text, &n);
	ENSURE(r->out);
	print(r, o);
	fclose(r->out);
	r->out = out;
	r->raw = raw;
	console_add_each(&lines, FORM(.fit = CONSOLE_WHOLE), text);
	free(text);
	return lines;
}

/* Prints the verdict of a run, with its first line in the colour of the outcome. */
static void show_verdict(struct reporter *r, const struct trial *o)
{
	struct console_text lines = rehearse(r, o, print_verdict);

	lines.v[0].form = verdict_form(NULL, shown_status(&o->res));
	reporter_print(r, &lines);
}

static void report_on_screen(struct reporter *r, const struct trial *o)
{
	struct console_text head = rehearse(r, o, print_screen_head), tail = rehearse(r, o, print_screen_tail), body = {0};

	head.v[0].form = FORM(.colour = CONSOLE_RED, .fit = CONSOLE_WRAP);
	report_screen_body(r, o, &head, &tail, &body);
	reporter_print(r, &head);
	reporter_print(r, &body);
	print_screen_tail(r, o);
	console_clear(&tail);
}

/* What ran alone has shown its output already; of several, -v shows each when it is done. */
static void report_alone(struct reporter *r, const struct trial *o, const char *dir, bool culprit)
{
	fputs(r->explanation ? r->explanation_title : "", r->out);
	show_verdict(r, o);
	if (!o->res.judged) /* the verdict line has it */
		groups_print_symptoms(&o->res, NULL, "", r->out);
	report_long_parts(r, o, culprit);
	report_history(r, &o->res);
	reporter_print_availability(r);
	report_durable(r->out, o->cfg.durable);
	report_links(r->out, &o->res.links);
	reporter_print_auto_nodes(r);
	each_line(r, &o->res.warnings, print_warning);
	report_hidden_output(r, o);
	if ((culprit || o->res.stopped) && o->res.tail.len && !r->o->messages) {
		fputs("trace:\n", r->out);
		fwrite(o->res.tail.data, 1, o->res.tail.len, r->out);
	}
	if (!cause_print_run(r->o, &o->res, r->out) && options_ask_for_faults(r->o) && !o->res.stopped)
		fprintf(r->out, "faults: none was injected%s\n", WHY_NO_FAULT);
	if (dir)
		fprintf(r->out, "run folder: %s\npage: %s/" RUN_PAGE_NAME "\n", dir, dir);
	if (culprit)
		reporter_print_repro(r);
	if (o->as_recorded)
		fputs("the same run as recorded\n", r->out);
	print_hash(r, &o->res);
}

/* alike: how many have failed like this one. */
static void report_among_many(struct reporter *r, const struct trial *o, const char *dir, bool culprit, uint64_t alike)
{
	enum { SHOWN_OF_A_GROUP = 3 };

	each_line(r, &o->res.warnings, note_warning);
	fault_tally_add(&r->faults, &o->res.faults);
	if (outcome_of(&o->res) == OUTCOME_PASSED)
		fault_tally_add(&r->survived, &o->res.faults);
	if (r->o->cfg.verbose)
		report_all_output(stderr, o->cfg.output_fd);
	if (r->own_text)
		return;
	if ((!culprit || (r->hunt && alike > 1)) && !r->o->cfg.verbose)
		return;
	fflush(stderr);
	if (r->hunt && dir && o->command.len && outcome_is_bad(&o->res) && !r->o->cfg.verbose) {
		reporter_announce(r, o);
		return;
	}
	show_verdict(r, o);
	if (r->o->cfg.verbose)
		each_line(r, &o->res.details, print_detail);
	if (alike > SHOWN_OF_A_GROUP && !r->o->cfg.verbose)
		return;
	groups_print_symptoms(&o->res, NULL, "  ", r->out);
	if (culprit && !r->hunt && !r->o->cfg.verbose) /* a hunt shows the output with its finds */
		report_failure_output(r->out, &o->res, o->cfg.output_fd);
	if (dir)
		fprintf(r->out, "  run folder: %s\n", dir);
	if (r->hunt) /* its find has the page, and shrinking will change the hash */
		return;
	if (dir)
		fprintf(r->out, "  page: %s/" RUN_PAGE_NAME "\n", dir);
	fputs("  ", r->out);
	print_hash(r, &o->res);
}

static uint64_t note_coverage(struct reporter *r, uint64_t seed, const struct run_result *res)
{
	r->ops.all += res->ops.all;
	r->ops.ok += res->ops.ok;
	r->ops.failed += res->ops.failed;
	if (outcome_of(res) == OUTCOME_PASSED)
		availability_add_pass(&r->availability, &res->availability);
	edges_seen_add(&r->edges, &res->edges);
	if (res->cls != CLASS_HARNESS && res->cls != CLASS_SETUP)
		coverage_add(&r->coverage, &res->properties);
	if (res->cls == CLASS_INCONCLUSIVE)
		return groups_add(&r->gave_up, seed, res);
	return verdict_status(res->cls) == STATUS_PASS ? 0 : groups_add(&r->groups, seed, res);
}

static void add_file(json_t *j, const char *key, const char *dir, const char *name)
{
	char *path = xasprintf("%s/%s", dir, name);

	json_object_set_new(j, key, json_bytes(path, strlen(path)));
	free(path);
}

static void add_files(json_t *j, const char *dir, const struct run_result *res)
{
	json_object_set_new(j, "run_folder", json_bytes(dir, strlen(dir)));
	add_file(j, "page_file", dir, RUN_PAGE_NAME);
	if (res->history.len)
		add_file(j, "history_file", dir, "history.jsonl");
	if (res->timeline.len)
		add_file(j, "timeline_file", dir, "timeline.html");
}

/* For those who read no terminal. */
static void note_for_others(struct reporter *r, const struct trial *o)
{
	struct buf command = {0};

	add_command(r, o, &command);
	if (r->junit.file && !r->own_cases)
		summary_add_run_as_test(&r->summary, o, command.len ? command.data : "");
	if (r->page.out.file || r->announces_page)
		summary_add_run(&r->summary, &r->groups, o, command.data);
	buf_clear(&command);
	if (r->own_text || o->known || (r->many && !reporter_is_culprit(r, &o->res)))
		return;
	if (r->nverdicts++ < VERDICT_LINES) {
		struct console_text lines = rehearse(r, o, print_verdict);

		console_plain(&lines, &r->verdicts);
		console_clear(&lines);
	}
}

void reporter_note_excused(struct reporter *r, struct trial *t, bool is_shard)
{
	const bool is_shown = is_shard || r->hunt || r->page.out.file || r->announces_page;
	const bool follows_from_seed = !t->run && !r->own_text;
	struct buf command = {0};
	struct err e = {0};

	if (r->silent || !is_shown || !unnoticed_add_excused(&r->summary.excused, t))
		return;
	if (!t->command.len && !follows_from_seed && t->cfg.argv && unnoticed_store_excused(t, &t->command, &e) < 0)
		reporter_message(r, "%s", e.msg);
	if (t->command.len || follows_from_seed)
		add_command(r, t, &command);
	unnoticed_set_command(&r->summary.excused, t, command.len ? command.data : "");
	buf_clear(&command);
}

bool reporter_is_culprit(const struct reporter *r, const struct run_result *res)
{
	return res->matched_output || (verdict_status(res->cls) != STATUS_PASS && !(r->many && res->cls == CLASS_INCONCLUSIVE));
}

void reporter_json(struct reporter *r, const json_t *object)
{
	if (!r->json)
		return;
	json_dumpf(object, r->json, JSON_COMPACT | JSON_PRESERVE_ORDER);
	fputc('\n', r->json);
	fflush(r->json);
}

void reporter_trial(struct reporter *r, const struct trial *o)
{
	const char *dir = o->dir;
	bool culprit = reporter_is_culprit(r, &o->res) && !o->known;
	uint64_t alike;

	if (r->silent)
		return;
	status_line_hide();
	alike = note_coverage(r, o->run ? o->run : o->cfg.seed, &o->res);
	note_for_others(r, o);
	value_counts_add_run(&r->values, o);
	rare_output_add(&r->reach.output, &o->res.observed, o->run);
	report_slow_run(r, &o->res);
	each_line(r, &o->res.auto_nodes, note_auto_node);
	if (culprit && !(r->many && value_counts_lists(&r->values, o)))
		note_culprit(r, o, dir != NULL);
	if (r->many) {
		report_among_many(r, o, dir, culprit, alike);
	} else {
		coverage_print(&r->coverage, r->out);
		edges_seen_print(&r->edges, r->out);
		if (culprit && report_screen_suits(r, o))
			report_on_screen(r, o);
		else
			report_alone(r, o, dir, culprit);
	}
	fflush(r->out);
	fflush(r->raw);
	if (r->json) {
		json_t *j = result_json(&o->cfg, o->cfg.seed, &o->res);
		if (o->run)
			json_object_set_new(j, "run", json_integer((json_int_t)o->run));
		if (r->hunt)
			json_object_set_new(j, "behaviours", json_integer((json_int_t)o->behaviours));
		if (dir)
			add_files(j, dir, &o->res);
		if (o->cfg.conversation)
			json_object_set_new(j, "conversation", conversation_of_run(&o->res, r->o->messages));
		json_object_update(j, o->members);
		reporter_json(r, j);
		json_decref(j);
	}
}

bool reporter_clear(struct reporter *r)
{
	struct buf xml = r->junit.file ? summary_junit(&r->summary) : (struct buf){0};
	bool ok = report_file_end(&r->junit, &xml) && !r->page_lost;

	for (size_t i = 0; i < r->nwarnings; i++)
		free(r->warnings[i].text);
	free(r->warnings);
	coverage_clear(&r->coverage);
	edges_seen_clear(&r->edges);
	reach_clear(&r->reach);
	value_counts_clear(&r->values);
	buf_clear(&r->next_command);
	availability_clear(&r->availability);
	strvec_clear(&r->pass_notes);
	strvec_clear(&r->blocked);
	map_clear(&r->announced);
	groups_clear(&r->groups);
	groups_clear(&r->gave_up);
	buf_clear(&r->hunt_caveat);
	buf_clear(&r->hunt_scope);
	buf_clear(&r->totals);
	buf_clear(&r->said);
	buf_clear(&r->incomplete);
	buf_clear(&r->verdicts);
	buf_clear(&r->culprit_command);
	buf_clear(&r->culprit_hints);
	strvec_clear(&r->auto_nodes);
	ok = report_file_end(&r->finds, &r->finds_text) && ok;
	buf_clear(&xml);
	buf_clear(&r->finds_text);
	report_file_clear(&r->junit);
	report_file_clear(&r->finds);
	page_files_clear(&r->live_page);
	summary_clear(&r->summary);
	page_files_clear(&r->page);
	if (r->json)
		ok = ok && !ferror(r->json) && !fclose(r->json);
	ok = (!fclose(r->out) || closed_pipe_signal()) && ok;
	ok = ((!fflush(r->raw) && !ferror(r->raw)) || closed_pipe_signal()) && ok;
	*r = (struct reporter){0};
	return ok;
}
