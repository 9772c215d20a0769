#include "run/result/trace/lines.h"

#include "base/mem.h"
#include "run/result/message.h"
#include "run/result/trace/events.h"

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
		line.text = text;
		traced_line_classify(&line, type);
		/* The trace attributes to the driver what no process did. */
		line.node = line.pid || line.kind == LINE_OUTPUT || line.kind == LINE_CONNECTION ? node : "";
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
