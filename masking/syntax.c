#include "masking/syntax.h"

#include "base/mem.h"
#include "base/parse/utf8.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* How json_exact() begins text that is not UTF-8. */
#define HEX_KEY "\"hex\":"
/* How a timeline begins its data, which is JSON within its script. A line with ";" ends it. */
#define TIMELINE_DATA "\nconst DATA = "

/* A document, and a copy of it with a star at every byte of a secret. */
struct document {
	char *text;
	const char *stars;
	size_t length;
};

/* Overwrites the `n` bytes at `at` if any of them belongs to a secret. Returns the offset after them. */
static size_t mask_unit(const struct document *d, size_t at, size_t n)
{
	n = MIN(n, d->length - at);
	if (memcmp(d->text + at, d->stars + at, n) != 0)
		memset(d->text + at, '*', n);
	return at + n;
}

static size_t character_length(const struct document *d, size_t at)
{
	uint32_t code;

	return utf8_decode((const unsigned char *)d->text + at, d->length - at, &code) ?: 1;
}

/* ---- JSON ---- */

static size_t escape_length(const char *text)
{
	const bool is_pair = !strncasecmp(text, "\\ud", 3) && text[3] && strchr("89abAB", text[3]);

	return is_pair ? strlen("\\ud83d\\ude00") : text[1] == 'u' ? strlen("\\u0000") : strlen("\\n");
}

/* Masks the string whose content begins at `at`, and returns the offset after its closing quote. */
static size_t mask_string(const struct document *d, size_t at)
{
	while (at < d->length && d->text[at] != '"' && d->text[at] != '\n')
		at = mask_unit(d, at, d->text[at] == '\\' ? escape_length(d->text + at) : character_length(d, at));
	return at + 1;
}

/* Turns the number at `at` into a string of stars if all of it is a secret. Returns the offset after it. */
static size_t mask_number(const struct document *d, size_t at)
{
	const size_t n = strspn(d->text + at, "0123456789+-.eE");

	if (n > strlen("\"\"") && strspn(d->stars + at, "*") >= n) {
		memset(d->text + at, '*', n);
		d->text[at] = d->text[at + n - 1] = '"';
	}
	return at + n;
}

static void mask_json(const struct document *d, size_t at, size_t end)
{
	while (at < end) {
		if (d->text[at] == '"')
			at = mask_string(d, at + 1);
		else if (d->text[at] == '-' || isdigit((unsigned char)d->text[at]))
			at = mask_number(d, at);
		else
			at++;
	}
}

/* Masks the secrets in the strings that json_exact() has written in hex. Returns whether there were any. */
static bool mask_hex_strings(struct secrets *s, const struct buf *text)
{
	bool any = false;

	for (char *at = text->data; (at = strstr(at, HEX_KEY));) {
		struct buf bytes = {0};

		at += strlen(HEX_KEY);
		at += strspn(at, " \"");
		for (const char *digits = at; isxdigit((unsigned char)digits[0]) && isxdigit((unsigned char)digits[1]);
		     digits += 2)
			buf_addc(&bytes, (char)strtol((char[]){digits[0], digits[1], 0}, NULL, 16));
		if (secrets_mask_as(s, &bytes, MASK_TEXT)) {
			any = true;
			for (size_t i = 0; i < bytes.len; i++)
				if (bytes.data[i] == '*')
					at[2 * i] = '2', at[2 * i + 1] = 'a';
		}
		buf_clear(&bytes);
	}
	return any;
}

/* ---- XML and HTML ---- */

/* Masks text or an attribute's value up to the character `stop`, and returns that character's offset. */
static size_t mask_content(const struct document *d, size_t at, char stop)
{
	while (at < d->length && d->text[at] != stop) {
		const char *text = d->text + at;
		const size_t name = *text == '&' ? strcspn(text, "; <\"") : 0;

		at = mask_unit(d, at, name && text[name] == ';' ? name + 1 : character_length(d, at));
	}
	return at;
}

/*
 * Masks the attribute values of the tag at `start`, and the JSON in a script. Returns the offset
 * after the tag, or after the content of a script or a style sheet. Their code is simrun's own, and has no secrets.
 */
static size_t mask_tag(const struct document *d, size_t start)
{
	const char *tag = d->text + start;
	const char *closing = !strncmp(tag, "<script", strlen("<script")) ? "</script"
			      : !strncmp(tag, "<style", strlen("<style")) ? "</style"
									  : NULL;
	size_t at = start, end;
	const char *data;

	for (; at < d->length && d->text[at] != '>'; at++)
		if (d->text[at] == '"' && !closing && !strchr("!?", tag[1]))
			at = mask_content(d, at + 1, '"');
	if (at >= d->length || !closing)
		return at + 1;
	end = (size_t)((strstr(d->text + at, closing) ?: d->text + d->length) - d->text);
	if (memmem(tag, at - start, "application/json", strlen("application/json")))
		mask_json(d, at + 1, end);
	else if ((data = memmem(d->text + at, end - at, TIMELINE_DATA, strlen(TIMELINE_DATA))))
		mask_json(d, (size_t)(data - d->text), (size_t)((strstr(data, "\n;") ?: d->text + end) - d->text));
	return end;
}

static void mask_markup(const struct document *d)
{
	for (size_t at = 0; (at = mask_content(d, at, '<')) < d->length;)
		at = mask_tag(d, at);
}

/* ---- any format ---- */

bool secrets_mask_as(struct secrets *s, struct buf *text, enum mask_format format)
{
	struct buf stars = {0};
	struct document d;
	bool any;

	if (!text->len)
		return false;
	*buf_reserve(text, 1) = 0;
	buf_add(&stars, text->data, text->len + 1);
	stars.len--;
	d = (struct document){text->data, stars.data, text->len};
	if (memchr(text->data, 0, text->len))
		secrets_mask_values(s, &stars);
	else
		secrets_mask(s, &stars);
	any = memcmp(text->data, stars.data, text->len) != 0;
	if (any && format == MASK_JSON)
		mask_json(&d, 0, d.length);
	else if (any && format == MASK_MARKUP)
		mask_markup(&d);
	for (size_t at = 0; any && format == MASK_TEXT && at < d.length;)
		at = mask_unit(&d, at, character_length(&d, at));
	buf_clear(&stars);
	return (format == MASK_JSON && mask_hex_strings(s, text)) || any;
}
