#include "workload/wire/url.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define DIGITS "0123456789"

static bool copy(char *to, size_t room, const char *text, size_t n)
{
	if (n >= room)
		return false;
	memcpy(to, text, n);
	to[n] = 0;
	return true;
}

bool url_decode(char to[URL_PART_MAX], const char *text, size_t n)
{
	size_t len = 0;

	for (size_t i = 0; i < n; i++) {
		char byte = text[i];

		if (byte == '%') {
			if (n - i < 3 || !isxdigit((unsigned char)text[i + 1]) || !isxdigit((unsigned char)text[i + 2]))
				return false;
			byte = (char)strtol((char[]){text[i + 1], text[i + 2], 0}, NULL, 16);
			i += 2;
		}
		if (!byte || len == URL_PART_MAX - 1)
			return false;
		to[len++] = byte;
	}
	to[len] = 0;
	return true;
}

static bool parse_login(struct url *url, const char *text, size_t n)
{
	const char *colon = memchr(text, ':', n);
	const size_t user = colon ? (size_t)(colon - text) : n;

	return url_decode(url->user, text, user) && (!colon || url_decode(url->password, colon + 1, n - user - 1));
}

static bool parse_authority(struct url *url)
{
	const bool is_ipv6 = *url->authority == '[';
	const char *host = url->authority + is_ipv6;
	const size_t n = strspn(host, is_ipv6 ? DIGITS "abcdefABCDEF:." : LETTERS DIGITS "-_.");
	const char *rest = host + n + is_ipv6;
	unsigned long port;

	if (!n || (is_ipv6 && host[n] != ']') || !copy(url->host, sizeof url->host, host, n))
		return false;
	if (!*rest)
		return true;
	port = strtoul(rest + 1, NULL, 10);
	url->port = (uint16_t)port;
	return *rest == ':' && !rest[1 + strspn(rest + 1, DIGITS)] && port && port <= UINT16_MAX;
}

int url_parse(struct url *url, const char *text, struct err *e)
{
	const size_t scheme = strspn(text, LETTERS DIGITS "+-.");
	const char *server, *path, *at;

	*url = (struct url){0};
	if (strncmp(text + scheme, "://", strlen("://")) != 0 || !copy(url->scheme, sizeof url->scheme, text, scheme))
		return err_set(e, 0, "expected a URL such as redis://HOST:PORT");
	for (char *letter = url->scheme; *letter; letter++)
		*letter = (char)tolower((unsigned char)*letter);
	server = text + scheme + strlen("://");
	path = server + strcspn(server, "/?");
	at = memrchr(server, '@', (size_t)(path - server));
	if (at && !parse_login(url, server, (size_t)(at - server)))
		return err_set(e, 0, URL_INVALID_LOGIN);
	server = at ? at + 1 : server;
	if (!copy(url->authority, sizeof url->authority, server, (size_t)(path - server)) || !parse_authority(url))
		return err_set(e, 0,
			       "invalid host or port; in a password, ',', '/' and '?' must be %%2C, %%2F and %%3F");
	for (at = path; isgraph((unsigned char)*at);)
		at++;
	if (*at || !copy(url->path, sizeof url->path, path, strcspn(path, "#")))
		return err_set(e, 0, "invalid path; expected at most %d ASCII characters and no blank",
			       URL_PATH_MAX - 1);
	return 0;
}

bool url_same_server(const struct url *a, const struct url *b)
{
	return a->port == b->port && !strcasecmp(a->host, b->host);
}
