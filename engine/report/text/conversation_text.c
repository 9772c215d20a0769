#include "engine/report/text/conversation_text.h"

#include "base/parse/json_get.h"
#include "base/mem.h"
#include "base/printable.h"
#include "base/strvec.h"
#include "run/result/wording.h"
#include "run/result/conversation/compare.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { EXCERPT_WIDTH = 110, WHOLE_WIDTH = 400, NAME_WIDTH = 64 };

static bool has_kind(const json_t *event, const char *kind)
{
	return !strcmp(json_text_at(event, "kind"), kind);
}

static bool is_wait(const json_t *event)
{
	return has_kind(event, "wait");
}

static bool is_missing(const json_t *event)
{
	return has_kind(event, "missing");
}

static void add_route(const json_t *event, struct buf *out)
{
	buf_addf(out, "%.*s -> %.*s", NAME_WIDTH, json_text_at(event, "from"), NAME_WIDTH, json_text_at(event, "to"));
	if (json_count_at(event, "connection"))
		buf_addf(out, " #%" PRId64, json_count_at(event, "connection"));
}

static void add_time(const json_t *event, struct buf *out)
{
	const int64_t ns = json_count_at(event, "time_ns");

	buf_addf(out, "%" PRId64 ".%06" PRId64 "s", ns / 1000000000, ns / 1000 % 1000000);
}

typedef void column(const json_t *event, struct buf *out);

static int width_of(const json_t *events, column *add)
{
	struct buf cell = {0};
	size_t width = 0;

	for (size_t i = 0; i < json_array_size(events); i++) {
		buf_reset(&cell);
		add(json_array_get(events, i), &cell);
		width = MAX(width, cell.len);
	}
	buf_clear(&cell);
	return (int)width;
}

static void add_cell(const json_t *event, column *add, int width, struct buf *out)
{
	struct buf cell = {0};

	add(event, &cell);
	buf_addf(out, "%*s ", width, cell.data);
	buf_clear(&cell);
}

/* Cuts between characters. */
static void add_text(const char *text, size_t width, struct buf *line)
{
	size_t n = strnlen(text, width);

	while (n && (text[n] & 0xc0) == 0x80)
		n--;
	buf_addf(line, "%.*s%s", (int)n, text, text[n] ? "..." : "");
}

static void add_notes(const json_t *event, struct buf *line)
{
	char *note = wording_of(WORDING_NOTE, json_text_at(event, "note"));
	char *difference = wording_of(WORDING_DIFFERENCE, json_text_at(event, "difference"));

	if (*note)
		buf_addf(line, "  [%.*s]", WHOLE_WIDTH, note);
	if (*difference)
		buf_addf(line, "  [%.*s]", WHOLE_WIDTH, difference);
	if (*json_text_at(event, "source"))
		buf_addf(line, "  at %.*s", WHOLE_WIDTH, json_text_at(event, "source"));
	free(note);
	free(difference);
}

static void add_event(const json_t *event, int times, int routes, size_t width, struct buf *line)
{
	add_cell(event, add_time, times, line);
	if (*json_text_at(event, "to"))
		add_cell(event, add_route, -routes - 1, line);
	else
		buf_adds(line, has_kind(event, "fault") || has_kind(event, "fault_end") ? "== fault: " : "== ");
	add_text(json_text_at(event, "text"), width, line);
}

/* ---- ranks ---- */

static bool is_in_reordered_pair(const json_t *events, const json_t *event)
{
	struct buf difference = {0};
	bool is = !strncmp(json_text_at(event, "difference"), TALK_OVERTAKEN, strlen(TALK_OVERTAKEN));

	buf_adds(&difference, TALK_OVERTAKEN);
	add_time(event, &difference);
	for (size_t i = 0; i < json_array_size(events); i++)
		is |= !strcmp(json_text_at(json_array_get(events, i), "difference"), difference.data);
	buf_clear(&difference);
	return is;
}

static bool is_remarked(const json_t *event)
{
	return *json_text_at(event, "note") || *json_text_at(event, "difference");
}

/* A fault follows the message that triggers it. */
static bool is_deciding(const json_t *events, size_t i)
{
	const json_t *event = json_array_get(events, i), *next = json_array_get(events, i + 1);

	return has_kind(event, "data") &&
	       ((has_kind(next, "fault") && json_count_at(next, "time_ns") == json_count_at(event, "time_ns")) ||
		strstr(json_text_at(event, "note"), TALK_REPEATS) || is_in_reordered_pair(events, event));
}

static bool is_telling_reply(const json_t *events, size_t i)
{
	const json_t *event = json_array_get(events, i), *previous = i ? json_array_get(events, i - 1) : NULL;

	return json_is_true(json_object_get(event, "reply")) && is_remarked(previous) &&
	       json_count_at(previous, "connection") == json_count_at(event, "connection");
}

static bool precedes_faults(const json_t *events, size_t i)
{
	for (size_t k = 0; k < json_array_size(events); k++)
		if (has_kind(json_array_get(events, k), "fault"))
			return i < k;
	return false;
}

static enum line_rank rank_of(const json_t *events, size_t i)
{
	const json_t *event = json_array_get(events, i);

	if (is_deciding(events, i))
		return RANK_DECIDING;
	if (has_kind(event, "fault"))
		return RANK_SYMPTOM;
	if ((is_remarked(event) && !is_missing(event)) || has_kind(event, "refused"))
		return RANK_UNUSUAL;
	if (has_kind(event, "data") && !strcmp(json_text_at(event, "from"), "driver"))
		return RANK_REACTION;
	if (precedes_faults(events, i))
		return RANK_ROUTINE;
	if (is_missing(event) || has_kind(event, "reset") || is_telling_reply(events, i))
		return RANK_REACTION;
	return has_kind(event, "connect") || has_kind(event, "close") ? RANK_ROUTINE : RANK_CONTEXT;
}

/* ---- lines ---- */

static void add_messages(const json_t *events, bool is_excerpt, struct find_lines *out)
{
	const int times = width_of(events, add_time), routes = width_of(events, add_route);
	const json_t *event, *previous = NULL;

	for (size_t i = 0; (event = json_array_get(events, i)); i++, previous = event) {
		const int64_t distance = json_count_at(event, "index") - json_count_at(previous, "index");
		struct buf text = {0}, escaped = {0};
		struct find_line *line;

		if (is_wait(event))
			continue;
		if (is_missing(event) && !is_missing(previous)) {
			find_lines_add(out, ROLE_TITLE, RANK_NEVER, "sent only without faults:");
		} else if (!previous) {
			find_lines_add(out, ROLE_TITLE, RANK_NEVER, "messages:");
		} else if (is_excerpt && !is_missing(event) && distance > 1) {
			buf_addf(&text, "%*s %" PRId64 " more", times, "...", distance - 1);
			find_lines_add(out, ROLE_MESSAGE, RANK_NEVER, text.data);
			buf_reset(&text);
		}
		add_event(event, times, routes, is_excerpt ? EXCERPT_WIDTH : WHOLE_WIDTH, &text);
		printable_add(&escaped, text.data, text.len);
		add_notes(event, &text);
		line = find_lines_add(out, is_missing(event) ? ROLE_MISSING : ROLE_MESSAGE,
				      is_excerpt ? rank_of(events, i) : RANK_ROUTINE, text.data);
		line->notes_at = MIN(escaped.len, strlen(line->text));
		line->notes_matter = is_remarked(event) || line->rank == RANK_DECIDING;
		buf_clear(&text);
		buf_clear(&escaped);
	}
}

static void add_waits(const json_t *events, struct find_lines *out)
{
	const json_t *event;

	for (size_t i = 0, shown = 0; (event = json_array_get(events, i)); i++) {
		char *text;

		if (!is_wait(event))
			continue;
		if (!shown)
			find_lines_add(out, ROLE_TITLE, RANK_NEVER, "threads at the end:");
		text = xasprintf("%.*s %.*s", NAME_WIDTH, json_text_at(event, "node"), WHOLE_WIDTH,
				 json_text_at(event, "text"));
		find_lines_add(out, ROLE_WAIT, shown++ ? RANK_CONTEXT : RANK_REACTION, text);
		free(text);
	}
}

void conversation_lines(const json_t *events, bool is_excerpt, struct find_lines *out)
{
	add_messages(events, is_excerpt, out);
	add_waits(events, out);
}

/* ---- of a replay ---- */

static bool has_traffic(const json_t *events)
{
	for (size_t i = 0; i < json_array_size(events); i++)
		if (*json_text_at(json_array_get(events, i), "to"))
			return true;
	return false;
}

static void add_absence(const struct buf *lines, const char *nodes, struct find_lines *out)
{
	json_t *all = conversation_parse(lines, "all");
	struct strvec senders = {0};
	struct buf line = {0};

	buf_addf(&line, "none for '%s'", nodes);
	for (size_t i = 0; i < json_array_size(all); i++) {
		const char *from = json_text_at(json_array_get(all, i), "from");

		if (!*from || strvec_has(&senders, from))
			continue;
		buf_addf(&line, "%s%s", senders.n ? ", " : "; these nodes sent some: ", from);
		strvec_add(&senders, from);
	}
	find_lines_add(out, ROLE_TITLE, RANK_NEVER, "messages:");
	find_lines_add(out, ROLE_MESSAGE, RANK_ALWAYS, line.data);
	buf_clear(&line);
	strvec_clear(&senders);
	json_decref(all);
}

void conversation_print(const struct buf *lines, const char *nodes, FILE *out)
{
	json_t *events = conversation_parse(lines, nodes);
	struct find_lines shown = {0};

	if (nodes && !has_traffic(events))
		add_absence(lines, nodes, &shown);
	else
		add_messages(events, !nodes, &shown);
	add_waits(events, &shown);
	find_lines_print(&shown, out);
	find_lines_clear(&shown);
	json_decref(events);
}
