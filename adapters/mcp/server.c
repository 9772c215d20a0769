#include "adapters/mcp/server.h"

#include "base/mem.h"
#include "adapters/mcp/job.h"
#include "adapters/mcp/progress.h"
#include "adapters/mcp/protocol.h"
#include "run/exit_codes.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { READ_SIZE = 65536, TICK_MS = 250 };

struct call {
	struct call *next;
	struct mcp_request request;
	const struct mcp_tool *tool;
	struct mcp_progress progress;
};

struct server {
	struct buf line; /* the start of a message */
	bool ended;      /* the client has closed standard input */
	enum mcp_version negotiated;
	struct call *waiting; /* oldest first */
	struct call *running; /* NULL if there is no job, or if its call was cancelled */
	bool has_job;
	struct mcp_job job;
};

/* ---- tool calls ---- */

static void accept_call(struct server *s, struct mcp_request *r)
{
	const char *name = json_string_value(mcp_param(r, "name"));
	const struct mcp_tool *tool = name ? mcp_tool_find(name) : NULL;
	const json_t *args = mcp_param(r, "arguments");
	struct call **end = &s->waiting;
	struct err e = {0};

	if (!tool) {
		mcp_refuse(r, MCP_INVALID_PARAMS, "unknown tool; tools/list lists them");
	} else if (args && !json_is_object(args) && !json_is_null(args)) {
		mcp_refuse(r, MCP_INVALID_PARAMS, "\"arguments\": expected an object");
	} else if (mcp_tool_check(tool, args, &e) == 0) {
		while (*end)
			end = &(*end)->next;
		*end = xnewn(struct call, 1);
		**end = (struct call){.request = *r, .tool = tool};
		mcp_progress_init(&(*end)->progress, r);
	} else if (r->version >= MCP_2025_11_25) {
		mcp_reply(r, mcp_usage_result(e.msg));
	} else {
		mcp_refuse(r, MCP_INVALID_PARAMS, e.msg);
	}
}

/* Unlinks and frees a call. If it has no response yet, it gets none. */
static void remove_call(struct call **link)
{
	struct call *call = *link;

	*link = call->next;
	mcp_drop(&call->request);
	free(call);
}

static void cancel_running(struct server *s)
{
	mcp_job_stop(&s->job);
	remove_call(&s->running);
}

static bool has_id(const struct call *call, const json_t *id)
{
	return json_equal(json_object_get(call->request.message, "id"), id);
}

/* An unknown id is no error: the response may have crossed the cancellation. */
static void cancel(struct server *s, const json_t *id)
{
	if (s->running && has_id(s->running, id)) {
		cancel_running(s);
		return;
	}
	for (struct call **link = &s->waiting; *link; link = &(*link)->next) {
		if (has_id(*link, id)) {
			remove_call(link);
			return;
		}
	}
}

static void start_next(struct server *s)
{
	struct call *call = s->waiting;
	struct err e = {0};

	if (mcp_job_start(&s->job, call->tool, mcp_param(&call->request, "arguments"), &e) < 0) {
		mcp_refuse(&call->request, MCP_INTERNAL_ERROR, e.msg);
		remove_call(&s->waiting);
		return;
	}
	s->has_job = true;
	s->waiting = call->next;
	s->running = call;
	call->next = NULL;
}

static void finish_job(struct server *s)
{
	struct call *call = s->running;
	struct mcp_outcome outcome;

	mcp_job_finish(&s->job, &outcome);
	s->has_job = false;
	if (call) {
		mcp_reply(&call->request,
			  mcp_tool_result(call->tool, mcp_param(&call->request, "arguments"), &outcome));
		remove_call(&s->running);
	}
	mcp_outcome_release(&outcome);
}

static void tend_calls(struct server *s)
{
	mcp_job_tend(&s->job);
	if (s->running)
		mcp_progress_report(&s->running->progress, &s->job.tally);
	for (struct call *call = s->waiting; call; call = call->next)
		mcp_progress_report(&call->progress, NULL);
}

/* ---- input ---- */

static void handle_message(struct server *s, json_t *message, struct mcp_batch *batch)
{
	const char *method = json_string_value(json_object_get(message, "method"));
	struct mcp_request r = mcp_request_new(message, batch, s->negotiated);

	if (!method && !json_object_get(message, "result") && !json_object_get(message, "error")) {
		mcp_refuse(&r, MCP_INVALID_REQUEST, "not a JSON-RPC 2.0 request");
	} else if (!method || !json_object_get(message, "id")) { /* a response or a notification */
		if (method && !strcmp(method, "notifications/cancelled"))
			cancel(s, mcp_param(&r, "requestId"));
		mcp_drop(&r);
	} else if (!mcp_answer(&r, method, &s->negotiated)) {
		accept_call(s, &r);
	}
}

static bool is_blank(const char *line, size_t length)
{
	for (size_t i = 0; i < length; i++)
		if (line[i] != ' ' && line[i] != '\t' && line[i] != '\r')
			return false;
	return true;
}

static void handle_line(struct server *s, const char *line, size_t length)
{
	json_t *j = json_loadb(line, length, JSON_REJECT_DUPLICATES | JSON_ALLOW_NUL, NULL);

	if (json_array_size(j) && s->negotiated == MCP_2025_03_26) {
		struct mcp_batch *batch = mcp_batch_new();
		for (size_t i = 0; i < json_array_size(j); i++)
			handle_message(s, json_array_get(j, i), batch);
		mcp_batch_release(batch);
	} else if (j) {
		handle_message(s, j, NULL);
	} else if (!is_blank(line, length)) {
		mcp_refuse(&(struct mcp_request){0}, MCP_PARSE_ERROR, "invalid JSON");
	}
	json_decref(j);
}

static void end_session(struct server *s)
{
	s->ended = true;
	while (s->waiting)
		remove_call(&s->waiting);
	if (s->running)
		cancel_running(s);
}

static void read_input(struct server *s)
{
	struct buf *b = &s->line;
	const ssize_t n = read(STDIN_FILENO, buf_reserve(b, READ_SIZE), READ_SIZE);
	size_t start = 0;

	if (n <= 0) {
		if (!n || (errno != EINTR && errno != EAGAIN))
			end_session(s);
		return;
	}
	b->len += (size_t)n;
	for (size_t i = b->len - (size_t)n; i < b->len; i++) {
		if (b->data[i] == '\n') {
			handle_line(s, b->data + start, i - start);
			start = i + 1;
		}
	}
	if (start)
		buf_drop(b, start);
}

static void wait_for_event(struct server *s)
{
	struct pollfd fds[] = {{.fd = s->ended ? -1 : STDIN_FILENO, .events = POLLIN},
			       {.fd = s->has_job ? s->job.pidfd : -1, .events = POLLIN}};

	poll(fds, ARRAY_LEN(fds), s->has_job ? TICK_MS : -1);
	if (fds[0].revents) /* first, because it may cancel the call that would start next */
		read_input(s);
	if (fds[1].revents)
		finish_job(s);
	else if (s->has_job)
		tend_calls(s);
}

int mcp_serve(void)
{
	struct server s = {.negotiated = MCP_LAST_HANDSHAKE};

	while (!s.ended || s.has_job) {
		if (s.waiting && !s.has_job)
			start_next(&s);
		else
			wait_for_event(&s);
	}
	buf_clear(&s.line);
	return ferror(stdout) ? STATUS_HARNESS : STATUS_PASS;
}
