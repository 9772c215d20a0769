#include "run/result/trace/lines.h"

#include "base/mem.h"
#include "run/result/message.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

const char *line_kind_name(enum line_kind kind)
{
	static const char *const names[] = {
		[LINE_OUTPUT] = "output",       [LINE_FAULT] = "fault",     [LINE_NODE] = "node",
		[LINE_PHASE] = "phase",         [LINE_EVENT] = "event",     [LINE_VERDICT] = "verdict",
		[LINE_SWITCH] = "switch",       [LINE_PROCESS] = "process", [LINE_CONNECTION] = "connection",
		[LINE_OPERATION] = "operation", [LINE_SYSCALL] = "syscall",
	};

	return names[kind];
}

/* Whether the text matches the start of a pattern, in which '#' is a number and '$' the end. */
static bool begins(const char *text, const char *pattern)
{
	for (; *pattern; pattern++) {
		size_t digits = *pattern == '#' ? strspn(text, "0123456789") : 0;

		if (*pattern == '$')
			return !*text;
		if (!digits && (*pattern == '#' || *text != *pattern))
			return false;
		text += digits ? digits : 1;
	}
	return true;
}

enum line_kind line_kind_of(const char *type, const char *text)
{
	static const struct rule {
		const char *text;
		enum line_kind kind;
	} types[] = {
		{"output", LINE_OUTPUT},   {"op", LINE_OPERATION}, {"connection", LINE_CONNECTION},
		{"verdict", LINE_VERDICT}, {"phase", LINE_PHASE},  {"call", LINE_SYSCALL},
	};
	static const struct rule events[] = {
		{"fault # in thread", LINE_EVENT}, /* how 0.1.0 reports a handled signal */
		{"fault ", LINE_FAULT},
		{"power loss of ", LINE_FAULT},
		{"node ", LINE_NODE},
		{"phase ", LINE_PHASE},
		{"quiet period", LINE_PHASE},
		{"verdict: ", LINE_VERDICT},
		{"thread # is preempted", LINE_SWITCH},
		{"thread # gives way", LINE_SWITCH},
		{"thread # yields", LINE_SWITCH},
		{"thread # spins", LINE_SWITCH},
		{"thread #$", LINE_PROCESS},
		{"thread # exited", LINE_PROCESS},
		{"process #$", LINE_PROCESS},
		{"process # exited", LINE_PROCESS},
		{"process # was killed by SIGKILL", LINE_PROCESS}, /* the fault, or the node's end, has its own line */
		{"process # is counted", LINE_PROCESS},
		{"exec ", LINE_PROCESS},
		{"SIGCHLD to", LINE_PROCESS},
		{"SIGURG to", LINE_PROCESS}, /* Go's runtime preempts with it */
	};

	if (!strcmp(type, "event")) {
		for (size_t i = 0; i < ARRAY_LEN(events); i++)
			if (begins(text, events[i].text))
				return events[i].kind;
		return LINE_EVENT;
	}
	for (size_t i = 0; i < ARRAY_LEN(types); i++)
		if (!strcmp(type, types[i].text))
			return types[i].kind;
	return LINE_EVENT;
}

void traced_line_format(struct buf *out, const struct traced_line *line, bool marked)
{
	enum { WIDTH_MAX = 400 };
	int64_t ms = line->time_ns / 1000000;
	size_t start = out->len;

	buf_addf(out, "%c%5" PRId64 ".%03" PRId64 "s  %-8s  %s", marked ? '>' : ' ', ms / 1000, ms % 1000, line->node,
		 line->kind == LINE_OUTPUT ? "| " : "");
	for (const char *s = line->text; *s && out->len - start < WIDTH_MAX; s++)
		buf_addc(out, *s == '\n' ? ' ' : *s);
}

int file_each_line(int fd, void (*visit)(void *ctx, const char *text, size_t n), void *ctx)
{
	enum { BLOCK_BYTES = 1 << 18 };
	struct buf block = {0};
	off_t offset = 0;
	ssize_t n;

	while ((n = pread(fd, buf_reserve(&block, BLOCK_BYTES), BLOCK_BYTES, offset)) != 0) {
		size_t start = 0, searched = block.len;

		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0)
			break;
		offset += n;
		block.len += (size_t)n;
		for (const char *end; (end = memchr(block.data + searched, '\n', block.len - searched));) {
			searched = (size_t)(end - block.data) + 1;
			visit(ctx, block.data + start, searched - 1 - start);
			start = searched;
		}
		buf_drop(&block, start);
	}
	if (!n && block.len)
		visit(ctx, block.data, block.len);
	buf_clear(&block);
	return n < 0 ? -1 : 0;
}

struct reader {
	bool syscalls;
	void (*visit)(void *ctx, const struct traced_line *line);
	void *ctx;
	int64_t malformed;
};

static void parse_line(void *ctx, const char *json, size_t n)
{
	static const char syscall_type[] = ",\"type\":\"call\",";
	enum { TYPE_WITHIN = 48 };
	struct reader *r = ctx;
	struct traced_line line = {0};
	struct message m;
	struct err e = {0};
	char *type, *node, *text;

	if (!r->syscalls && memmem(json, MIN(n, (size_t)TYPE_WITHIN), syscall_type, sizeof syscall_type - 1))
		return;
	if (message_parse(&m, json, n, "trace", &e) < 0) {
		r->malformed++;
		return;
	}
	type = message_text(&m, "type");
	node = message_text(&m, "node");
	text = message_text(&m, message_get(&m, "text") ? "text" : "call");
	if (type && node && text && message_int(&m, "t", &line.time_ns) && line.time_ns >= 0) {
		message_int(&m, "pid", &line.pid);
		message_int(&m, "tid", &line.tid);
		line.kind = line_kind_of(type, text);
		/* The trace attributes to the driver what no process did. */
		line.node = line.pid || line.kind == LINE_OUTPUT || line.kind == LINE_CONNECTION ? node : "";
		line.text = text;
		r->visit(r->ctx, &line);
	} else {
		r->malformed++;
	}
	free(type);
	free(node);
	free(text);
	message_clear(&m);
}

int64_t trace_each_line(int fd, bool syscalls, void (*visit)(void *ctx, const struct traced_line *line), void *ctx)
{
	struct reader r = {syscalls, visit, ctx, 0};

	return file_each_line(fd, parse_line, &r) < 0 ? -1 : r.malformed;
}
