/* The reporter's lines that are not about a run: messages, and a search's own text. */
#include "engine/report/report_run.h"

#include "base/printable.h"
#include "engine/report/text/status_line.h"

#include <stdarg.h>

void reporter_message(struct reporter *r, const char *fmt, ...)
{
	struct buf message = {0};
	va_list ap;

	status_line_hide();
	fflush(r->out);
	va_start(ap, fmt);
	buf_vaddf(&message, fmt, ap);
	va_end(ap);
	printable_error(message.data);
	buf_clear(&message);
}

void reporter_say(struct reporter *r, const char *fmt, ...)
{
	const size_t from = r->said.len;
	va_list ap;

	status_line_hide();
	va_start(ap, fmt);
	buf_vaddf(&r->said, fmt, ap);
	va_end(ap);
	fputs(r->said.data + from, r->out);
	fflush(r->out);
	fflush(r->raw);
}

/* The user's own words, which a shell must get back unchanged. */
void reporter_say_command(struct reporter *r, const char *command)
{
	buf_addf(&r->said, "reproduce: %s\n", command);
	fflush(r->out);
	fprintf(r->raw, "reproduce: %s\n", command);
	fflush(r->raw);
}
