#include "report/report_output.h"

#include "report/find/describe.h"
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

void report_failure_output(FILE *out, const struct run_result *res, int spool)
{
	struct buf lines = {0};

	find_output_of_run(res, spool, &lines);
	fputs(lines.len ? lines.data : "", out);
	buf_clear(&lines);
}
