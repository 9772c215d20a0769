#include "report/report_output.h"

#include "run/spool.h"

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
