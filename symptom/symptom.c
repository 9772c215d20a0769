#include "symptom/symptom.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/json_text.h"
#include "base/parse/line_template.h"
#include "base/parse/prefix.h"
#include "symptom/former.h"
#include "symptom/printed.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *const source_names[] = {
	[SYMPTOM_PROPERTY] = "property", [SYMPTOM_CHECKER] = "checker",       [SYMPTOM_TEST] = "test",
	[SYMPTOM_CRASH] = "crash",       [SYMPTOM_LAST_WORDS] = "last_words", [SYMPTOM_LAST_LINE] = "last_line",
	[SYMPTOM_VERDICT] = "verdict",   [SYMPTOM_DEADLOCK] = "deadlock",
};

void symptom_copy(char *to, size_t size, const char *text)
{
	size_t n;

	text = past_blanks(text);
	n = MIN(strcspn(text, "\n"), size - 1);
	while (n && (text[n] & 0xc0) == 0x80) /* the cut is inside a UTF-8 character */
		n--;
	while (n && isspace((unsigned char)text[n - 1]))
		n--;
	memmove(to, text, n);
	to[n] = 0;
}

void symptom_add_words(struct symptom *s, const char *text)
{
	size_t used = strlen(s->message);

	if (!*past_blanks(text) || used + 2 >= sizeof s->message)
		return;
	if (used)
		s->message[used++] = ' ';
	symptom_copy(s->message + used, sizeof s->message - used, text);
}

void symptom_set_frame(struct symptom *s, const char *function, const char *path, const char *line)
{
	const char *slash = strrchr(path, '/');

	SYMPTOM_SET(s->function, function);
	SYMPTOM_SET(s->file, slash ? slash + 1 : path);
	s->line = (unsigned)strtoul(line, NULL, 10);
}

void symptom_show_frame(struct symptom *s, const char *function, const char *path, const char *line)
{
	const char *slash = strrchr(path, '/');

	s->shown.has_frame = true;
	SYMPTOM_SET(s->shown.function, function);
	SYMPTOM_SET(s->shown.file, slash ? slash + 1 : path);
	s->shown.line = (unsigned)strtoul(line, NULL, 10);
}

void symptom_show_more(struct symptom *s, const char *separator, const char *text)
{
	char *longer =
		xasprintf("%s%s%s", *s->shown.message ? s->shown.message : s->message, separator, past_blanks(text));

	SYMPTOM_SET(s->shown.message, longer);
	free(longer);
}

void symptom_take_heading(struct symptom *s)
{
	if (*s->shown.message)
		SYMPTOM_SET(s->message, s->shown.message);
	if (s->shown.has_frame) {
		SYMPTOM_SET(s->function, s->shown.function);
		SYMPTOM_SET(s->file, s->shown.file);
		s->line = s->shown.line;
	}
}

void symptom_show_as(struct symptom *s, struct symptom other)
{
	struct buf text = {0};

	symptom_take_heading(&other);
	symptom_text(&other, &text);
	s->shown = (struct symptom_shown){.has_frame = true};
	SYMPTOM_SET(s->shown.message, text.data);
	buf_clear(&text);
}

void symptom_quote(struct symptom *s, const char *line)
{
	const size_t used = strlen(s->lines), room = sizeof s->lines / SYMPTOM_LINES;
	unsigned count = 0;
	size_t end;

	for (size_t i = 0; i < used; i++)
		count += s->lines[i] == '\n';
	if (count == SYMPTOM_LINES || !*past_blanks(line))
		return;
	symptom_copy(s->lines + used, room - 1, line);
	end = strlen(s->lines);
	s->lines[end] = '\n';
	s->lines[end + 1] = 0;
}

static void add_location(const struct symptom *s, struct buf *out)
{
	buf_adds(out, s->file);
	if (s->line)
		buf_addf(out, ":%u", s->line);
}

void symptom_text(const struct symptom *s, struct buf *out)
{
	if (*s->test)
		buf_addf(out, "%s%s", s->test, *s->message ? ": " : " fails");
	buf_adds(out, s->message);
	if (*s->function && !*s->test)
		buf_addf(out, " in %s", s->function);
	if (*s->file) {
		buf_adds(out, " (");
		add_location(s, out);
		buf_adds(out, ")");
	}
}

/* ---- keys ---- */

/* The length of the replica's name with which the text begins, or 0. */
static size_t replica_at(const char *text, const char *const *replicas)
{
	for (; replicas && *replicas; replicas++) {
		const size_t n = strlen(*replicas);

		if (!strncmp(text, *replicas, n) && !isalnum((unsigned char)text[n]))
			return n;
	}
	return 0;
}

/* The length of the temporary name with which the text begins, or 0: mkstemp(3) may choose only small letters. */
static size_t temporary_at(const char *text)
{
	static const char *const prefixes[] = {"/tmp/", "/var/tmp/", "tmp."};

	for (size_t i = 0; i < ARRAY_LEN(prefixes); i++) {
		const size_t n = strlen(prefixes[i]);

		if (!strncmp(text, prefixes[i], n))
			return n + strcspn(text + n, "/ '\":,)");
	}
	return 0;
}

/* The length of the quoted value with which the text begins, or 0. */
static size_t quoted_at(const char *text)
{
	const char *end = *text == '"' || *text == '\'' ? strchr(text + 1, *text) : NULL;

	return end ? (size_t)(end + 1 - text) : 0;
}

/*
 * Replaces the names of replicas and of temporary files with a number, for line_template(). If a source line identifies
 * the failure, quoted values are replaced too, as in KeyError: 'pear'.
 */
static void mask_names(const struct symptom *s, const char *const *replicas, struct buf *out)
{
	const char *text = s->message;

	for (const char *at = text; *at;) {
		const bool begins_word = at == text || !isalnum((unsigned char)at[-1]);
		size_t n = begins_word ? MAX(replica_at(at, replicas), temporary_at(at)) : 0;

		if (!n && begins_word && s->line)
			n = quoted_at(at);
		buf_addc(out, (char)(n ? '0' : *at));
		at += n ? n : 1;
	}
	buf_addc(out, 0);
}

void symptom_add_template(struct buf *out, const char *line)
{
	char shape[256], *rest = NULL;
	struct buf seen = {0};

	line_template(shape, sizeof shape, line);
	buf_adds(&seen, " ");
	for (char *word = strtok_r(shape, TEMPLATE_SEPARATORS, &rest); word;
	     word = strtok_r(NULL, TEMPLATE_SEPARATORS, &rest)) {
		char *padded = xasprintf(" %s ", word);

		if (!strstr(seen.data, padded))
			buf_adds(&seen, padded + 1);
		free(padded);
	}
	buf_addf(out, "%.*s", (int)seen.len - 1, seen.data);
	buf_clear(&seen);
}

bool symptom_same_template(const char *a, const char *b)
{
	struct buf x = {0}, y = {0};
	bool same;

	symptom_add_template(&x, a);
	symptom_add_template(&y, b);
	same = x.len && x.len == y.len && !memcmp(x.data, y.data, x.len);
	buf_clear(&x);
	buf_clear(&y);
	return same;
}

/* A test's message holds the values of one run. Its name identifies it, and its location tells assertions apart. */
void symptom_add_key(const struct symptom *s, const char *const *replicas, struct buf *out)
{
	struct buf masked = {0};

	buf_addf(out, "%s:", source_names[s->source]);
	if (*s->test || *s->key) {
		buf_addf(out, " %s", *s->test ? s->test : s->key);
	} else {
		mask_names(s, replicas, &masked);
		symptom_add_template(out, masked.data);
		buf_clear(&masked);
	}
	if (!*s->test && (*s->function || *s->file))
		buf_addf(out, " in %s", *s->function ? s->function : s->file);
}

/* ---- JSON ---- */

static void set_text(json_t *j, const char *name, const char *text)
{
	if (text && *text)
		json_object_set_new(j, name, json_bytes(text, strlen(text)));
}

/* Empties `text`. */
static void move_text(json_t *j, const char *name, struct buf *text)
{
	set_text(j, name, text->data);
	buf_clear(text);
}

static void set_heading(json_t *j, const struct symptom *s)
{
	struct symptom copy = *s;
	struct buf text = {0};

	symptom_take_heading(&copy);
	symptom_text(&copy, &text);
	move_text(j, "heading", &text);
	if (s->shown.has_frame)
		add_location(&copy, &text);
	move_text(j, "heading_location", &text);
}

json_t *symptom_json(const struct symptom *s, const char *const *replicas)
{
	json_t *j = json_object(), *lines = json_array();
	struct buf text = {0};

	set_text(j, "source", source_names[s->source]);
	symptom_text(s, &text);
	move_text(j, "text", &text);
	if (*s->shown.message || s->shown.has_frame)
		set_heading(j, s);
	symptom_add_key(s, replicas, &text);
	move_text(j, "key", &text);
	set_text(j, "format", s->format);
	set_text(j, "node", s->node);
	if (s->ended_ns)
		json_object_set_new(j, "ended_ns", json_integer(s->ended_ns));
	set_text(j, "test", s->test);
	if (*s->test)
		json_object_set_new(j, "message", json_bytes(s->message, strlen(s->message)));
	set_text(j, "function", s->function);
	add_location(s, &text);
	move_text(j, "location", &text);
	for (const char *at = s->lines, *end; (end = strchr(at, '\n')); at = end + 1)
		json_array_append_new(lines, json_bytes(at, (size_t)(end - at)));
	json_object_set_new(j, "lines", lines);
	return j;
}

const char *symptom_test_of_key(const char *key)
{
	return text_after(text_after(key, source_names[SYMPTOM_TEST]) ?: "", ": ");
}

json_t *symptom_assertion(const json_t *symptom)
{
	if (json_object_get(symptom, "assertion")) /* of a recorded failure */
		return json_incref(json_object_get(symptom, "assertion"));
	return json_pack("{s:s, s:s}", "message", json_text_at(symptom, "message"), "location",
			 json_text_at(symptom, "location"));
}

json_t *symptoms_parse(const struct buf *text)
{
	json_t *list = text->len ? json_loadb(text->data, text->len, 0, NULL) : NULL;

	if (json_is_array(list))
		return list;
	json_decref(list);
	return json_array();
}

void symptoms_store(struct buf *text, json_t *list)
{
	char *dumped = json_dumps(list, JSON_COMPACT);

	buf_reset(text);
	buf_adds(text, dumped);
	free(dumped);
	json_decref(list);
}

void symptoms_put_first(struct buf *text, const char *key)
{
	json_t *list = symptoms_parse(text);

	for (size_t i = 1; i < json_array_size(list); i++)
		if (symptom_has_stored_key(json_array_get(list, i), key)) {
			json_array_insert(list, 0, json_array_get(list, i));
			json_array_remove(list, i + 1);
			symptoms_store(text, list);
			return;
		}
	json_decref(list);
}
