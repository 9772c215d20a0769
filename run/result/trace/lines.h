/* Reads trace.jsonl, and classifies its lines. Traces of every release have this form. */
#ifndef RUN_TRACE_LINES_H
#define RUN_TRACE_LINES_H

#include "base/buf.h"

#include <stdbool.h>
#include <stdint.h>

enum line_kind {
	LINE_OUTPUT,
	LINE_FAULT,
	LINE_NODE, /* a node starts or ends */
	LINE_PHASE,
	LINE_EVENT, /* any other event, such as a property or a signal */
	LINE_VERDICT,
	LINE_SWITCH,  /* a context switch between syscalls */
	LINE_PROCESS, /* routine: fork, exec, exit, SIGCHLD */
	LINE_CONNECTION,
	LINE_OPERATION,
	LINE_SYSCALL,
};

struct traced_line {
	int64_t time_ns;
	enum line_kind kind;
	const char *node; /* empty if the line is about the whole run */
	const char *text;
	int64_t pid, tid; /* 0: none */
};

const char *line_kind_name(enum line_kind kind);
/* `type` is the member "type" of the line. */
enum line_kind line_kind_of(const char *type, const char *text);
/* Appends "     4.172s  n1        | text" as one line of bounded length, without a newline. `marked` adds a '>'. */
void traced_line_format(struct buf *out, const struct traced_line *line, bool marked);

/* Calls `visit` for each line of a file from its start, without the newline. Returns 0, or -1 with errno set. */
int file_each_line(int fd, void (*visit)(void *ctx, const char *text, size_t n), void *ctx);

/*
 * Calls `visit` for each line of a trace; for syscalls only if `syscalls` is set. The line is valid during the call.
 * Returns the number of malformed lines, or -1 with errno set.
 */
int64_t trace_each_line(int fd, bool syscalls, void (*visit)(void *ctx, const struct traced_line *line), void *ctx);

#endif
