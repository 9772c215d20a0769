#include "engine/report/text/conversation_text.h"

#include "base/mem.h"
#include "base/printable.h"
#include "base/strvec.h"
#include "engine/report/text/terminal.h"
#include "run/result/wording.h"
#include "run/result/conversation/compare.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { EXCERPT_WIDTH = 110, WHOLE_WIDTH = 400, NAME_WIDTH = 64 };

static const char missing_title[] = "  sent only without faults:\n", waits_title[] = "  threads at the end:\n";

static bool has_kind(const json_t *event, const char *kind)
{
	return !strcmp(talk_member(event, "kind"), kind);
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
	buf_addf(out, "%.*s -> %.*s", NAME_WIDTH, talk_member(event, "from"), NAME_WIDTH, talk_member(event, "to"));
	if (talk_number(event, "connection"))
		buf_addf(out, " #%" PRId64, talk_number(event, "connection"));
}

static void add_time(const json_t *event, struct buf *out)
{
	const int64_t ns = talk_number(event, "time_ns");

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

static void move_line(struct buf *line, struct buf *out)
{
	buf_adds(out, "    ");
	printable_add(out, line->data, line->len);
	buf_adds(out, "\n");
	buf_clear(line);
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
	char *note = wording_of(WORDING_NOTE, talk_member(event, "note"));
	char *difference = wording_of(WORDING_DIFFERENCE, talk_member(event, "difference"));

	if (*note)
		buf_addf(line, "  [%.*s]", WHOLE_WIDTH, note);
	if (*difference)
		buf_addf(line, "  [%.*s]", WHOLE_WIDTH, difference);
	if (*talk_member(event, "source"))
		buf_addf(line, "  at %.*s", WHOLE_WIDTH, talk_member(event, "source"));
	free(note);
	free(difference);
}

static void add_event(const json_t *event, int times, int routes, size_t width, struct buf *line)
{
	add_cell(event, add_time, times, line);
	if (*talk_member(event, "to"))
		add_cell(event, add_route, -routes - 1, line);
	else
		buf_adds(line, has_kind(event, "fault") || has_kind(event, "fault_end") ? "== fault: " : "== ");
	add_text(talk_member(event, "text"), width, line);
}

static void add_wait(const json_t *event, struct buf *line)
{
	buf_addf(line, "%.*s %.*s", NAME_WIDTH, talk_member(event, "node"), WHOLE_WIDTH, talk_member(event, "text"));
}

void conversation_text_messages(const json_t *events, bool is_excerpt, struct buf *out)
{
	const int times = width_of(events, add_time), routes = width_of(events, add_route);
	const size_t width = is_excerpt ? EXCERPT_WIDTH : WHOLE_WIDTH;
	const json_t *event, *previous = NULL;

	for (size_t i = 0; (event = json_array_get(events, i)); i++, previous = event) {
		const int64_t distance = talk_number(event, "index") - talk_number(previous, "index");
		struct buf line = {0};

		if (is_wait(event))
			continue;
		if (is_missing(event))
			buf_adds(out, is_missing(previous) ? "" : missing_title);
		else if (!previous)
			buf_adds(out, "  messages:\n");
		else if (is_excerpt && distance > 1)
			buf_addf(out, "    %*s %" PRId64 " more\n", times, "...", distance - 1);
		add_event(event, times, routes, width, &line);
		add_notes(event, &line);
		move_line(&line, out);
	}
}

void conversation_text_waits(const json_t *events, struct buf *out)
{
	const json_t *event;

	for (size_t i = 0, shown = 0; (event = json_array_get(events, i)); i++) {
		struct buf line = {0};

		if (!is_wait(event))
			continue;
		buf_adds(out, shown++ ? "" : waits_title);
		add_wait(event, &line);
		move_line(&line, out);
	}
}

/* ---- on one screen ---- */

static bool is_in_reordered_pair(const json_t *events, const json_t *event)
{
	struct buf difference = {0};
	bool is = !strncmp(talk_member(event, "difference"), TALK_OVERTAKEN, strlen(TALK_OVERTAKEN));

	buf_adds(&difference, TALK_OVERTAKEN);
	add_time(event, &difference);
	for (size_t i = 0; i < json_array_size(events); i++)
		is |= !strcmp(talk_member(json_array_get(events, i), "difference"), difference.data);
	buf_clear(&difference);
	return is;
}

static bool is_remarked(const json_t *event)
{
	return *talk_member(event, "note") || *talk_member(event, "difference");
}

/* A fault follows the message that triggers it. */
static bool is_deciding(const json_t *events, size_t i)
{
	const json_t *event = json_array_get(events, i), *next = json_array_get(events, i + 1);

	return has_kind(event, "data") &&
	       ((has_kind(next, "fault") && talk_number(next, "time_ns") == talk_number(event, "time_ns")) ||
		strstr(talk_member(event, "note"), TALK_REPEATS) || is_in_reordered_pair(events, event));
}

static bool is_telling_reply(const json_t *events, size_t i)
{
	const json_t *event = json_array_get(events, i), *previous = i ? json_array_get(events, i - 1) : NULL;

	return json_is_true(json_object_get(event, "reply")) && is_remarked(previous) &&
	       talk_number(previous, "connection") == talk_number(event, "connection");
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
	if (is_wait(event))
		return i && is_wait(json_array_get(events, i - 1)) ? RANK_CONTEXT : RANK_REACTION;
	if (has_kind(event, "fault"))
		return RANK_SYMPTOM;
	if ((is_remarked(event) && !is_missing(event)) || has_kind(event, "refused"))
		return RANK_UNUSUAL;
	if (has_kind(event, "data") && !strcmp(talk_member(event, "from"), "driver"))
		return RANK_REACTION;
	if (precedes_faults(events, i))
		return RANK_ROUTINE;
	if (is_missing(event) || has_kind(event, "reset") || is_telling_reply(events, i))
		return RANK_REACTION;
	return has_kind(event, "connect") || has_kind(event, "close") ? RANK_ROUTINE : RANK_CONTEXT;
}

/* One row for the message. Notes that do not fit there follow, if they matter. */
static void add_briefly(const json_t *events, size_t i, size_t columns, struct buf *out)
{
	const json_t *event = json_array_get(events, i);
	struct buf line = {0}, message = {0}, notes = {0};

	add_event(event, width_of(events, add_time), width_of(events, add_route), EXCERPT_WIDTH, &line);
	move_line(&line, &message);
	terminal_add_cut(message.data, columns, out);
	add_notes(event, &notes);
	if (notes.len && out->len + notes.len <= columns) {
		printable_add(out, notes.data, notes.len);
	} else if (notes.len && (is_remarked(event) || is_deciding(events, i))) {
		buf_adds(out, "\n    ");
		printable_add(out, notes.data, notes.len);
	}
	buf_addc(out, '\n');
	buf_clear(&message);
	buf_clear(&notes);
}

void conversation_text_offer(const json_t *events, struct screen *screen)
{
	const json_t *event;

	for (size_t i = 0; (event = json_array_get(events, i)); i++) {
		const char *title = is_missing(event) ? missing_title : "  selected messages:\n";
		struct buf line = {0}, text = {0};

		if (is_wait(event)) {
			add_wait(event, &line);
			move_line(&line, &text);
		} else {
			add_briefly(events, i, screen->columns, &text);
		}
		screen_offer(screen, rank_of(events, i), is_wait(event) ? waits_title : title, &text);
	}
}

/* ---- of a replay ---- */

static bool has_traffic(const json_t *events)
{
	for (size_t i = 0; i < json_array_size(events); i++)
		if (*talk_member(json_array_get(events, i), "to"))
			return true;
	return false;
}

static void add_absence(const struct buf *lines, const char *nodes, struct buf *out)
{
	json_t *all = conversation_parse(lines, "all");
	struct strvec senders = {0};
	struct buf line = {0};

	buf_addf(&line, "none for '%s'", nodes);
	for (size_t i = 0; i < json_array_size(all); i++) {
		const char *from = talk_member(json_array_get(all, i), "from");

		if (!*from || strvec_has(&senders, from))
			continue;
		buf_addf(&line, "%s%s", senders.n ? ", " : "; these nodes sent some: ", from);
		strvec_add(&senders, from);
	}
	buf_adds(out, "  messages:\n");
	move_line(&line, out);
	strvec_clear(&senders);
	json_decref(all);
}

void conversation_print(const struct buf *lines, const char *nodes, FILE *out)
{
	json_t *events = conversation_parse(lines, nodes);
	struct buf text = {0};

	if (nodes && !has_traffic(events))
		add_absence(lines, nodes, &text);
	else
		conversation_text_messages(events, !nodes, &text);
	conversation_text_waits(events, &text);
	fputs(text.len ? text.data : "", out);
	buf_clear(&text);
	json_decref(events);
}
