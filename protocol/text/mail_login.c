#include "protocol/text/mail_login.h"

#include "base/mem.h"

#include <string.h>
#include <strings.h>

/* The command, the user and the password. A client need not wait for the challenges between them. */
enum { LOGIN_LINES = 3 };

static bool begins(const struct line_start *line, const char *prefix)
{
	return !strncasecmp(line->text, prefix, strlen(prefix));
}

/* `next` ends the first or second word. IMAP's first one is a tag. */
static bool is_login(const struct line_start *line, char next)
{
	const char *command = line->words ? strchr(line->text, ' ') : NULL;

	command = command ? command + 1 : line->text;
	if (next == ' ' && (!strcasecmp(command, "LOGIN") || !strcasecmp(command, "AUTHENTICATE")))
		return true;
	return begins(line, "AUTH LOGIN") || begins(line, "AUTH PLAIN") || begins(line, "AUTH XOAUTH2");
}

/* A greeting, the reply to EHLO and IMAP's untagged data do not end a login. */
static void read_reply(struct mail_login *l, const struct line_start *line)
{
	if (begins(line, "334 ") || begins(line, "+ "))
		l->hidden_lines = MAX(l->hidden_lines, 1U);
	else if (l->hidden_lines && !begins(line, "220") && !begins(line, "250") && !begins(line, "* ") &&
		 !begins(line, "334") && strcmp(line->text, "+") != 0)
		l->hidden_lines = l->line[0].length > 0;
}

static void read_byte(struct mail_login *l, bool from_server, char c)
{
	struct line_start *line = &l->line[from_server];

	if (!from_server && (c == ' ' || c == '\n') && line->words < 2 && is_login(line, c))
		l->hidden_lines = LOGIN_LINES;
	line->words += c == ' ';
	if (c != '\n') {
		if (c != '\r' && line->length < sizeof line->text - 1)
			line->text[line->length++] = c;
		return;
	}
	if (from_server)
		read_reply(l, line);
	else if (l->hidden_lines)
		l->hidden_lines--;
	*line = (struct line_start){0};
}

void mail_login_filter(struct mail_login *l, bool from_server, const char *text, size_t n, struct buf *out)
{
	size_t copied = 0;

	for (size_t i = 0; i < n; i++) {
		if (!from_server && l->hidden_lines && text[i] != '\r' && text[i] != '\n') {
			buf_add(out, text + copied, i - copied);
			buf_adds(out, !i || copied < i ? "***" : "");
			copied = i + 1;
		}
		read_byte(l, from_server, text[i]);
	}
	buf_add(out, text + copied, n - copied);
}
