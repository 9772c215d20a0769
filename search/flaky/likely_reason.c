#include "search/flaky/likely_reason.h"

#include "base/whole_file.h"
#include "run/spool.h"
#include "search/flaky/account.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { OUTPUT_BYTES = 1 << 16, VARIABLE_AT_LEAST = 4 };

/*
 * Returns whether a TCP socket of the host listens on the port, without connecting to it. In /proc/net/tcp, a listener
 * has no peer and the state 0A (proc_net(5)).
 */
static bool host_listens(unsigned port)
{
	static struct buf sockets; /* each task reads them once */
	char v4[64], v6[64];

	if (!sockets.data) {
		buf_adds(&sockets, "\n");
		whole_file_read(AT_FDCWD, "/proc/net/tcp", &sockets, SIZE_MAX);
		whole_file_read(AT_FDCWD, "/proc/net/tcp6", &sockets, SIZE_MAX);
	}
	snprintf(v4, sizeof v4, ":%04X %08d:0000 0A ", port, 0);
	snprintf(v6, sizeof v6, ":%04X %032d:0000 0A ", port, 0);
	return strstr(sockets.data, v4) || strstr(sockets.data, v6);
}

static bool is_of_name(char c)
{
	return isalnum((unsigned char)c) || c == '_';
}

static bool mentions(const char *text, const char *name)
{
	for (const char *at = text; (at = strstr(at, name)); at++)
		if ((at == text || !is_of_name(at[-1])) && !is_of_name(at[strlen(name)]))
			return true;
	return false;
}

/*
 * Appends a reason to *out, if that is empty and `text` mentions a variable of the user that guests do not get. Short
 * and lower-case names are ignored, because they would match ordinary words.
 */
static void name_variable(struct buf *out, const struct trial *t, const char *text)
{
	for (char **variable = environ; *variable && !out->len; variable++) {
		char *name = xstrndup(*variable, strcspn(*variable, "="));

		if (strlen(name) >= VARIABLE_AT_LEAST && isupper((unsigned char)*name) && mentions(text, name) &&
		    guestenv_was_dropped(name, (char *const *)(uintptr_t)t->cfg.env, environ))
			buf_addf(out,
				 "its output names your variable %s, which guests do not get; pass it with -env %s",
				 name, name);
		free(name);
	}
}

void likely_reason(json_t *account, const struct trial *t, const struct run_events *events, int64_t until_ns,
		   const char *text)
{
	struct buf reason = {0};
	bool on_host = false;
	unsigned port = 0;

	for (size_t i = 0; !on_host && i < events->n && events->v[i].ns <= until_ns; i++) {
		if (!events->v[i].refused_port || events->v[i].refused_port == port)
			continue;
		port = events->v[i].refused_port;
		on_host = host_listens(port);
	}
	if (on_host)
		buf_addf(
			&reason,
			"it connects to port %u of the host, which guests cannot reach; start that server with -c or -compose",
			port);
	name_variable(&reason, t, text);
	if (!reason.len && port)
		buf_addf(&reason,
			 "a connection to local port %u was refused; start a server for it with -c or -compose", port);
	account_set_text(account, ACCOUNT_LIKELY, &reason);
	account_set_if(account, ACCOUNT_NEEDS_HOST, on_host);
	buf_clear(&reason);
}

static int add_line(void *text, const struct spool_line *line)
{
	buf_addf(text, "%.*s\n", (int)line->len, line->text);
	return 0;
}

void likely_reason_of_run(json_t *account, const struct trial *t)
{
	struct run_events events;
	struct buf text = {0};

	account_set_text(account, ACCOUNT_WARNINGS, &t->res.warnings);
	account_set_text(account, ACCOUNT_HINTS, &t->res.hints);
	if (t->res.cls == CLASS_PASS)
		return;
	events = run_events_read(t->cfg.trace_fd);
	if (t->cfg.output_fd >= 0)
		spool_each(t->cfg.output_fd, OUTPUT_BYTES, add_line, &text);
	likely_reason(account, t, &events, INT64_MAX, text.len ? text.data : "");
	buf_clear(&text);
	free(events.v);
}
