#include "protocol/text/mask.h"

#include "base/mem.h"
#include "base/parse/utf8.h"

#include <ctype.h>
#include <string.h>

enum { LOOK_AHEAD = 300 }; /* bytes that tell whether a value begins */

static struct {
	mask_known_fn *star;
	void *values;
} known;

/* Before a slash, a label is a part of a path, as in /auth/login. */
static bool ends_label(struct mask *m, unsigned char c)
{
	bool is_label;

	if (isalpha(c)) {
		secret_word_add(&m->word, (char)c);
		return false;
	}
	if (c == '-' || c == '_')
		return false;
	is_label = c != '/' && secret_word_is_label(&m->word, m->in_query && c == '=');
	m->word = (struct secret_word){0};
	m->in_query = c == '?' || (m->in_query && c > ' ');
	return is_label;
}

static bool ends_authority(unsigned char c)
{
	return c <= ' ' || c == '/' || c == '"';
}

/* Digits at the end of the text may be the beginning of a password. */
static bool is_port(const char *at, const char *end)
{
	while (at < end && isdigit((unsigned char)*at))
		at++;
	return at < end && ends_authority((unsigned char)*at);
}

/* Follows scheme://user:password@host. */
static void follow_url(struct mask *m, const char *at, const char *end)
{
	if (m->url >= URL_USER && ends_authority((unsigned char)*at))
		m->url = URL_NONE;
	else if (m->url == URL_USER && *at == ':')
		m->url = is_port(at + 1, end) ? URL_NONE : URL_PASSWORD;
	else if (m->url < URL_USER)
		m->url = *at == ':' ? URL_COLON : *at == '/' && m->url ? m->url + 1 : URL_NONE;
}

static bool in_jwt(struct mask *m, unsigned char c)
{
	const bool in_word = m->word.last[sizeof m->word.last - 1];

	if (m->jwt == strlen(JWT_START) && (isalnum(c) || c == '-' || c == '_' || c == '.'))
		return true;
	m->jwt = c && (char)c == JWT_START[m->jwt] && (m->jwt || !in_word) ? m->jwt + 1 : 0;
	return false;
}

static bool hides(struct mask *m, const char *at, const char *end)
{
	const unsigned char c = (unsigned char)*at;
	const bool in_password = m->url == URL_PASSWORD;

	if (m->hiding) {
		m->has_value |= isalnum(c) || c == '*';
		m->hiding = c != '\n' || !m->has_value;
		return m->hiding;
	}
	follow_url(m, at, end);
	if ((in_password && m->url == URL_PASSWORD) || in_jwt(m, c))
		return true;
	if (ends_label(m, c))
		*m = (struct mask){.hiding = true};
	return false;
}

void mask_use_known(mask_known_fn *star, void *values)
{
	known.star = star;
	known.values = values;
}

/* Tokens and DSNs are known only at their end, so one that is split between texts is missed. A JWT keeps its start. */
static void star_values(const char *text, size_t n, struct buf *stars)
{
	struct secret_scan scan = {.syntax = SECRETS_IN_TEXT, .is_eager = true};
	struct buf copy = {0};

	buf_add(&copy, text, n);
	buf_reset(stars);
	buf_add(stars, text, n);
	scan.at = copy.data;
	scan.end = copy.data + n;
	while (secret_scan_next(&scan))
		if (strncmp(scan.value, JWT_START, strlen(JWT_START)) != 0)
			memset(stars->data + (scan.value - copy.data), '*', scan.length);
	if (known.star)
		known.star(known.values, &copy, stars->data);
	buf_clear(&copy);
}

bool mask_is_in_value(const char *text, size_t n, size_t at, struct buf *stars)
{
	if (n == 1)
		return false;
	if (stars->len < MIN(n, at + LOOK_AHEAD))
		star_values(text, MIN(n, 2 * (at + LOOK_AHEAD)), stars);
	return stars->data[at] != text[at];
}

/* Where the last complete line with a letter or digit begins, if a newline precedes it; or NULL. */
static const char *last_line(const char *text, size_t n)
{
	const char *end = memrchr(text, '\n', n);

	while (end && end > text && !isalnum((unsigned char)*end))
		end--;
	end = end ? memrchr(text, '\n', (size_t)(end - text)) : NULL;
	return end ? end + 1 : NULL;
}

/* Text that is not shown only decides whether the next text begins within a secret. No label outlasts a whole line. */
static void pass_over(struct mask *m, const char *text, size_t n)
{
	const char *end = text + n, *line = last_line(text, n);

	if (line) {
		*m = (struct mask){0};
		text = line;
	}
	for (text = end - MIN(end - text, MASK_LOOK_BACK); text < end; text++)
		hides(m, text, end);
}

void mask_add_stars(struct buf *out)
{
	if (out->len < 3 || memcmp(out->data + out->len - 3, "***", 3) != 0)
		buf_adds(out, "***");
}

void mask_add(struct mask *m, const char *text, size_t n, size_t width, struct buf *out)
{
	const size_t limit = out->len + width;
	struct buf stars = {0};
	size_t i = 0;

	for (; i < n && out->len < limit && out->len + utf8_decode(text + i, n - i, NULL) <= limit; i++) {
		if (hides(m, text + i, text + n) || mask_is_in_value(text, n, i, &stars))
			mask_add_stars(out);
		else
			buf_addc(out, text[i]);
		if (m->hiding && m->has_value) {
			const char *end = memchr(text + i, '\n', n - i);

			i = (end ? (size_t)(end - text) : n) - 1;
		}
	}
	if (i < n)
		pass_over(m, text + i, n - i);
	if (i < n && width)
		buf_adds(out, "...");
	buf_clear(&stars);
}

bool mask_finds_label(const char *text, size_t n)
{
	struct mask m = {0};

	for (size_t i = 0; i < n && !m.hiding; i++)
		hides(&m, text + i, text + i + 1);
	return m.hiding || ends_label(&m, ' ');
}
