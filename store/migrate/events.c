#include "store/migrate/events.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/prefix.h"
#include "protocol/text/guess.h"
#include "run/result/conversation/records.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

/* Sizes, and the first bytes of a binary message, do not identify a request. */
static bool is_readable(const char *text)
{
	enum { COMMAND_BYTES = 10 };

	return *text != '(' && strncmp(text, "TLS ", strlen("TLS ")) != 0 && fnmatch("*[AES] stream [1-9]*", text, 0) &&
	       !memmem(text, strnlen(text, COMMAND_BYTES), "\\x", 2);
}

/* The first error among the messages of a reply, or NULL. */
static const char *error_in(const char *text)
{
	static const char *const forms[] = {"HTTP/2 [45]*",
					    "grpc-status [1-9]*",
					    "GOAWAY *",
					    "-[A-Z][A-Z][A-Z]*",
					    "HTTP/1.? [45]*",
					    "ERR*",
					    "FATAL *",
					    "RST_STREAM *",
					    "SERVER_ERROR*",
					    "CLIENT_ERROR*",
					    "{*\"error\":[{\"][!}\"]*",
					    "{\"errors\":[[]{*"};

	for (const char *at = text; at; at = strstr(at, "; ")) {
		at += strspn(at, "; ");
		for (size_t k = 0; k < ARRAY_LEN(forms); k++)
			if (!fnmatch(forms[k], at, 0))
				return at;
	}
	return NULL;
}

static bool writes(const char *text)
{
	static const char reads[] =
		"*/@(Get|List|Check|Watch|Read|Search|Query|Find|Describe|Lookup|Fetch|Range|BatchGet|Ping)*([!/]) (gRPC)*";
	const char *bind = strstr(text, "Bind (");

	if (strstr(text, " (gRPC)"))
		return fnmatch(reads, text, FNM_EXTMATCH) != 0;
	text = bind ? bind + strlen("Bind (") : text;
	text = text_after(text, "Query ") ?: text_after(text, "Execute ") ?: text_after(text, "Parse ") ?: text;
	return guess_writes(text, strlen(text));
}

/* Adds "records", with one record that is guessed from the event's text. */
static void add_records(json_t *event)
{
	const char *text = json_text_at(event, "text"), *error = error_in(text);
	struct decoded_message m = {.role = DECODED_REPLY};
	struct buf member = {0};

	if (!json_flag_at(event, "reply")) {
		m.role = is_readable(text) ? DECODED_REQUEST : DECODED_OPAQUE;
		m.operation.changes = writes(text);
	} else if (!fnmatch("HTTP/1.? 30[12378]*", text, 0) || text_after(text, "-MOVED ") ||
		   text_after(text, "-ASK ")) {
		m.status = REPLY_REDIRECT;
	} else if (error) {
		m.status = REPLY_SERVER_ERROR;
		m.text_at = (uint32_t)(error - text);
	}
	m.text_size = (uint32_t)strlen(text + m.text_at);
	records_dump(&(struct records){.v = &m, .n = 1}, &member);
	json_object_set_new(event, "records", json_loads(strchr(member.data, '['), 0, NULL));
	buf_clear(&member);
}

/* Adds "overtaken_by_ns" if the difference names such a time, which has six decimals. */
static void add_overtaking(json_t *event)
{
	const char *time = text_after(json_text_at(event, "difference"), "overtaken by the request of ");
	char *end = NULL;
	const int64_t seconds = time ? (uint32_t)strtoul(time, &end, 10) : 0;

	if (end && *end == '.')
		json_object_set_new(
			event, "overtaken_by_ns",
			json_integer(seconds * 1000000000 + (int64_t)(uint32_t)strtoul(end + 1, NULL, 10) * 1000));
}

void event_add_facts(json_t *event)
{
	const char *note = json_text_at(event, "note"), *repeated = strstr(note, "as on #");

	add_overtaking(event); /* a later recording may have kept an older comparison */
	if (text_after(note, "never arrives"))
		json_object_set_new(event, "lost", json_true());
	if (json_object_get(event, "records") || strcmp(json_text_at(event, "kind"), "data") != 0)
		return;
	add_records(event);
	if (repeated)
		json_object_set_new(event, "repeats", json_integer(strtoll(repeated + strlen("as on #"), NULL, 10)));
	if (text_after(note, "the last "))
		json_object_set_new(event, "abandoned", json_true());
}
