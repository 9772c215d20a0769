/* What no run has reached, as lines of a pass, as a section of its page and as JSON. */
#include "report/lines/unreached.h"

#include "base/mem.h"
#include "base/parse/json_text.h"
#include "base/printable.h"
#include "report/render/markup.h"
#include "run/result/fault_sentence.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { RUNS_LEAST = 20 }; /* fewer do not show that a longer hunt would reach nothing new */

static void add_code(const struct unreached_code *code, const char *path, struct buf *out)
{
	buf_addf(out, "%s (", code->name);
	printable_add(out, path, strlen(path));
	buf_addf(out, ":%" PRIu32 ")", code->line);
}

static void add_wait(const struct unreached_wait *w, struct buf *out)
{
	printable_add(out, w->node, strlen(w->node));
	buf_adds(out, " waits ");
	/* A timeout that counts down to a fixed time is a little shorter than the program's constant. */
	sentence_add_time(out, (w->at.length_ns + 50 * NS_PER_MS) / (100 * NS_PER_MS) * (100 * NS_PER_MS));
	buf_adds(out, " in ");
	printable_add(out, w->at.stack, strlen(w->at.stack));
}

static void add_list(const struct unreached_code *v, size_t n, size_t most, const char *noun, const char *rest,
		     struct buf *out)
{
	if (n)
		buf_addf(out, "%s%zu %s%s %snever ran: ", out->len ? "; " : "", n, noun, n == 1 ? "" : "s", rest);
	for (size_t i = 0; i < MIN(n, most); i++) {
		buf_adds(out, i ? ", " : "");
		add_code(&v[i], basename(v[i].path), out);
	}
	if (n > most)
		buf_adds(out, ", ...");
}

static void add_unknown(const struct table_gap *gap, struct buf *out)
{
	buf_adds(out, out->len ? "; " : "");
	buf_adds(out, "simrun cannot tell which functions of ");
	printable_add(out, gap->name, strlen(gap->name));
	buf_addf(out, " ran (%s)", line_gap_reason(gap->why));
}

void unreached_text(const struct unreached *u, size_t most, struct console_text *out)
{
	struct buf rows[3] = {0};

	add_list(u->functions, u->nfunctions, most, "function", "", &rows[0]);
	if (u->unknown)
		add_unknown(u->unknown, &rows[0]);
	add_list(u->calls, u->ncalls, most, "call", "of code that changes files ", &rows[1]);
	if (u->nwaits)
		buf_addf(&rows[2], "%zu wait%s never timed out: ", u->nwaits, u->nwaits == 1 ? "" : "s");
	for (size_t i = 0; i < MIN(u->nwaits, most - 1); i++) {
		buf_adds(&rows[2], i ? "; " : "");
		add_wait(&u->waits[i], &rows[2]);
	}
	for (size_t i = 0, shown = 0; i < ARRAY_LEN(rows); i++) {
		if (rows[i].len)
			console_add(
				out,
				FORM(shown++ ? NULL : "unreached:", .column = sizeof "unreached:", .fit = CONSOLE_WRAP),
				"%s", rows[i].data);
		buf_clear(&rows[i]);
	}
}

bool unreached_advice(const struct unreached *u, struct buf *out)
{
	if (!(u->nfunctions + u->ncalls + u->nwaits) || u->runs < RUNS_LEAST ||
	    2 * u->last_run_with_new_lines > u->runs)
		return false;
	buf_adds(out,
		 u->lines_reached ? "widen the test, since the last runs reached no new line: " : "widen the test: ");
	if (u->nwaits) {
		buf_adds(out, "let it run for more than ");
		sentence_add_time(out, u->waits->at.length_ns);
		buf_adds(out, " of virtual time, ");
	}
	buf_adds(out, "lower a limit or a period with -vary NAME=USUAL,SMALL, or add an operation");
	return true;
}

/* Appends the text as a row of a table, and empties it. */
static void add_row(const char *what, struct buf *text, struct buf *out)
{
	buf_addf(out, "<tr><td>%s<td><code>", what);
	markup_add(out, text->data, text->len);
	buf_adds(out, "</code></tr>\n");
	buf_clear(text);
}

void unreached_html(const struct unreached *u, struct buf *out)
{
	struct buf text = {0};

	if (!(u->nfunctions + u->ncalls + u->nwaits))
		return;
	buf_adds(out, "<section id=\"unreached\"><h2>What no run reached</h2>\n<div class=\"panel\"><table>\n");
	for (size_t i = 0; i < u->nwaits; i++) {
		add_wait(&u->waits[i], &text);
		add_row("a wait that never timed out", &text, out);
	}
	for (size_t i = 0; i < u->ncalls; i++) {
		add_code(&u->calls[i], u->calls[i].path, &text);
		add_row("a call that changes files", &text, out);
	}
	for (const struct unreached_code *f = u->functions; f < u->functions + u->nfunctions; f++) {
		add_code(f, f->path, &text);
		buf_addf(&text, ", %" PRIu32 " line%s", f->lines, f->lines == 1 ? "" : "s");
		add_row(f->changes_files ? "a function that changes files" : "a function", &text, out);
	}
	buf_adds(out, "</table></div></section>\n");
}

static json_t *text_json(const char *text)
{
	return json_bytes(text, strlen(text));
}

void unreached_json(const struct unreached *u, struct buf *out)
{
	json_t *functions = json_array(), *calls = json_array(), *waits = json_array(), *all;
	char *line;

	for (const struct unreached_code *f = u->functions; f < u->functions + u->nfunctions; f++)
		json_array_append_new(functions, json_pack("{s:o, s:o, s:i, s:i, s:b}", "name", text_json(f->name),
							   "file", text_json(f->path), "line", (int)f->line, "lines",
							   (int)f->lines, "changes_files", f->changes_files));
	for (const struct unreached_code *c = u->calls; c < u->calls + u->ncalls; c++)
		json_array_append_new(calls, json_pack("{s:o, s:o, s:i}", "name", text_json(c->name), "file",
						       text_json(c->path), "line", (int)c->line));
	for (const struct unreached_wait *w = u->waits; w < u->waits + u->nwaits; w++)
		json_array_append_new(waits,
				      json_pack("{s:o, s:I, s:o, s:i, s:o}", "node", text_json(w->node), "length_ns",
						(json_int_t)w->at.length_ns, "file", text_json(w->at.file), "line",
						w->at.line, "stack", text_json(w->at.stack)));
	all = json_pack("{s:o, s:o, s:o, s:o*}", "functions", functions, "calls", calls, "waits", waits,
			"unknown_program", u->unknown ? text_json(u->unknown->name) : NULL);
	line = json_dumps(all, JSON_COMPACT);
	ENSURE(line);
	buf_addf(out, "%s\n", line);
	free(line);
	json_decref(all);
}
