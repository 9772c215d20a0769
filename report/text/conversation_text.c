#include "report/text/conversation_text.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/printable.h"
#include "base/strvec.h"
#include "run/result/conversation/exchanges.h"
#include "run/result/conversation/records.h"
#include "symptom/failure.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { EXCERPT_WIDTH = 110, WHOLE_WIDTH = 400, NAME_WIDTH = 64, REQUEST_WIDTH = 32 };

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

static int width_of(const struct excerpt *x, column *add)
{
	struct buf cell = {0};
	size_t width = 0;

	for (size_t i = 0; i < x->n; i++) {
		buf_reset(&cell);
		add(x->v[i].event, &cell);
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

/* Appends at most `width` bytes of the text, cut between UTF-8 characters, and "..." if there is more. */
static void add_text(const char *text, size_t width, struct buf *line)
{
	size_t n = strnlen(text, width);

	while (n && (text[n] & 0xc0) == 0x80)
		n--;
	buf_addf(line, "%.*s%s", (int)n, text, text[n] ? "..." : "");
}

/* How much of a conversation is shown. */
enum extent {
	EXTENT_BRIEF,   /* the excerpt of a find */
	EXTENT_EXCERPT, /* the same under -v */
	EXTENT_WHOLE,   /* the list of -messages */
};

/*
 * Appends a message's text, and the size of a binary message. An excerpt omits the bytes of a binary message unless
 * they have readable strings; the page has them. A brief one also omits the functions that sent it.
 */
static void add_content(const json_t *event, enum extent extent, size_t width, struct buf *line)
{
	const char *callers = extent == EXTENT_BRIEF ? "" : json_text_at(event, "callers");
	const int64_t bytes = json_count_at(event, "bytes");
	struct records binary = json_flag_at(event, "binary") ? records_of_event(event) : (struct records){0};
	const bool has_text =
		extent == EXTENT_WHOLE || !binary.n ||
		(binary.v[0].role != DECODED_OPAQUE && (extent == EXTENT_EXCERPT || !event_has_only_noise(event)));

	add_text(has_text ? json_text_at(event, "text") : "", width, line);
	if (binary.n) {
		buf_addf(line, "%s%" PRId64 " byte%s%s", has_text ? "; " : "", bytes, bytes == 1 ? "" : "s",
			 *callers ? ", " : "");
		add_text(callers, width, line);
	}
	records_clear(&binary);
}

static void add_notes(const struct excerpt_line *l, enum extent extent, struct buf *line)
{
	const json_t *event = l->event;
	const char *source = json_text_at(event, "source");
	const char *note = json_text_at(event, "note"), *difference = json_text_at(event, "difference");

	if (l->request) {
		buf_adds(line, "  [reply to ");
		add_content(l->request, extent, REQUEST_WIDTH, line);
		buf_addc(line, ']');
	}
	if (*note)
		buf_addf(line, "  [%.*s]", WHOLE_WIDTH, note);
	if (*difference)
		buf_addf(line, "  [%.*s]", WHOLE_WIDTH, difference);
	if (*source && (extent == EXTENT_WHOLE || strcmp(source, TALK_SOURCE_OMITTED) != 0))
		buf_addf(line, "  at %.*s", WHOLE_WIDTH, source);
	else if (extent == EXTENT_BRIEF && *json_text_at(event, "callers"))
		buf_addf(line, "  sent by %.*s", EXCERPT_WIDTH, json_text_at(event, "callers"));
}

static void add_columns(const json_t *event, int times, int routes, struct buf *line)
{
	if (times)
		add_cell(event, add_time, times, line);
	if (*json_text_at(event, "to"))
		add_cell(event, add_route, -routes - 1, line);
	else
		buf_adds(line, has_kind(event, "fault") || has_kind(event, "fault_end") ? "== fault: " : "== ");
}

/*
 * Returns the priority with which a message's line gets room on a screen. A line that is not the last of its exchange
 * gets RANK_NEVER, because the last one brings the others with it.
 */
static enum line_rank rank_of(const struct excerpt_line *l)
{
	static const enum line_rank ranks[] = {[RELEVANCE_NONE] = RANK_CONTEXT,    [RELEVANCE_EARLY] = RANK_ROUTINE,
					       [RELEVANCE_NEAR] = RANK_CONTEXT,    [RELEVANCE_WRITE] = RANK_REACTION,
					       [RELEVANCE_UNUSUAL] = RANK_UNUSUAL, [RELEVANCE_DECIDING] = RANK_DECIDING,
					       [RELEVANCE_HIT] = RANK_HIT};

	if (l->is_followed)
		return RANK_NEVER;
	return has_kind(l->event, "fault") ? RANK_SYMPTOM : is_missing(l->event) ? RANK_REACTION : ranks[l->relevance];
}

static void add_messages(const struct excerpt *x, enum extent extent, struct find_lines *out)
{
	const bool is_excerpt = extent != EXTENT_WHOLE;
	const int times = is_excerpt ? 0 : width_of(x, add_time), routes = width_of(x, add_route);

	for (const struct excerpt_line *l = x->v; l < x->v + x->n; l++) {
		const enum line_role role = is_missing(l->event) ? ROLE_MISSING
					    : is_excerpt         ? ROLE_MESSAGE
								 : ROLE_TRAFFIC;
		struct buf text = {0}, notes = {0}, escaped = {0};
		struct find_line *line;

		if (is_wait(l->event))
			continue;
		add_columns(l->event, times, routes, &text);
		add_content(l->event, extent, is_excerpt && !l->is_named ? EXCERPT_WIDTH : WHOLE_WIDTH, &text);
		add_notes(l, extent, &notes);
		buf_addf(&text, "%s", notes.len ? notes.data : "");
		printable_add(&escaped, notes.data, notes.len);
		line = find_lines_add_at(out, role, rank_of(l), is_excerpt ? json_count_at(l->event, "time_ns") : -1,
					 text.data);
		line->is_detail = extent == EXTENT_BRIEF && l->is_aside;
		line->follows = l->follows < out->n ? l->follows : 0;
		line->notes_at = strlen(line->text) - MIN(escaped.len, strlen(line->text));
		line->notes_matter =
			*json_text_at(l->event, "note") || *json_text_at(l->event, "difference") || l->request;
		buf_clear(&text);
		buf_clear(&notes);
		buf_clear(&escaped);
	}
}

/*
 * Adds a line for each waiting thread. The first two get priority, because threads that wait for locks come first, and
 * a deadlock takes two. Those that `focus` leaves out are details; it may be NULL.
 */
static void add_waits(const struct excerpt *x, const struct thread_focus *focus, struct find_lines *out)
{
	for (size_t i = 0, shown = 0; i < x->n; i++) {
		const json_t *event = x->v[i].event;
		struct buf text = {0};
		bool is_detail;

		if (!is_wait(event))
			continue;
		is_detail = focus && !thread_focus_has(focus, event);
		buf_addf(&text, "%.*s ", NAME_WIDTH, json_text_at(event, "node"));
		if (*json_text_at(event, "program"))
			buf_addf(&text, "(%.*s) ", NAME_WIDTH, json_text_at(event, "program"));
		buf_addf(&text, "%.*s", WHOLE_WIDTH, json_text_at(event, "text"));
		find_lines_add(out, ROLE_WAIT, shown < 2 ? RANK_REACTION : RANK_CONTEXT, text.data)->is_detail =
			is_detail;
		shown += !is_detail;
		buf_clear(&text);
	}
}

/* Adds a hint if the excerpt shows the text of a message whose strings are hidden. */
static void explain_hidden(const struct excerpt *x, struct find_lines *out)
{
	bool hides = false;

	for (size_t i = 0; i < x->n; i++) {
		struct records records = records_of_event(x->v[i].event);

		hides |= !x->v[i].is_aside && records.n && records.v[0].hides_strings &&
			 records.v[0].role != DECODED_OPAQUE;
		records_clear(&records);
	}
	if (hides)
		find_lines_add(out, ROLE_HINT, RANK_ROUTINE,
			       "the first messages of a binary connection are masked, because they may be a login; "
			       "to see their bytes, replay with -pcap FILE");
}

void conversation_lines(const struct excerpt *excerpt, const struct thread_focus *focus, struct find_lines *out)
{
	add_messages(excerpt, focus ? EXTENT_BRIEF : EXTENT_EXCERPT, out);
	explain_hidden(excerpt, out);
	add_waits(excerpt, focus, out);
}

static void add_effects(const json_t *events, const char *kind, const char *lead, struct find_lines *out)
{
	enum { SHOWN = 3 };
	const enum line_role role = lead ? ROLE_NOTE : ROLE_CAUSE; /* a leaked connection need not be the cause */
	const json_t *e;
	size_t n = 0;

	for (size_t i = 0; (e = json_array_get(events, i)); i++) {
		const char *source =
			strcmp(json_text_at(e, "source"), TALK_SOURCE_OMITTED) ? json_text_at(e, "source") : "";

		if (has_kind(e, kind) && n++ < SHOWN)
			find_say_as(out, role, "%.*s: %.*s%s%.*s", NAME_WIDTH, lead ?: json_text_at(e, "node"),
				    WHOLE_WIDTH, json_text_at(e, "text"), *source ? "  at " : "", WHOLE_WIDTH, source);
	}
	if (n > SHOWN)
		find_say_as(out, role, "  and %zu more", n - SHOWN);
}

/*
 * Adds a line for the last restart of a node after a disk error that precedes the failure. No fault of the plan stands
 * for such restarts.
 */
static void add_restart(const json_t *events, struct find_lines *out)
{
	const json_t *e, *last = NULL;
	struct buf when = {0};
	size_t n = 0;

	for (size_t i = 0; (e = json_array_get(events, i)) && !has_kind(e, "failure"); i++)
		if (has_kind(e, "restart")) {
			last = e;
			n++;
		}
	if (!last)
		return;
	add_time(last, &when);
	if (n > 1)
		buf_addf(&when, " (the last of %zu restarts after disk errors)", n);
	find_say(out, "%.*s, at %s", WHOLE_WIDTH, json_text_at(last, "text"), when.data);
	buf_clear(&when);
}

void conversation_effect_lines(const json_t *events, bool with_syscalls, bool with_leaks, struct find_lines *out)
{
	if (with_syscalls)
		add_effects(events, "syscall", NULL, out);
	add_restart(events, out);
	if (with_leaks)
		add_effects(events, "left", "left behind", out);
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
	find_lines_add(out, ROLE_TRAFFIC, RANK_ALWAYS, line.data);
	buf_clear(&line);
	strvec_clear(&senders);
	json_decref(all);
}

json_t *conversation_of_run(const struct run_result *res, const char *nodes)
{
	json_t *events = conversation_parse(&res->conversation, nodes ?: "all");
	struct failure failure = failure_of(res, NULL);

	events = nodes ? events : excerpt_events(events, failure.symptom);
	failure_clear(&failure);
	return events;
}

void conversation_lines_of_run(const struct run_result *res, const char *nodes, struct find_lines *out)
{
	json_t *events = conversation_parse(&res->conversation, nodes ?: "all");
	struct failure failure = failure_of(res, NULL);
	struct excerpt x = nodes ? (struct excerpt){0} : excerpt_choose(events, failure.symptom);

	for (size_t i = 0; nodes && i < json_array_size(events); i++)
		ARRAY_APPEND(x.v, x.n, (struct excerpt_line){.event = json_array_get(events, i)});
	if (!nodes)
		conversation_effect_lines(events, true, true, out);
	if (nodes && !has_traffic(events))
		add_absence(&res->conversation, nodes, out);
	else
		add_messages(&x, nodes ? EXTENT_WHOLE : EXTENT_EXCERPT, out);
	add_waits(&x, NULL, out);
	free(x.v);
	failure_clear(&failure);
	json_decref(events);
}
