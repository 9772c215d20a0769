#include "run/result/conversation/conversation.h"

#include "base/parse/json_get.h"
#include "base/mem.h"
#include "run/result/conversation/records.h"
#include "run/result/message.h"
#include "run/result/trace/lines.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define EXCERPT_MEMBER "\"excerpt\":true"

enum { JUST_SENT_NS = 1000000 };

bool talk_is_late(const struct talk_event *e)
{
	return e->arrived_ns == TALK_NEVER || MAX(e->arrived_ns, e->read_ns) - e->time_ns >= TALK_LATE_NS;
}

bool talk_names(const char *list, const char *node)
{
	while (*list) {
		const size_t n = strcspn(list, "+,|> ");

		if (n == strlen(node) && !memcmp(list, node, n))
			return true;
		list += n + (list[n] != 0);
	}
	return false;
}

/* ---- writing ---- */

static void add_member(struct buf *out, const char *name, const char *text)
{
	if (!text || !*text)
		return;
	buf_addf(out, ",\"%s\":", name);
	json_add_string(out, text, strlen(text));
}

static void add_time(struct buf *note, const char *what, int64_t ns)
{
	buf_addf(note, "%s%s at %" PRId64 ".%06" PRId64 "s", note->len ? ", " : "", what, ns / 1000000000,
		 ns / 1000 % 1000000);
}

static void add_delivery(const struct talk_event *e, int64_t end_ns, struct buf *out)
{
	const bool is_lost = e->arrived_ns == TALK_NEVER &&
			     (e->is_dropped || (!e->is_buffered && end_ns - e->time_ns > JUST_SENT_NS));
	struct buf note = {0};

	if (is_lost)
		buf_adds(out, ",\"lost\":true");
	if (e->arrived_ns != TALK_NEVER)
		buf_addf(out, ",\"arrived_ns\":%" PRId64, e->arrived_ns);
	if (e->read_ns != TALK_NEVER)
		buf_addf(out, ",\"read_ns\":%" PRId64, e->read_ns);
	if (e->arrived_ns - e->time_ns >= TALK_LATE_NS)
		add_time(&note, "arrives", e->arrived_ns);
	if (e->is_buffered && !e->is_dropped)
		buf_adds(&note, "stays in the send buffer");
	else if (e->arrived_ns == TALK_NEVER)
		buf_adds(&note, is_lost ? "never arrives" : "");
	else if (e->read_ns - e->arrived_ns >= TALK_LATE_NS)
		add_time(&note, "read", e->read_ns);
	else if (e->awaits_read && end_ns - e->arrived_ns > JUST_SENT_NS)
		buf_adds(&note, note.len ? ", never read" : "never read");
	if (e->cut_after)
		buf_addf(&note, "%scut after %" PRIu64 " of %" PRIu64 " bytes", note.len ? ", " : "", e->cut_after,
			 e->bytes);
	if (e->is_forged)
		buf_addf(&note, "%ssent by the fault", note.len ? ", " : "");
	else if (e->repeats)
		buf_addf(&note, "%ssame request as on connection #%llu", note.len ? ", " : "",
			 (unsigned long long)e->repeats);
	if (e->repeats && !e->is_forged)
		buf_addf(out, ",\"repeats\":%" PRIu64, e->repeats);
	add_member(out, "note", note.data);
	buf_clear(&note);
}

void conversation_dump(const struct conversation *c, int64_t end_ns, struct buf *out)
{
	static const char *const kinds[] = {"connect", "data",    "close",   "reset", "refused", "fault",  "fault_end",
					    "failure", "omitted", "syscall", "wait",  "left",    "restart"};

	for (size_t i = 0, index = 0; i < c->n; i++) {
		const struct talk_event *e = &c->v[i];

		buf_addf(out, "{\"index\":%zu,\"time_ns\":%" PRId64 ",\"kind\":\"%s\"", index, e->time_ns,
			 kinds[e->kind]);
		index += e->kind == TALK_OMITTED ? e->count : 1;
		if (e->kind == TALK_OMITTED)
			buf_addf(out, ",\"text\":\"%" PRIu64 " events are not kept\"", e->count);
		add_member(out, talk_is_traffic(e) ? "from" : "node", e->from);
		add_member(out, "to", e->to);
		if (e->connection)
			buf_addf(out, ",\"connection\":%" PRIu64, e->connection);
		if (e->kind == TALK_DATA)
			buf_addf(out, ",\"bytes\":%" PRIu64, e->bytes);
		if (e->kind == TALK_DATA && !*e->text)
			buf_addf(out, ",\"text\":\"(%" PRIu64 " byte%s)\"", e->bytes, e->bytes == 1 ? "" : "s");
		add_member(out, "text", e->text);
		add_member(out, "source", e->source);
		buf_adds(out, e->callers ? ",\"binary\":true" : "");
		add_member(out, "callers", e->callers);
		add_member(out, "triggers", e->triggers);
		add_member(out, "hit_by", e->hit_by);
		add_member(out, "test", e->test);
		if (e->process)
			buf_addf(out, ",\"process\":%d", e->process);
		add_member(out, "program", e->program);
		buf_adds(out, e->is_cut_off ? ",\"cut_off\":true" : "");
		buf_adds(out, e->wants_lock ? ",\"wants_lock\":true" : "");
		if (e->kind == TALK_DATA && !e->from_client)
			buf_adds(out, ",\"reply\":true");
		if (e->is_routine)
			buf_adds(out, ",\"routine\":true");
		buf_adds(out, e->is_regrouped ? ",\"regrouped\":true" : "");
		if (e->kind == TALK_DATA)
			records_dump(&e->records, out);
		if (talk_is_traffic(e))
			add_delivery(e, end_ns, out);
		buf_adds(out, e->in_excerpt ? "," EXCERPT_MEMBER "}\n" : "}\n");
	}
}

void conversation_replace(struct buf *lines, const json_t *events)
{
	buf_reset(lines);
	for (size_t i = 0; i < json_array_size(events); i++) {
		char *line = json_dumps(json_array_get(events, i), JSON_COMPACT);

		buf_addf(lines, "%s\n", line);
		free(line);
	}
}

/* ---- reading ---- */

struct reader {
	const char *nodes;
	json_t *events;
};

static bool concerns(const json_t *event, const char *nodes)
{
	if (!nodes || !strcmp(nodes, "all"))
		return true;
	if (!strcmp(json_text_at(event, "kind"), "wait"))
		return talk_names(nodes, json_text_at(event, "node"));
	return !*json_text_at(event, "to") || talk_names(nodes, json_text_at(event, "from")) ||
	       talk_names(nodes, json_text_at(event, "to"));
}

static void read_line(void *ctx, const char *text, size_t n)
{
	const struct reader *r = ctx;
	json_t *event;

	if (!r->nodes && !memmem(text, n, EXCERPT_MEMBER, strlen(EXCERPT_MEMBER)))
		return;
	event = json_loadb(text, n, 0, NULL);
	if (*json_text_at(event, "kind") && concerns(event, r->nodes))
		json_array_append(r->events, event);
	json_decref(event);
}

json_t *conversation_parse(const struct buf *lines, const char *nodes)
{
	struct reader r = {nodes, json_array()};
	const char *end;

	for (size_t at = 0; at < lines->len && (end = memchr(lines->data + at, '\n', lines->len - at));
	     at = (size_t)(end + 1 - lines->data))
		read_line(&r, lines->data + at, (size_t)(end - lines->data) - at);
	return r.events;
}

json_t *conversation_read(int fd, const char *nodes)
{
	struct reader r = {nodes, json_array()};

	file_each_line(fd, read_line, &r);
	return r.events;
}
