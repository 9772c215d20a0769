/* The reporter's lines that are not about a run: messages, and a search's own text. */
#include "report/report_run.h"

#include "base/array.h"
#include "base/printable.h"
#include "report/find/describe.h"
#include "report/report_parts.h"
#include "report/text/status_line.h"

#include <inttypes.h>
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

void reporter_warn(struct reporter *r, const char *fmt, ...)
{
	struct buf text = {0};
	va_list ap;

	va_start(ap, fmt);
	buf_vaddf(&text, fmt, ap);
	va_end(ap);
	ARRAY_APPEND(r->warnings, r->nwarnings, (struct warning){text.data, 0});
}

void reporter_announce(struct reporter *r, const struct trial *t)
{
	struct buf heading = {0};

	if (map_increment(&r->announced, t->run) > 1 || r->o->quiet)
		return;
	find_heading_of_run(&t->res, &heading);
	reporter_message(r, "run %" PRIu64 " failed (%s); to see it now: %s", t->run, heading.data, t->command.data);
	buf_clear(&heading);
}

void reporter_print(struct reporter *r, struct console_text *text)
{
	status_line_hide();
	fflush(r->out);
	console_flush(text, r->raw);
}

void reporter_line(struct reporter *r, struct console_form form, const char *fmt, ...)
{
	struct console_text line = {0};
	struct buf text = {0};
	va_list ap;

	va_start(ap, fmt);
	buf_vaddf(&text, fmt, ap);
	va_end(ap);
	console_add(&line, form, "%s", text.len ? text.data : "");
	reporter_print(r, &line);
	buf_clear(&text);
}

void reporter_say_text(struct reporter *r, struct console_text *text)
{
	console_plain(text, &r->said);
	reporter_print(r, text);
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

void reporter_say_command(struct reporter *r, const char *command)
{
	struct console_text line = {0};

	console_add(&line, FORM_REPRODUCE, "%s", command);
	reporter_say_text(r, &line);
}

const char *reporter_unit(const struct reporter *r)
{
	return summary_unit(&r->summary);
}

void reporter_print_auto_nodes(struct reporter *r)
{
	for (size_t i = 0; i < r->auto_nodes.n; i++)
		fprintf(r->out, "listening process became node %s\n", r->auto_nodes.v[i]);
	if (r->more_auto_nodes)
		fputs("more listening processes became nodes; -json lists them all\n", r->out);
}
