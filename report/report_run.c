#include "report/report_run.h"

#include "base/array.h"
#include "base/mem.h"
#include "catalog/catalog.h"
#include "masking/masked_stream.h"
#include "report/report_output.h"
#include "report/report_parts.h"
#include "report/run_text.h"
#include "report/slow_run.h"
#include "report/text/conversation_text.h"
#include "report/text/status_line.h"
#include "run/result.h"
#include "store/rundir/pages.h"
#include "trial/closed_pipe.h"
#include "trial/reproduce.h"
#include "trial/worker.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

enum { AUTO_NODE_LINES = 10 };

static const char *what_runs(const struct run_options *o)
{
	if (!o->cfg.argv) /* its stored runs each have a program of their own */
		return "simrun retest";
	return o->cfg.argv[0] ?: o->scenario_path ?: "templates"; /* -templates needs neither a command nor a file */
}

int reporter_init(struct reporter *r, const struct run_options *o, enum report_style style, struct err *e)
{
	const bool is_hunt = style == REPORT_HUNT;
	bool json_stdout = o->json_path && !strcmp(o->json_path, "-");

	/* Standard output carries the JSON alone when it is asked for there. */
	*r = (struct reporter){.o = o, .style = style, .raw = json_stdout ? stderr : stdout, .many = style != REPORT_RUN};
	r->lists_all = o->cfg.verbose || o->fault_counts;
	r->start_ms = sweep_now_ms();
	r->last_line.out = is_hunt || style == REPORT_SWEEP ? r->raw : NULL;
	r->document.kind = is_hunt ? DOCUMENT_HUNT : DOCUMENT_SWEEP;
	r->document.program = xstrdup(what_runs(o));
	r->document.is_verbose = o->cfg.verbose;
	status_line_start();
	for (size_t i = 0; i < o->scenario.catalog.n; i++) {
		struct properties ps = {0};
		if (catalog_path(&ps, o->scenario.catalog.v[i], e) < 0)
			return -1;
		coverage_know(&r->coverage, &ps);
		properties_clear(&ps);
	}
	if (report_file_open(&r->junit, o->junit_path, is_hunt, e) < 0 ||
	    report_file_open(&r->finds, o->finds_path, is_hunt, e) < 0 ||
	    report_file_open(&r->unreached, o->unreached_path, false, e) < 0 ||
	    page_files_open(&r->page, o->html_path, is_hunt, e) < 0)
		return -1;
	if (reach_open(&r->reach, o->coverage_path, o->cfg.covers_lines && (o->coverage_path || is_hunt), e) < 0)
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

/* A hunt has a command only for its finds. */
static void add_command(const struct reporter *r, const struct trial *t, struct buf *out)
{
	if (t->command.len || r->style == REPORT_HUNT)
		buf_adds(out, t->command.len ? t->command.data : "");
	else
		repro_command(out, r->o, t, NULL);
}

static void note_culprit(struct reporter *r, const struct trial *o, const char *command)
{
	if (r->culprit.commands.n && r->culprit.index < o->index)
		return;
	r->culprit.index = o->index;
	console_clear(&r->culprit.hints);
	console_clear(&r->culprit.commands);
	run_text_hints(r, o, &r->culprit.hints);
	run_text_commands(r, o, command, &r->culprit.commands);
}

/* alike: how many have failed like this one. */
static void report_among_many(struct reporter *r, const struct trial *o, bool culprit, uint64_t alike)
{
	const bool verbose = r->o->cfg.verbose, is_hunt = r->style == REPORT_HUNT;
	struct console_text text = {0};

	each_line(r, &o->res.warnings, note_warning);
	if (verbose)
		report_all_output(stderr, o->cfg.output_fd);
	if (r->style == REPORT_SWEEP && culprit && r->nverdicts++ < VERDICT_LINES)
		run_text_verdict(r, o, &r->document.part[PART_RUNS]);
	if (r->style == REPORT_SEARCH || (!verbose && (!culprit || (is_hunt && alike > 1))))
		return;
	if (is_hunt && o->dir && o->command.len && outcome_is_bad(&o->res) && !verbose)
		reporter_announce(r, o);
	else
		run_text_among_many(r, o, culprit, alike, &text);
	reporter_print(r, &text);
}

static uint64_t note_coverage(struct reporter *r, uint64_t seed, const struct run_result *res)
{
	r->ops.all += res->ops.all;
	r->ops.ok += res->ops.ok;
	r->ops.failed += res->ops.failed;
	fault_tally_add(&r->faults, &res->faults);
	if (outcome_of(res) == OUTCOME_PASSED) {
		availability_add_pass(&r->availability, &res->availability);
		fault_tally_add(&r->pass.survived, &res->faults);
	}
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

void reporter_note_excused(struct reporter *r, struct trial *t, bool is_shard)
{
	const bool is_shown = is_shard || r->style == REPORT_HUNT || r->page.out.file || r->announces_page;
	const bool follows_from_seed = !t->run && r->style != REPORT_SEARCH;
	struct buf command = {0};
	struct err e = {0};

	if (r->style == REPORT_NONE || !is_shown || !unnoticed_add_excused(&r->excused, t))
		return;
	if (!t->command.len && !follows_from_seed && t->cfg.argv && unnoticed_store_excused(t, &t->command, &e) < 0)
		reporter_message(r, "%s", e.msg);
	if (t->command.len || follows_from_seed)
		add_command(r, t, &command);
	unnoticed_set_command(&r->excused, t, command.len ? command.data : "");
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
	const bool culprit = reporter_is_culprit(r, &o->res) && !o->known;
	struct buf command = {0};
	uint64_t alike;

	if (r->style == REPORT_NONE)
		return;
	status_line_hide();
	alike = note_coverage(r, o->run ? o->run : o->cfg.seed, &o->res);
	add_command(r, o, &command);
	if (r->junit.file && !r->own_cases)
		summary_add_run_as_test(&r->document, o, command.data ?: "");
	if (r->page.out.file || r->announces_page)
		summary_add_run(&r->document, &r->groups, o, command.data, sweep_now_ms() - r->start_ms);
	value_counts_add_run(&r->values, o);
	rare_output_add(&r->reach.output, &o->res.observed, o->run);
	report_slow_run(r, &o->res);
	each_line(r, &o->res.auto_nodes, note_auto_node);
	if (culprit && !(r->many && value_counts_lists(&r->values, o)))
		note_culprit(r, o, command.data ?: "");
	buf_clear(&command);
	if (r->many)
		report_among_many(r, o, culprit, alike);
	else
		run_text_alone(r, o, culprit, &r->document.part[PART_LISTS]);
	if (r->json) {
		json_t *j = result_json(&o->cfg, o->cfg.seed, &o->res);
		if (o->run)
			json_object_set_new(j, "run", json_integer((json_int_t)o->run));
		if (r->style == REPORT_HUNT)
			json_object_set_new(j, "behaviours", json_integer((json_int_t)o->behaviours));
		if (o->dir)
			add_files(j, o->dir, &o->res);
		if (o->cfg.conversation)
			json_object_set_new(j, "conversation", conversation_of_run(&o->res, r->o->messages));
		json_object_update(j, o->members);
		reporter_json(r, j);
		json_decref(j);
	}
}

bool reporter_clear(struct reporter *r)
{
	bool ok = reporter_end_files(r);

	for (size_t i = 0; i < r->nwarnings; i++)
		free(r->warnings[i].text);
	free(r->warnings);
	coverage_clear(&r->coverage);
	edges_seen_clear(&r->edges);
	reach_clear(&r->reach);
	value_counts_clear(&r->values);
	availability_clear(&r->availability);
	unnoticed_clear(&r->excused);
	buf_clear(&r->pass.next_command);
	strvec_clear(&r->pass.notes);
	strvec_clear(&r->pass.blocked);
	groups_clear(&r->groups);
	groups_clear(&r->gave_up);
	console_clear(&r->culprit.hints);
	console_clear(&r->culprit.commands);
	strvec_clear(&r->auto_nodes);
	report_file_clear(&r->junit);
	report_file_clear(&r->finds);
	report_file_clear(&r->unreached);
	page_files_clear(&r->live_page);
	document_clear(&r->document);
	page_files_clear(&r->page);
	if (r->json)
		ok = ok && !ferror(r->json) && !fclose(r->json);
	ok = ((!fflush(r->raw) && !ferror(r->raw)) || closed_pipe_signal()) && ok;
	*r = (struct reporter){0};
	return ok;
}
