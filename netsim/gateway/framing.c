#include "netsim/gateway/framing.h"

#include "base/mem.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* Lines cost time for each byte, so a stream of another protocol must not pass for an endless one. */
enum { CRLF = 2, LONGEST_LINE = 16 << 10 };

static const uint64_t number_max = 1ULL << 40;

bool framing_is_between_messages(const struct framing *f)
{
	return f->state == FRAMING_START && !f->line_len;
}

bool framing_is_one_of(const struct framing *f, const char *list)
{
	const size_t len = strlen(f->word[0]);

	if (!f->nwords || !len || strchr(f->word[0], ' '))
		return false;
	for (const char *at = list; (at = strstr(at, f->word[0])); at++)
		if (at[-1] == ' ' && at[len] == ' ')
			return true;
	return false;
}

static enum framing_state end_message(struct framing *f)
{
	f->has_ended = true;
	return FRAMING_START;
}

/* What follows the prefix and blanks in the line, or NULL. */
static const char *after(const struct framing *f, const char *prefix)
{
	const size_t len = strlen(prefix);

	return strncmp(f->line, prefix, len) != 0 ? NULL : f->line + len + strspn(f->line + len, " \t");
}

static bool read_number(const char *text, int base, uint64_t *out)
{
	char *end;

	*out = strtoull(text, &end, base);
	return isxdigit((unsigned char)*text) && end > text && *out < number_max && (!*end || strchr(" \t;", *end));
}

/* ---- HTTP/1: RFC 9112, section 6.3 ---- */

static enum framing_state http_start(struct framing *f)
{
	const size_t method_len = strcspn(f->line, " ");
	const char *code = after(f, "HTTP/1.1") ? after(f, "HTTP/1.1") : after(f, "HTTP/1.0");
	uint64_t status;

	f->expects_continue = f->is_chunked = f->has_length = false;
	f->length = 0;
	if (f->is_reply) {
		if (!code || !read_number(code, 10, &status) || status == 101)
			return FRAMING_LOST;
		f->status = (unsigned)status;
		return FRAMING_HEADERS;
	}
	if ((strcmp(f->line_end, " HTTP/1.1") != 0 && strcmp(f->line_end, " HTTP/1.0") != 0) ||
	    method_len >= FRAMING_WORD_MAX || after(f, "CONNECT "))
		return FRAMING_LOST;
	memcpy(f->word[0], f->line, method_len);
	f->nwords = 1;
	return FRAMING_HEADERS;
}

/* Returns whether a header's value is this word, perhaps with blanks after it. */
static bool is_only_word(const char *value, const char *word)
{
	const size_t len = strlen(word);

	return !strncmp(value, word, len) && !value[len + strspn(value + len, " \t")];
}

static enum framing_state http_header(struct framing *f)
{
	const char *length = after(f, "CONTENT-LENGTH:"), *coding = after(f, "TRANSFER-ENCODING:");
	const uint64_t earlier_length = f->length;

	if ((length || coding) && (f->is_chunked || f->line_len >= FRAMING_LINE_MAX))
		return FRAMING_LOST;
	if (length && (!read_number(length, 10, &f->length) || (f->has_length && f->length != earlier_length)))
		return FRAMING_LOST;
	if (coding && (f->has_length || !is_only_word(coding, "CHUNKED")))
		return FRAMING_LOST;
	f->has_length |= length != NULL;
	f->is_chunked |= coding != NULL;
	f->expects_continue |= after(f, "EXPECT:") != NULL;
	return FRAMING_HEADERS;
}

static enum framing_state http_body(struct framing *f)
{
	if (f->is_reply && f->status < 200)
		return FRAMING_START;
	if (f->is_reply && (f->answers_head || f->status == 204 || f->status == 304))
		return end_message(f);
	if (f->is_chunked)
		return FRAMING_CHUNK_SIZE;
	if (f->is_reply && !f->has_length)
		return FRAMING_UNTIL_CLOSE;
	f->skip = f->length;
	return f->skip ? FRAMING_BODY : end_message(f);
}

static enum framing_state http_line(struct framing *f)
{
	uint64_t size;

	switch (f->state) {
	case FRAMING_START:
		return f->line_len ? http_start(f) : FRAMING_START;
	case FRAMING_HEADERS:
		return f->line_len ? http_header(f) : http_body(f);
	case FRAMING_CHUNK_SIZE:
		if (!read_number(f->line, 16, &size))
			return FRAMING_LOST;
		f->skip = size ? size + CRLF : 0;
		return size ? FRAMING_CHUNK_SIZE : FRAMING_TRAILERS;
	default:
		return f->line_len ? FRAMING_TRAILERS : end_message(f);
	}
}

/* ---- RESP 2 and 3, without inline commands, pushes and attributes ---- */

static enum framing_state resp_end_element(struct framing *f)
{
	return --f->elements ? FRAMING_ELEMENTS : end_message(f);
}

static enum framing_state resp_line(struct framing *f)
{
	const char type = f->line[0];
	uint64_t count;

	if (!type || (!f->is_reply && type != (f->state == FRAMING_START ? '*' : '$')))
		return FRAMING_LOST;
	if (f->state == FRAMING_START)
		f->elements = 1;
	if (f->is_reply && (strchr("+-:_,#(", type) || !strcmp(f->line + 1, "-1")))
		return resp_end_element(f);
	if (!strchr("$=!*~%", type) || !read_number(f->line + 1, 10, &count))
		return FRAMING_LOST;
	if (strchr("$=!", type)) {
		f->skip = count + CRLF;
		return FRAMING_ELEMENTS;
	}
	f->elements += type == '%' ? 2 * count : count;
	return resp_end_element(f);
}

/* ---- bytes ---- */

static void add_to_word(char *word, const char *data, size_t size)
{
	for (size_t i = 0, len = strlen(word); i < size && len < FRAMING_WORD_MAX - 1; i++)
		word[len++] = (char)(data[i] ? toupper((unsigned char)data[i]) : '?');
}

static size_t take_counted(struct framing *f, const char *data, size_t size)
{
	const bool is_word = f->is_resp && f->nwords < ARRAY_LEN(f->word);

	size = MIN(size, f->skip);
	if (is_word && f->skip > CRLF)
		add_to_word(f->word[f->nwords], data, MIN(size, f->skip - CRLF));
	f->skip -= size;
	if (f->skip)
		return size;
	f->nwords += is_word;
	if (f->is_resp)
		f->state = resp_end_element(f);
	else if (f->state == FRAMING_BODY)
		f->state = end_message(f);
	return size;
}

static void take_of_line(struct framing *f, char byte)
{
	const size_t last = sizeof f->line_end - 2;

	if (framing_is_between_messages(f)) {
		memset(f->word, 0, sizeof f->word);
		f->nwords = 0;
	}
	if (byte == '\n') {
		f->line[MIN(f->line_len, sizeof f->line - 1)] = 0;
		f->state = f->is_resp ? resp_line(f) : http_line(f);
		f->line_len = 0;
		f->line_end[last] = 0;
	} else if (!byte || f->line_len == LONGEST_LINE) {
		f->state = FRAMING_LOST;
	} else if (byte != '\r') {
		memmove(f->line_end, f->line_end + 1, last);
		f->line_end[last] = (char)toupper((unsigned char)byte);
		if (f->line_len < sizeof f->line)
			f->line[f->line_len] = f->line_end[last];
		f->line_len++;
	}
}

size_t framing_feed(struct framing *f, const char *data, size_t size)
{
	size_t at = 0;

	f->has_ended = false;
	while (at < size && !f->has_ended) {
		if (f->state == FRAMING_LOST || f->state == FRAMING_UNTIL_CLOSE)
			return size;
		if (f->skip)
			at += take_counted(f, data + at, size - at);
		else
			take_of_line(f, data[at++]);
	}
	return at;
}
