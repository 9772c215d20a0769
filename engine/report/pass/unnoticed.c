#include "engine/report/pass/unnoticed.h"

#include "base/array.h"
#include "base/line_template.h"
#include "base/mem.h"
#include "base/printable.h"
#include "base/text.h"
#include "engine/report/markup.h"
#include "engine/report/summary/page_source.h"
#include "engine/rundir/run_list.h"
#include "engine/rundir/rundir.h"
#include "engine/trial/tally.h"
#include "run/config/paths.h"
#include "run/result/symptom/digest.h"
#include "run/secrets/passed.h"
#include "run/secrets/placeholders.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { ERRORS_MAX = 100, OLDER_RUNS_KEPT = 100, PRINTING_MS = 50 };

static void set_text(struct unnoticed_error *error, const char *node, const char *message)
{
	struct secrets secrets = {0};
	struct buf text = {0};

	buf_addf(&text, "%s | %s", node, message);
	secrets_collect(&secrets, error->header, ".");
	secrets_add_passed(&secrets, error->header, PASSED_ALL);
	secrets_mask(&secrets, &text);
	printable_add(&error->text, text.data, text.len);
	secrets_clear(&secrets);
	buf_clear(&text);
}

static void count(struct unnoticed *u, const struct trial *t, const struct digest_entry *entry)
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
		error.header = rundir_header(&t->cfg);
		set_text(&error, entry->node, entry->text);
		ARRAY_APPEND(u->v, u->n, error);
	}
	u->v[i].runs += u->v[i].last_run != t->run;
	u->v[i].last_run = t->run;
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
		count(u, t, &entry);
		free(entry.text);
	}
}

void unnoticed_add_stops(struct unnoticed *u, const struct trial *t)
{
	struct excused_stop *stop = (void *)t->res.stops.data;

	for (size_t i = 0; outcome_of(&t->res) == OUTCOME_PASSED && i < t->res.stops.len / sizeof *stop; i++) {
		struct digest_entry entry = {.node = stop[i].node, .time_ns = stop[i].time_ns, .text = stop[i].text};
		char shape[sizeof stop->text];

		line_template(shape, sizeof shape, entry.text);
		entry.shape = mix_text(0, shape);
		count(u, t, &entry);
	}
}

static void hide_line(void *rare, const char *line)
{
	rare_output_hide(rare, line);
}

static bool is_stop(const struct trial *t, const struct digest_entry *exception)
{
	const struct excused_stop *stop = (const void *)t->res.stops.data;

	for (size_t i = 0; i < t->res.stops.len / sizeof *stop; i++)
		if (!strcmp(stop[i].node, exception->node) && !strcmp(stop[i].text, exception->text))
			return true;
	return false;
}

void unnoticed_add(struct unnoticed *u, const struct trial *t, const struct outages *dependencies,
		   struct rare_output *rare)
{
	struct output_digest d = {.only_exceptions = true, .on_exception_line = hide_line, .ctx = rare};

	output_digest_spool(&d, t->cfg.output_fd);
	if (outcome_of(&t->res) == OUTCOME_PASSED) {
		for (size_t i = 0; i < d.n; i++)
			if (!outages_has_dependency(dependencies, d.v[i]->node) && !is_stop(t, d.v[i]))
				count(u, t, d.v[i]);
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
	make_directories(UNNOTICED_DIR);
	for (struct unnoticed_error *error = u->v; error < u->v + u->n; error++) {
		char dir[sizeof UNNOTICED_DIR + 48];

		snprintf(dir, sizeof dir, UNNOTICED_DIR "/%" PRIu64 "-%" PRIu64, hunt_seed, error->run);
		if (rundir_begin(dir, error->header, e) < 0)
			return -1;
		shell_quote(&error->command, program_invocation_name);
		buf_addf(&error->command, " replay -v -until %" PRId64 "ms %s", error->time_ns / 1000000 + PRINTING_MS,
			 dir);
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
		add_runs(error, out);
		if (error->command.len) {
			buf_adds(out, ": <code>");
			markup_adds(out, error->command.data);
			buf_adds(out, "</code>");
		}
		buf_adds(out, "</p>\n");
	}
	if (u->has_more)
		buf_addf(out, "<li>There are more; a hunt keeps the first %d.\n", ERRORS_MAX);
	buf_adds(out, "</ul></div></section>\n");
}

void unnoticed_clear(struct unnoticed *u)
{
	for (size_t i = 0; i < u->n; i++) {
		json_decref(u->v[i].header);
		buf_clear(&u->v[i].text);
		buf_clear(&u->v[i].command);
	}
	free(u->v);
	*u = (struct unnoticed){0};
}
