#include "report/report_output.h"

#include "run/spool.h"

#include <string.h>

enum { LAST_LINES = 2 };

static int print_line(void *out, const struct spool_line *line)
{
	struct buf text = {0};

	spool_format(&text, line);
	fwrite(text.data, 1, text.len, out);
	buf_clear(&text);
	return 0;
}

void report_all_output(FILE *out, int spool)
{
	spool_each(spool, UINT64_MAX, print_line, out);
}

struct last_lines {
	const char *node;
	struct buf line[LAST_LINES];
	uint64_t seen;
};

static int keep_line(void *ctx, const struct spool_line *line)
{
	struct last_lines *last = ctx;
	struct buf *slot;

	if (strcmp(line->node, last->node) != 0)
		return 0;
	slot = &last->line[last->seen++ % LAST_LINES];
	buf_reset(slot);
	spool_format(slot, line);
	return 0;
}

void report_last_lines(FILE *out, int spool, const char *node)
{
	struct last_lines last = {.node = node};

	spool_each(spool, UINT64_MAX, keep_line, &last);
	for (unsigned i = 0; i < LAST_LINES; i++) {
		struct buf *line = &last.line[(last.seen + i) % LAST_LINES];

		if (line->len)
			fprintf(out, "  %.*s", (int)line->len, line->data);
		buf_clear(line);
	}
}
