#include "checker/report/terminal.h"

#include "base/printable.h"

void terminal_vline(FILE *out, const char *prefix, const char *fmt, va_list ap, const char *suffix)
{
	struct buf line = {0};

	buf_adds(&line, prefix);
	buf_vaddf(&line, fmt, ap);
	buf_adds(&line, suffix);
	printable_put(out, line.data);
	fputc('\n', out);
	buf_clear(&line);
}

void terminal_line(FILE *out, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	terminal_vline(out, "", fmt, ap, "");
	va_end(ap);
}

void terminal_add_line(struct buf *text, const char *fmt, ...)
{
	struct buf line = {0};
	va_list ap;

	va_start(ap, fmt);
	buf_vaddf(&line, fmt, ap);
	va_end(ap);
	printable_add(text, line.data, line.len);
	buf_adds(text, "\n");
	buf_clear(&line);
}

void terminal_text(FILE *out, const struct buf *text)
{
	FILE *filter = printable_stream(out);

	if (text->len)
		fwrite(text->data, 1, text->len, filter);
	fclose(filter);
}
