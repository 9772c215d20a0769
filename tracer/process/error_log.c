#include "tracer/process/error_log.h"

#include "base/array.h"
#include "base/err.h"
#include "base/mem.h"
#include "symptom/named_error.h"

#include <stdlib.h>
#include <string.h>

enum { KEPT_BYTES = 32 << 10 };

void error_log_add_errno(struct error_log *log, int error)
{
	for (size_t i = 0; i < log->nerrors; i++)
		if (log->errors[i] == error)
			return;
	ARRAY_APPEND(log->errors, log->nerrors, error);
}

static bool unfinished_names_error(const struct error_log *log)
{
	for (size_t i = 0; log->unfinished.len && i < log->nerrors; i++)
		if (line_names_error(log->unfinished.data, log->errors[i]))
			return true;
	return false;
}

/* Keeps the unfinished line if it names an errno, and begins a new one. */
static void end_line(struct error_log *log)
{
	if (unfinished_names_error(log)) {
		if (log->lines.len > (size_t)2 * KEPT_BYTES)
			buf_drop(&log->lines, log->lines.len - KEPT_BYTES);
		buf_addf(&log->lines, "%s\n", log->unfinished.data);
		log->named_ns = log->written_ns;
	}
	buf_reset(&log->unfinished);
}

void error_log_write(struct error_log *log, uint64_t writer, const char *data, size_t size, int64_t now_ns)
{
	if (writer != log->writer)
		end_line(log);
	log->writer = writer;
	log->written_ns = now_ns;
	for (size_t at = 0, n; at < size; at += n + 1) {
		const char *newline = memchr(data + at, '\n', size - at);

		n = newline ? (size_t)(newline - data) - at : size - at;
		buf_add(&log->unfinished, data + at, MIN(n, PRINTED_LINE_MAX - log->unfinished.len));
		if (newline)
			end_line(log);
	}
}

void error_log_skip_pause(struct error_log *log, int64_t from_ns, int64_t now_ns)
{
	ENSURE(from_ns <= now_ns);
	log->written_ns += now_ns - MAX(log->written_ns, from_ns);
	log->named_ns += now_ns - MAX(log->named_ns, from_ns);
}

int64_t error_log_named_ago_ns(const struct error_log *log, int64_t now_ns)
{
	if (unfinished_names_error(log))
		return now_ns - log->written_ns;
	return log->lines.len ? now_ns - log->named_ns : INT64_MAX;
}

bool error_log_explains(const struct error_log *log, const struct symptom *panic, const struct buf *stderr_text)
{
	struct printed report, lines;
	bool explains = false;

	printed_split(&report, stderr_text->data, stderr_text->len);
	printed_split(&lines, log->lines.data, log->lines.len);
	for (size_t i = 0; i < log->nerrors; i++)
		explains |= panic_names_error(panic, &report, &lines, log->errors[i]);
	printed_clear(&report);
	printed_clear(&lines);
	return explains;
}

void error_log_clear(struct error_log *log)
{
	free(log->errors);
	buf_clear(&log->lines);
	buf_clear(&log->unfinished);
	*log = (struct error_log){0};
}
