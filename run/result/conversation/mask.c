#include "run/result/conversation/mask.h"

#include "base/mem.h"

#include <ctype.h>
#include <string.h>

/* Words are compared without '-' and '_'. docs/reference/conversation.md has both lists. */
static const char *const labels_anywhere[] = {"passw", "passphrase", "secret", "credential", NULL};
static const char *const labels_at_end[] = {"auth",       "authorization", "bearer", "cookie",    "token",
					    "pass",       "pwd",           "apikey", "accesskey", "privatekey",
					    "identified", "setuser",       NULL};

static bool ends_with_any(const struct mask *m, const char *const *labels)
{
	for (; *labels; labels++)
		if (!memcmp(m->word + sizeof m->word - strlen(*labels), *labels, strlen(*labels)))
			return true;
	return false;
}

/* Before a slash, a label is a part of a path, as in /auth/login. */
static bool ends_label(struct mask *m, unsigned char c)
{
	bool is_label;

	if (isalpha(c)) {
		memmove(m->word, m->word + 1, sizeof m->word - 1);
		m->word[sizeof m->word - 1] = (char)tolower(c);
		m->labelled |= ends_with_any(m, labels_anywhere);
		return false;
	}
	if (c == '-' || c == '_' || !m->word[sizeof m->word - 1])
		return false;
	is_label = c != '/' && (m->labelled || ends_with_any(m, labels_at_end));
	memset(m->word, 0, sizeof m->word);
	m->labelled = false;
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
	if (in_password && m->url == URL_PASSWORD)
		return true;
	if (ends_label(m, c))
		*m = (struct mask){.hiding = true};
	return false;
}

void mask_add(struct mask *m, const char *text, size_t n, size_t width, struct buf *out)
{
	const size_t limit = out->len + width;
	bool cut = false;

	for (size_t i = 0; i < n; i++) {
		const bool hidden = hides(m, text + i, text + n);

		if (out->len >= limit)
			cut = true;
		else if (!hidden)
			buf_addc(out, text[i]);
		else if (out->len < 3 || memcmp(out->data + out->len - 3, "***", 3) != 0)
			buf_adds(out, "***");
	}
	if (cut && width)
		buf_adds(out, "...");
}
