#include "search/hunt/messages/words.h"

#include "base/mem.h"
#include "run/observed.h"
#include "protocol/decoder.h"
#include "protocol/secrets/rule.h"

#include <ctype.h>
#include <string.h>

enum {
	SAMPLE_BYTES = 64, /* so many first bytes decide whether a message is text */
	SEARCHED_BYTES = 256,
	REPLY_WORDS = 2,
};

static bool looks_encrypted(const struct sent_message *m)
{
	const size_t n = MIN(message_head_size(m), (size_t)SAMPLE_BYTES);
	size_t high = 0;

	for (size_t i = 0; i < n; i++)
		high += m->head[i] > '~';
	return high * 6 > n;
}

static bool has_binary_framing(const struct sent_message *m)
{
	for (size_t i = 0; i < MIN(message_head_size(m), (size_t)SAMPLE_BYTES); i++)
		if (m->head[i] < '\t')
			return true;
	return false;
}

/*
 * Returns whether the byte at this offset is part of a token. A byte after three zeros is the end of a length, even if
 * it looks like a letter.
 */
static bool is_in_token(const struct sent_message *m, size_t at)
{
	return (isalnum(m->head[at]) || m->head[at] == '_') && (at < 3 || memcmp(m->head + at - 3, "\0\0\0", 3) != 0);
}

static bool is_upper_case(const char *word)
{
	return !word[strspn(word, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_")];
}

/*
 * Returns whether a token is a fixed word. Numbers and generated names are not, because they differ between messages of
 * one class. Four or more letters from a to f may be part of a UUID.
 */
static bool is_word(const char *token)
{
	const size_t length = strlen(token);

	if (strpbrk(token, "0123456789") || (length >= 4 && !token[strspn(token, "abcdef")]))
		return false;
	return length >= (is_upper_case(token) ? 2U : 3U);
}

/*
 * Returns whether the message is a line of Base64, as when an SMTP client answers a challenge. A command would have
 * letters of only one case.
 */
static bool is_base64_line(const struct sent_message *m)
{
	const size_t size = message_head_size(m);
	bool has_lower = false, has_upper = false;
	size_t n = 0;

	for (; n < size && (isalnum(m->head[n]) || (m->head[n] && strchr("+/=", m->head[n]))); n++) {
		has_lower |= islower(m->head[n]) != 0;
		has_upper |= isupper(m->head[n]) != 0;
	}
	return has_lower && has_upper && n % 4 == 0 && n < size && m->head[n] == '\r';
}

/*
 * Returns how many of the message's first words may appear in a fault's trigger, which reports show, without revealing
 * a secret. A login may consist of bare values, and a reply is mostly data, so those show words only if they have a
 * keyword.
 */
static unsigned words_to_show(const struct sent_message *m, const char *first, unsigned tokens)
{
	if (m->place.from_server)
		return m->head[0] == (unsigned char)*first && is_upper_case(first) && tokens > 1;
	if (message_position(m) > LOGIN_MESSAGES)
		return is_base64_line(m) ? 0 : WORDS_MAX;
	if (has_binary_framing(m))
		return is_upper_case(first) && tokens > WORDS_MAX && memchr(m->head, ' ', message_head_size(m))
			       ? WORDS_MAX
			       : 0;
	return tokens > 1 && (is_upper_case(first) || !isalnum(m->head[0])) ? WORDS_MAX : 0;
}

struct scan {
	char word[ROUTE_WORDS_MAX][WORD_LENGTH_MAX + 1];
	unsigned words, tokens;
	unsigned harmless; /* the number of words before a value or the sign of a secret */
};

static void scan_words(const struct sent_message *m, unsigned wanted, struct scan *s)
{
	const size_t end = MIN(message_head_size(m), (size_t)SEARCHED_BYTES);
	bool is_harmless = true;

	for (size_t at = 0; at < end; at++) {
		char token[SEARCHED_BYTES + 1];
		size_t n = 0;

		while (at < end && is_in_token(m, at))
			token[n++] = (char)m->head[at++];
		token[n] = 0;
		s->tokens += n > 0;
		is_harmless &= !secret_may_follow(token);
		if (s->words < wanted && n <= WORD_LENGTH_MAX && is_word(token)) {
			memcpy(s->word[s->words++], token, n + 1);
			s->harmless += is_harmless;
		}
		/* These characters begin literals, settings and URLs, which may have secrets. */
		if (s->words && at + 1 < end &&
		    ((m->head[at] && strchr("'=?", m->head[at])) || !memcmp(m->head + at, "//", 2)))
			is_harmless = false;
	}
}

static bool is_http_request(const struct sent_message *m)
{
	struct buf route = {0};
	bool is;

	message_http_regex(m, &route);
	is = route.len > 0;
	buf_clear(&route);
	return is;
}

/*
 * Rewrites `regex` to match an HTTP request up to the end of its path. Only then can -known tell a path such as /users
 * from those below it.
 */
static void complete_route(const struct sent_message *m, char *regex)
{
	struct scan s = {0};

	scan_words(m, ROUTE_WORDS_MAX, &s);
	for (unsigned i = 0; i < s.harmless && strcmp(s.word[i], "HTTP") != 0; i++)
		regex = stpcpy(stpcpy(regex, s.word[i]), ".*");
	memcpy(regex, "HTTP", sizeof "HTTP");
}

struct message_words message_words(const struct sent_message *m)
{
	struct message_words w = {0};
	struct scan s = {0};
	char *end = w.regex;

	if (!looks_encrypted(m))
		scan_words(m, m->place.from_server ? REPLY_WORDS : WORDS_MAX, &s);
	if (!s.words)
		return w;
	w.first = mix_text(0, s.word[0]);
	for (unsigned i = 0; i < s.words; i++)
		w.all = mix_text(w.all, s.word[i]);
	for (unsigned i = 0; i < MIN(s.harmless, words_to_show(m, s.word[0], s.tokens)); i++)
		end = stpcpy(stpcpy(end, i ? ".*" : ""), s.word[i]);
	if (*w.regex && !strstr(w.regex, ".*HTTP") && is_http_request(m))
		complete_route(m, w.regex);
	return w;
}

/*
 * Appends a regular expression for the path of a URL. A segment that looks generated becomes a wildcard, and so do all
 * segments after a word that suggests a secret.
 */
static void add_path(char *path, struct buf *out)
{
	enum { SHORT = 3 }; /* a segment this short may have digits, as in v2 */
	bool is_harmless = true;

	for (char *segment; (segment = strsep(&path, "/"));) {
		const size_t length = strlen(segment);
		bool is_plain = is_harmless && length <= WORD_LENGTH_MAX;

		for (const char *c = segment; *c; c++)
			is_plain &= isalpha((unsigned char)*c) || strchr("-_.", *c) ||
				    (isdigit((unsigned char)*c) && length <= SHORT);
		buf_addf(out, "/%s", is_plain ? segment : "[^ ]*");
		is_harmless &= !secret_may_follow(segment);
	}
}

void message_http_regex(const struct sent_message *m, struct buf *out)
{
	char head[MESSAGE_HEAD_MAX + 1] = "", *path, *end;

	memcpy(head, m->head, message_head_size(m));
	path = head + strspn(head, "ABCDEFGHIJKLMNOPQRSTUVWXYZ");
	if (path == head || strncmp(path, " /", 2) != 0)
		return;
	for (end = path + 1; *end > ' ' && *end <= '~';)
		end++;
	if (strncmp(end, " HTTP/", strlen(" HTTP/")) != 0)
		return;
	buf_addf(out, "^%.*s ", (int)(path - head), head);
	path += 2;
	path[strcspn(path, " ?")] = 0;
	add_path(path, out);
	buf_adds(out, "[ ?]");
}
