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

	if (r->o->quiet)
		return;
	find_heading_of_run(&t->res, &heading);
	reporter_message(r, "run %" PRIu64 " failed (%s); to see it now: %s", t->run, heading.data, t->command.data);
	buf_clear(&heading);
}

void reporter_print(struct reporter *r, struct console_text *text)
{
	status_line_hide();
	console_flush(text, r->raw);
}

void reporter_position(struct reporter *r, const struct buf *position)
{
	struct console_text text = {0};

	if (!position->len)
		return;
	console_say(&text, "a run was interrupted here:");
	console_add_each(&text, FORM(.indent = 2), position->data);
	reporter_print(r, &text);
}

void reporter_say_text(struct reporter *r, struct console_text *text)
{
	console_append(&r->document.part[PART_SAID], text);
	reporter_print(r, text);
}

void reporter_say(struct reporter *r, const char *fmt, ...)
{
	struct console_text lines = {0};
	struct buf text = {0};
	va_list ap;

	va_start(ap, fmt);
	buf_vaddf(&text, fmt, ap);
	va_end(ap);
	console_take(&lines, &text);
	reporter_say_text(r, &lines);
}

void reporter_say_command(struct reporter *r, const char *command)
{
	struct console_text line = {0};

	console_add(&line, FORM_REPRODUCE, "%s", command);
	reporter_say_text(r, &line);
}

void reporter_add_operations(const struct op_counts *ops, struct buf *out)
{
	buf_addf(out, "%" PRIu64 " operations: %" PRIu64 " ok, %" PRIu64 " failed, %" PRIu64 " unknown", ops->all,
		 ops->ok, ops->failed, ops->all - ops->ok - ops->failed);
}

void reporter_add_auto_nodes(const struct reporter *r, struct buf *out)
{
	for (size_t i = 0; i < r->auto_nodes.n; i++)
		buf_addf(out, "listening process became node %s\n", r->auto_nodes.v[i]);
	if (r->more_auto_nodes)
		buf_adds(out, "more listening processes became nodes; -json lists them all\n");
}
