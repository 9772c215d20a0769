#include "run/result/older.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/match.h"
#include "base/parse/prefix.h"
#include "base/parse/unformat.h"
#include "protocol/text/guess.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

/* ---- conversations ---- */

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

struct records older_records(const json_t *event)
{
	const char *text = json_text_at(event, "text"), *error = error_in(text);
	struct decoded_message m = {.role = DECODED_REPLY};
	struct records all = {0};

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
	records_add(&all, &m);
	return all;
}

uint64_t older_repeats(const json_t *event)
{
	const char *note = strstr(json_text_at(event, "note"), "as on #");

	return note ? strtoull(note + strlen("as on #"), NULL, 10) : 0;
}

static const char overtaken[] = "overtaken by the request of ";

int64_t older_overtaken_by(const json_t *event)
{
	const char *time = text_after(json_text_at(event, "difference"), overtaken);
	char *end = NULL;
	const int64_t seconds = time ? (uint32_t)strtoul(time, &end, 10) : 0;

	return end && *end == '.' ? seconds * 1000000000 + (int64_t)(uint32_t)strtoul(end + 1, NULL, 10) * 1000 : -1;
}

bool older_lost(const json_t *event)
{
	return text_after(json_text_at(event, "note"), "never arrives");
}

bool older_abandoned(const json_t *event)
{
	return text_after(json_text_at(event, "note"), "the last ");
}

char *older_note(const char *note)
{
	struct text_field f[UNFORMAT_FIELDS];

	if (!unformat(note, "%sthe last %s of %s", f) || text_field_has_blank(f[1]))
		return xstrdup(note);
	return xasprintf("%.*s%s never sends %.*s again", (int)f[0].n, f[0].at, f[2].at, (int)f[1].n, f[1].at);
}

char *older_difference(const char *difference)
{
	const char *time = text_after(difference, overtaken);

	return time ? xasprintf("without faults, it precedes the request at %s", time) : xstrdup(difference);
}

/* ---- results ---- */

/* The text is "TEST: MESSAGE (FILE:LINE)", or "TEST fails (FILE:LINE)". It may lack the line or the location. */
json_t *older_assertion(const char *text, const char *test)
{
	const char *rest = text_after(text, test) ?: "", *message = text_after(rest, ": "), *open = strrchr(rest, '(');
	const bool is_located =
		open && open != message && text_matches(open, "^\\([^()]+(\\.[[:alpha:]]+|:[0-9]+)\\)$", NULL);
	const size_t n = !message ? 0 : is_located ? (size_t)(open - message) - 1 : strlen(message);

	return json_pack("{s:s%, s:s%}", "message", message ?: "", n, "location", is_located ? open + 1 : "",
			 is_located ? strlen(open) - 2 : 0);
}

enum gave_up older_gave_up(const json_t *result)
{
	const json_t *hints = json_object_get(result, "hints");

	for (size_t i = 0; i < json_array_size(hints); i++) {
		const char *rest = text_after(json_string_value(json_array_get(hints, i)) ?: "",
					      "the driver gave up at its first ");

		if (rest)
			return text_after(rest, "error") ? GAVE_UP_AT_ERROR : GAVE_UP_UNANSWERED;
	}
	return GAVE_UP_NOT;
}

char *older_busiest_node(const json_t *result)
{
	const char *at = strstr(json_text_at(result, "message"), " while running ");
	const char *name = at ? at + strlen(" while running ") : "", *end = strstr(name, ": process ");

	return end ? xstrndup(name, (size_t)(end - name)) : NULL;
}

bool older_reached_wall_limit(const json_t *result)
{
	return !strstr(json_text_at(result, "message"), "the run cannot end: ");
}

bool older_names_preemption(const char *line)
{
	return strstr(line, "is preempted");
}
