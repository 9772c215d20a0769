#include "report/text/status_line.h"

#include "base/buf.h"
#include "base/mem.h"
#include "report/document/terminal.h"
#include "trial/worker.h"

#include <inttypes.h>
#include <stdarg.h>

enum { LOG_INTERVAL_MS = 30000 };

#define ESTIMATE_MAX_MS 1e15
#define ERASE_LINE "\r\033[K"

static struct {
	bool started;
	bool redraws; /* standard error is a terminal */
	bool shown;
	int64_t start_ms, logged_ms;
} status;

void status_line_start(void)
{
	if (status.started)
		return;
	status.started = true;
	status.redraws = terminal_is_capable(stderr);
	status.start_ms = status.logged_ms = sweep_now_ms();
}

static void add_time(struct buf *out, int64_t seconds)
{
	if (seconds < 3600)
		buf_addf(out, "%" PRId64, seconds / 60);
	else
		buf_addf(out, "%" PRId64 ":%02" PRId64, seconds / 3600, seconds / 60 % 60);
	buf_addf(out, ":%02" PRId64, seconds % 60);
}

/*
 * Replaces the terminal's status line. The text is cut below the terminal's width, because a full line would scroll and
 * could not be erased.
 */
static void redraw(const struct buf *line)
{
	const size_t width = terminal_width(stderr);
	struct buf cut = {0};

	terminal_add_cut(line->data, width ? MAX(width, sizeof "...") - 1 : SIZE_MAX, &cut);
	fprintf(stderr, ERASE_LINE "%s", cut.data);
	buf_clear(&cut);
	status.shown = true;
}

void status_line_show(int64_t left_ms, const char *fmt, ...)
{
	const int64_t now_ms = sweep_now_ms();
	struct buf line = {0};
	va_list ap;

	status_line_start();
	if (!status.redraws && now_ms - status.logged_ms < LOG_INTERVAL_MS)
		return;
	status.logged_ms = now_ms;
	add_time(&line, (now_ms - status.start_ms) / 1000);
	if (left_ms >= 0) {
		buf_adds(&line, ", ");
		add_time(&line, (left_ms + 999) / 1000);
		buf_adds(&line, " left");
	}
	buf_adds(&line, "  ");
	va_start(ap, fmt);
	buf_vaddf(&line, fmt, ap);
	va_end(ap);
	if (status.redraws)
		redraw(&line);
	else
		fprintf(stderr, "progress: %s\n", line.data);
	buf_clear(&line);
}

void status_line_hide(void)
{
	if (status.shown)
		fputs(ERASE_LINE, stderr);
	status.shown = false;
}

int64_t status_line_left(int64_t elapsed_ms, int64_t limit_ms, uint64_t done, uint64_t total)
{
	const int64_t by_time = limit_ms ? MAX(limit_ms - elapsed_ms, 0) : -1;
	double estimate;
	int64_t by_steps;

	if (!done || !total || total == UINT64_MAX)
		return by_time;
	estimate = (double)elapsed_ms / (double)done * (double)(total - MIN(total, done));
	by_steps = (int64_t)MIN(estimate, ESTIMATE_MAX_MS);
	return by_time < 0 ? by_steps : MIN(by_time, by_steps);
}
