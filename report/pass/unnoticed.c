#include "report/pass/unnoticed.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/json_text.h"
#include "base/parse/line_template.h"
#include "base/printable.h"
#include "base/text.h"
#include "report/render/markup.h"
#include "report/render/locations.h"
#include "run/config/paths.h"
#include "store/rundir/run_list.h"
#include "store/rundir/rundir.h"
#include "symptom/digest.h"
#include "trial/tally.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { ERRORS_MAX = 100, OLDER_RUNS_KEPT = 100, PRINTING_MS = 50, TEMPLATE_BYTES = 400 };

static void set_text(struct unnoticed_error *error, const char *node, const char *message)
{
	struct buf text = {0};

	buf_addf(&text, "%s | %s", node, message);
	printable_add(&error->text, text.data, text.len);
	buf_clear(&text);
}

/*
 * Records that the trial's run has shown the error `entry`, and adds the error to the list if it is new. A run counts
 * once for each error.
 */
static void count(struct unnoticed *u, const struct trial *t, const struct digest_entry *entry, enum excuse excuse)
{
	size_t i = 0;

	while (i < u->n && u->v[i].key != entry->shape)
		i++;
	if (i == ERRORS_MAX) {
		u->has_more = true;
		return;
	}
	if (i == u->n) {
		struct unnoticed_error error = {.key = entry->shape, .run = t->run, .time_ns = entry->time_ns};

		error.without_faults = t->control;
		error.excuse = excuse;
		error.header = t->cfg.argv ? rundir_header(&t->cfg) : NULL; /* a merge has no configurations */
		set_text(&error, entry->node, entry->text);
		ARRAY_APPEND(u->v, u->n, error);
	}
	u->v[i].runs += u->v[i].last_run != t->index + 1;
	u->v[i].last_run = t->index + 1;
}

static void count_exits(struct unnoticed *u, const struct trial *t)
{
	struct observed seen;

	observed_view(&t->res.observed, &seen);
	for (size_t i = 0; i < seen.run.nnodes; i++) {
		const struct observed_node *node = &seen.node[i];
		struct digest_entry entry = {.node = node->name, .time_ns = node->failed_ns};

		if (!node->failed_status)
			continue;
		entry.text = xasprintf("the node exited with status %d", node->failed_status);
		entry.shape = mix_text((uint64_t)node->failed_status, node->name);
		count(u, t, &entry, EXCUSE_NONE);
		free(entry.text);
	}
}

/* Returns a key that is the same for texts that differ only in numbers and the like. */
static uint64_t key_of_text(enum excuse excuse, const char *text)
{
	char shape[TEMPLATE_BYTES];

	line_template(shape, sizeof shape, text);
	return mix_text(excuse, shape);
}

static uint64_t key_of_failure(enum excuse excuse, const struct failure *failure)
{
	return *failure_key(failure) ? mix_text(excuse, failure_key(failure))
				     : key_of_text(excuse, failure->text ?: "");
}

/* Records in the list `u` each failure with which the run has ended, as excused by the rule `excuse`. */
static void count_failures(struct unnoticed *u, const struct trial *t, enum excuse excuse)
{
	struct failures all = failures_of(&t->res);

	for (const struct failure *f = all.v; f < all.v + all.n; f++) {
		const struct digest_entry entry = {.node = f->node && *f->node ? f->node : "driver",
						   .text = f->text ?: "",
						   .shape = key_of_failure(excuse, f)};

		count(u, t, &entry, excuse);
	}
	failures_clear(&all);
}

/* Records in the list `u` each excused failure after which the run has gone on. */
static void count_records(struct unnoticed *u, const struct trial *t)
{
	json_t *records = excused_list(&t->res);

	for (size_t i = 0; i < json_array_size(records); i++) {
		const json_t *record = json_array_get(records, i);
		struct digest_entry entry = {.node = json_text_at(record, "node"),
					     .text = xstrdup(json_text_at(record, "text"))};

		entry.shape = key_of_text(excused_rule(record), entry.text);
		count(u, t, &entry, excused_rule(record));
		free(entry.text);
	}
	json_decref(records);
}

static bool awaits_command(const struct unnoticed_error *error, const struct trial *t)
{
	return error->last_run == t->index + 1 && !error->command.len;
}

bool unnoticed_add_excused(struct unnoticed *u, const struct trial *t)
{
	const enum excuse excuse = excuse_of(t);
	bool lacks_command = false;

	if (excuse == EXCUSE_NONE)
		return false;
	if (excuse == EXCUSE_STOP || excuse == EXCUSE_WARNING)
		count_records(u, t);
	else
		count_failures(u, t, excuse);
	for (size_t i = 0; i < u->n; i++)
		lacks_command |= awaits_command(&u->v[i], t);
	return lacks_command;
}

void unnoticed_set_command(struct unnoticed *u, const struct trial *t, const char *command)
{
	for (size_t i = 0; i < u->n; i++)
		if (awaits_command(&u->v[i], t))
			buf_adds(&u->v[i].command, command);
}

/* Writes run.json into the directory, and appends a command that replays the run until just after `time_ns`. */
static int store(const char *dir, json_t *header, int64_t time_ns, struct buf *command, struct err *e)
{
	make_directories(UNNOTICED_DIR);
	if (rundir_begin(dir, header, e) < 0)
		return -1;
	shell_quote(command, program_invocation_name);
	buf_addf(command, " replay -v -until %" PRId64 "ms ", time_ns / 1000000 + PRINTING_MS);
	shell_quote(command, dir);
	return 0;
}

/*
 * Stores the run.json of a run with an excused failure, and appends its replay command. Returns 0, or -1 with *e.
 * `prefix` begins the directory's path: it is empty, or the working directory with a slash.
 */
static int store_excused(const struct trial *t, const char *prefix, struct buf *command, struct err *e)
{
	json_t *records = excused_list(&t->res), *header = rundir_header(&t->cfg);
	const json_t *last = json_array_get(records, json_array_size(records) - 1);
	const bool went_on = excuse_of(t) == EXCUSE_STOP || excuse_of(t) == EXCUSE_WARNING;
	char *dir = xasprintf("%s" UNNOTICED_DIR "/excused-%016" PRIx64, prefix, t->res.hash);
	int rc;

	run_list_trim_unnoticed(OLDER_RUNS_KEPT + ERRORS_MAX); /* the newest are those of this command */
	rc = store(dir, header, went_on ? json_integer_value(json_object_get(last, "time_ns")) : t->res.virtual_ns,
		   command, e);
	free(dir);
	json_decref(header);
	json_decref(records);
	return rc;
}

int unnoticed_store_excused(const struct trial *t, struct buf *command, struct err *e)
{
	return store_excused(t, "", command, e);
}

static json_t *excused_json(const struct unnoticed_error *error, uint64_t runs)
{
	return json_pack("{s:I, s:b, s:b, s:b, s:I, s:o, s:o}", "key", (json_int_t)error->key, "stopped",
			 error->excuse == EXCUSE_STOP, "restarted", error->excuse == EXCUSE_RESTART, "by_policy",
			 error->excuse == EXCUSE_POLICY, "runs", (json_int_t)runs, "text",
			 json_bytes(error->text.data, error->text.len), "command",
			 json_bytes(error->command.data ?: "", error->command.len));
}

json_t *unnoticed_excused_json(const struct unnoticed *u)
{
	json_t *failures = json_array();

	for (size_t i = 0; i < u->n; i++)
		json_array_append_new(failures, excused_json(&u->v[i], u->v[i].runs));
	return failures;
}

json_t *unnoticed_export_excused(struct unnoticed *u, const struct trial *t)
{
	json_t *failures = json_array();

	if (unnoticed_add_excused(u, t)) {
		char *cwd = getcwd(NULL, 0), *prefix = xasprintf("%s/", cwd ?: ".");
		struct buf command = {0};

		if (store_excused(t, prefix, &command, &(struct err){0}) == 0)
			unnoticed_set_command(u, t, command.data);
		buf_clear(&command);
		free(prefix);
		free(cwd);
	}
	for (struct unnoticed_error *error = u->v; error < u->v + u->n; error++) {
		if (error->last_run != t->index + 1)
			continue;
		json_array_append_new(failures, excused_json(error, 1));
		error->last_run = 0; /* another engine of this process counts its trials from 0 again */
	}
	return failures;
}

static enum excuse imported_excuse(const json_t *failure)
{
	if (json_flag_at(failure, "restarted"))
		return EXCUSE_RESTART;
	if (json_flag_at(failure, "by_policy"))
		return EXCUSE_POLICY;
	return json_flag_at(failure, "stopped") ? EXCUSE_STOP : EXCUSE_WARNING;
}

void unnoticed_import_excused(struct unnoticed *u, const json_t *failures)
{
	for (size_t k = 0; k < json_array_size(failures); k++) {
		const json_t *failure = json_array_get(failures, k);
		struct unnoticed_error error = {.key = (uint64_t)json_integer_value(json_object_get(failure, "key")),
						.excuse = imported_excuse(failure),
						.runs = (uint64_t)json_count_at(failure, "runs")};
		const char *text = json_text_at(failure, "text"), *command = json_text_at(failure, "command");
		size_t i = 0;

		while (i < u->n && u->v[i].key != error.key)
			i++;
		if (i < u->n) {
			u->v[i].runs += error.runs;
		} else if (u->n == ERRORS_MAX) {
			u->has_more = true;
		} else {
			printable_add(&error.text, text, strlen(text));
			printable_add(&error.command, command, strlen(command));
			ARRAY_APPEND(u->v, u->n, error);
		}
	}
}

static void clear_error(struct unnoticed_error *error)
{
	json_decref(error->header);
	buf_clear(&error->text);
	buf_clear(&error->command);
}

void unnoticed_remove_accepted(struct unnoticed *u, const struct failure *failure)
{
	const uint64_t key = key_of_failure(EXCUSE_ACCEPTED, failure);

	for (size_t i = 0; i < u->n; i++)
		if (u->v[i].key == key) {
			clear_error(&u->v[i]);
			memmove(&u->v[i], &u->v[i + 1], (--u->n - i) * sizeof *u->v);
			return;
		}
}

static void hide_line(void *rare, const char *line)
{
	rare_output_hide(rare, line);
}

static bool is_stop(const struct trial *t, const struct digest_entry *exception)
{
	json_t *records = excused_list(&t->res);
	bool found = false;

	for (size_t i = 0; i < json_array_size(records); i++) {
		const json_t *record = json_array_get(records, i);

		found |= excused_rule(record) == EXCUSE_STOP &&
			 !strcmp(json_text_at(record, "node"), exception->node) &&
			 !strcmp(json_text_at(record, "text"), exception->text);
	}
	json_decref(records);
	return found;
}

void unnoticed_add(struct unnoticed *u, const struct trial *t, const struct outages *dependencies,
		   struct rare_output *rare)
{
	struct output_digest d = {.only_exceptions = true, .on_exception_line = hide_line, .ctx = rare};

	output_digest_spool(&d, t->cfg.output_fd);
	if (outcome_of(&t->res) == OUTCOME_PASSED) {
		for (size_t i = 0; i < d.n; i++)
			if (!outages_has_dependency(dependencies, d.v[i]->node) && !is_stop(t, d.v[i]))
				count(u, t, d.v[i], EXCUSE_NONE);
		count_exits(u, t);
	}
	output_digest_clear(&d);
}

static int by_rarity(const void *a, const void *b)
{
	const struct unnoticed_error *x = a, *y = b;

	if (x->runs != y->runs)
		return x->runs < y->runs ? -1 : 1;
	return strcmp(x->text.data, y->text.data);
}

int unnoticed_end(struct unnoticed *u, uint64_t hunt_seed, struct err *e)
{
	if (!u->n)
		return 0;
	qsort(u->v, u->n, sizeof *u->v, by_rarity);
	run_list_trim_unnoticed(OLDER_RUNS_KEPT);
	for (struct unnoticed_error *error = u->v; error < u->v + u->n; error++) {
		char dir[sizeof UNNOTICED_DIR + 48];

		snprintf(dir, sizeof dir, UNNOTICED_DIR "/%" PRIu64 "-%" PRIu64, hunt_seed, error->run);
		if (store(dir, error->header, error->time_ns, &error->command, e) < 0)
			return -1;
	}
	return 0;
}

static void add_runs(const struct unnoticed_error *error, struct buf *out)
{
	buf_addf(out, "in %" PRIu64 " run%s%s", error->runs, error->runs == 1 ? "" : "s",
		 error->without_faults ? ", also without faults" : "");
}

void unnoticed_text(const struct unnoticed_error *error, struct buf *out)
{
	buf_addf(out, "  %s\n    ", error->text.data);
	add_runs(error, out);
	buf_addf(out, "%s%s\n", error->command.len ? ": " : "", error->command.data ?: "");
}

void unnoticed_html(const struct unnoticed *u, const char *id, const char *title, struct buf *out)
{
	if (!u->n)
		return;
	buf_addf(out, "<section id=\"%s\"><h2>%s</h2>\n<div class=\"panel\"><ul>\n", id, title);
	for (const struct unnoticed_error *error = u->v; error < u->v + u->n; error++) {
		buf_adds(out, "<li><p>");
		page_add_marking_locations(out, error->text.data);
		buf_adds(out, "</p><p class=\"dim\">");
		if (error->excuse != EXCUSE_NONE)
			buf_addf(out, "%s, ", excuse_name(error->excuse));
		add_runs(error, out);
		if (error->command.len) {
			buf_adds(out, ": <code>");
			markup_adds(out, error->command.data);
			buf_adds(out, "</code>");
		}
		buf_adds(out, "</p>\n");
	}
	if (u->has_more)
		buf_addf(out, "<li>There are more; simrun keeps the first %d.\n", ERRORS_MAX);
	buf_adds(out, "</ul></div></section>\n");
}

void unnoticed_clear(struct unnoticed *u)
{
	for (size_t i = 0; i < u->n; i++)
		clear_error(&u->v[i]);
	free(u->v);
	*u = (struct unnoticed){0};
}
