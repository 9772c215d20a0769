#include "protocol/text/mask.h"

#include "base/utf8.h"

#include <ctype.h>
#include <string.h>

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
		m->has_value |= isalnum(c) != 0;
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

/* Tokens and DSNs are known only at their end, so one that is split between texts is missed. A JWT keeps its start. */
static void star_whole_forms(const char *text, size_t n, struct buf *stars)
{
	struct buf copy = {0};
	struct secret_scan scan;

	buf_add(&copy, text, n);
	buf_add(stars, text, n);
	scan = (struct secret_scan){.at = copy.data, .end = copy.data + n, .syntax = SECRETS_IN_TEXT};
	while (secret_scan_next(&scan))
		if (strncmp(scan.value, JWT_START, strlen(JWT_START)) != 0)
			memset(stars->data + (scan.value - copy.data), '*', scan.length);
	buf_clear(&copy);
}

void mask_add(struct mask *m, const char *text, size_t n, size_t width, struct buf *out)
{
	const size_t limit = out->len + width;
	struct buf stars = {0};
	bool cut = false;

	if (width && n > 1)
		star_whole_forms(text, n, &stars);
	for (size_t i = 0; i < n; i++) {
		const bool hidden = hides(m, text + i, text + n) || (stars.len && stars.data[i] != text[i]);

		if (cut || out->len >= limit || out->len + utf8_decode(text + i, n - i, NULL) > limit)
			cut = true;
		else if (!hidden)
			buf_addc(out, text[i]);
		else if (out->len < 3 || memcmp(out->data + out->len - 3, "***", 3) != 0)
			buf_adds(out, "***");
	}
	if (cut && width)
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
