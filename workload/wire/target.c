#include "workload/wire/target.h"

#include "workload/wire/wire.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- lists ---- */

static char *trim(char *text)
{
	for (size_t n = strlen(text); n && isspace((unsigned char)text[n - 1]); n--)
		text[n - 1] = 0;
	while (isspace((unsigned char)*text))
		text++;
	return text;
}

/* Whether the part is HOST[:PORT], perhaps with a path, and so neither a URL nor the rest of a password. */
static bool is_further_host(const char *part)
{
	return part && !strstr(part, "://") && part[strcspn(part, "@/?")] != '@';
}

/* Adds the URL that begins with parts[0], once for each of its hosts. Returns their number. */
static size_t add_hosts(char *const *parts, struct strvec *urls)
{
	const char *server = strstr(parts[0], "://") + strlen("://"), *last = server;
	const char *at = memrchr(server, '@', strcspn(server, "/?")), *first = at ? at + 1 : server;
	size_t n = 1;

	while (!strpbrk(last, "/?") && is_further_host(parts[n]))
		last = parts[n++];
	for (size_t i = 0; i < n; i++) {
		const char *host = i ? parts[i] : first;

		strvec_addf(urls, "%.*s%.*s%s", (int)(first - parts[0]), parts[0], (int)strcspn(host, "/?"), host,
			    last + strcspn(last, "/?"));
	}
	return n;
}

void target_split(const char *list, struct strvec *urls)
{
	char *copy = xstrdup(list);
	struct strvec parts = {0};

	for (char *rest = copy; rest;)
		strvec_add(&parts, trim(strsep(&rest, ",")));
	for (size_t i = 0; i < parts.n;)
		if (strstr(parts.v[i], "://") && wire_protocol_at(parts.v[i]) == &wire_postgres)
			i += add_hosts(parts.v + i, urls);
		else
			strvec_add(urls, parts.v[i++]);
	strvec_clear(&parts);
	free(copy);
}

/* ---- parameters ---- */

#define HARMLESS                                                                                                       \
	"@(*timeout*|*keepalive*|*pool*|*retr@(y|ies)*|*application?(_)name|client?(_)name|?(client_)encoding|"        \
	"charset|connection_limit|max_connections|health_check_interval|decode_responses|protocol|"                    \
	"target_session_attrs|load_balance_hosts|ssl*cert|sslkey)"

static bool matches(const char *text, const char *pattern)
{
	return !fnmatch(pattern, text, FNM_EXTMATCH | FNM_CASEFOLD);
}

static int take_login(char to[URL_PART_MAX], const char *value, struct err *e)
{
	return url_decode(to, value, strlen(value)) ? 0 : err_set(e, 0, URL_INVALID_LOGIN);
}

static int apply_parameter(struct url *url, const char *name, const char *value, struct err *e)
{
	if (matches(name, "user?(name)"))
		return take_login(url->user, value, e);
	if (matches(name, "password"))
		return take_login(url->password, value, e);
	if (matches(name, "@(ssl|tls|sslmode|gssencmode|channel_binding)"))
		return matches(value, "@(disable|allow|prefer|false|0)") ? 0 : err_set(e, 0, WIRE_NO_TLS);
	if (matches(name, "@(db|dbname|database)"))
		snprintf(url->path, sizeof url->path, "/%s", value);
	else if (*name && !matches(name, HARMLESS) && !(matches(name, "schema") && matches(value, "public")))
		return err_set(e, 0, "the built-in client cannot honour it; leave it out");
	return 0;
}

int target_apply_query(struct url *url, struct err *e)
{
	char *end = strchrnul(url->path, '?'), *query = xstrdup(end + (*end == '?')), *rest = query;
	int rc = 0;

	if (end > url->path && end[-1] == '/')
		end--;
	*end = 0;
	for (unsigned number = 1; rest && !rc; number++) {
		char *value = strsep(&rest, "&");
		const char *name = strsep(&value, "=");

		if (apply_parameter(url, name, value ? value : "", e) < 0)
			rc = err_wrap(e, "parameter %u", number); /* its name may be a part of a password */
	}
	free(query);
	return rc;
}
