#include "engine/report/text/conversation_text.h"

#include "base/mem.h"
#include "base/printable.h"
#include "base/strvec.h"

#include <inttypes.h>
#include <string.h>

enum { EXCERPT_WIDTH = 110, WHOLE_WIDTH = 400, NAME_WIDTH = 64 };

static bool is_wait(const json_t *event)
{
	return !strcmp(talk_member(event, "kind"), "wait");
}

static bool is_missing(const json_t *event)
{
	return !strcmp(talk_member(event, "kind"), "missing");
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
	const char *note = talk_member(event, "note"), *difference = talk_member(event, "difference");

	if (*note)
		buf_addf(line, "  [%.*s]", WHOLE_WIDTH, note);
	if (*difference)
		buf_addf(line, "  [%.*s]", WHOLE_WIDTH, difference);
	if (*talk_member(event, "source"))
		buf_addf(line, "  at %.*s", WHOLE_WIDTH, talk_member(event, "source"));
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
			buf_adds(out, is_missing(previous) ? "" : "  sent only without faults:\n");
		else if (!previous)
			buf_adds(out, "  messages:\n");
		else if (is_excerpt && distance > 1)
			buf_addf(out, "    %*s %" PRId64 " more\n", times, "...", distance - 1);
		add_cell(event, add_time, times, &line);
		if (*talk_member(event, "to"))
			add_cell(event, add_route, -routes - 1, &line);
		else
			buf_adds(&line, "== ");
		add_text(talk_member(event, "text"), width, &line);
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
		buf_adds(out, shown++ ? "" : "  threads at the end:\n");
		buf_addf(&line, "%.*s %.*s", NAME_WIDTH, talk_member(event, "node"), WHOLE_WIDTH,
			 talk_member(event, "text"));
		move_line(&line, out);
	}
}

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
