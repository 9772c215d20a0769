/* The errnos that disk errors have given to one incarnation of a node, and the lines in which it has named them. */
#ifndef TRACER_PROCESS_ERROR_LOG_H
#define TRACER_PROCESS_ERROR_LOG_H

#include "base/buf.h"
#include "symptom/symptom.h"

/* All zero is empty. */
struct error_log {
	int *errors;
	size_t nerrors;
	struct buf lines;      /* the most recent of those lines */
	struct buf unfinished; /* the last line so far; Rust, for example, writes a line in pieces */
	uint64_t writer;       /* of that line */
	int64_t written_ns;    /* when it was last extended */
	int64_t named_ns;      /* when the last of `lines` was written */
};

void error_log_add_errno(struct error_log *log, int error);
/* Reads what the node has written to a log. `writer` identifies the thread and the descriptor. */
void error_log_write(struct error_log *log, uint64_t writer, const char *data, size_t size, int64_t now_ns);
/* Makes error_log_named_ago_ns() ignore the time from `from_ns` until now, during which the node was paused. */
void error_log_skip_pause(struct error_log *log, int64_t from_ns, int64_t now_ns);
/* Returns how long ago the node last named one of the errnos, or INT64_MAX if it never did. */
int64_t error_log_named_ago_ns(const struct error_log *log, int64_t now_ns);
/* Returns whether the panic names one of the errnos, as panic_names_error() defines that. */
bool error_log_explains(const struct error_log *log, const struct symptom *panic, const struct buf *stderr_text);
void error_log_clear(struct error_log *log);

#endif
