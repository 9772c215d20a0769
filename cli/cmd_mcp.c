/*
 * simrun mcp: a server of the Model Context Protocol on standard input and output, so that assistants can run simulations.
 * Messages are JSON-RPC 2.0, one a line (modelcontextprotocol.io, transport "stdio"). Each call of a tool is a simrun of its own.
 */
#include "base/mem.h"
#include "cli/cmd.h"
#include "run/exit_codes.h"
#include "cli/mcp_tools.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum { PARSE_ERROR = -32700, INVALID_REQUEST = -32600, NO_METHOD = -32601, INVALID_PARAMS = -32602, READ_SIZE = 65536 };

static const char *const versions[] = {"2025-06-18", "2025-03-26", "2024-11-05"}; /* newest first */

struct server {
	struct buf in;     /* what was read and is no message yet */
	bool ended;        /* the client has closed its side */
	json_t *waiting;   /* requests that came while a tool ran */
	json_t *running;   /* the id of that tool's request, or NULL */
	pid_t child;
};

static void send_message(json_t *j)
{
	json_object_set_new(j, "jsonrpc", json_string("2.0"));
	json_dumpf(j, stdout, JSON_COMPACT);
	json_decref(j);
	fputc('\n', stdout);
	fflush(stdout);
}

static void reply(const json_t *id, json_t *result)
{
	send_message(json_pack("{s:O, s:o}", "id", id, "result", result));
}

static void refuse(const json_t *id, int code, const char *what)
{
	json_t *none = json_null();

	send_message(json_pack("{s:O, s:{s:i, s:s}}", "id", id ? id : none, "error", "code", code, "message", what));
}

/* ---- a tool's command ---- */

struct child {
	int printed, output, objects; /* unnamed files */
	int pidfd;
	int status;
};

static void be_the_command(const struct child *c, const struct mcp_tool *t, const json_t *args, const struct strvec *words)
{
	const char *directory = json_string_value(json_object_get(args, "directory"));
	char **argv = xnewn(char *, words->n + 2), *whole = strchr(program_invocation_name, '/') ?
		realpath(program_invocation_name, NULL) : NULL;
	int null = open("/dev/null", O_RDONLY | O_CLOEXEC);

	prctl(PR_SET_PDEATHSIG, SIGTERM);
	argv[0] = whole ? whole : program_invocation_name; /* the commands that it prints shall do anywhere */
	for (size_t i = 0; i < words->n; i++)
		argv[i + 1] = words->v[i];
	dup2(null, STDIN_FILENO);
	dup2(mcp_tool_executes(t) ? c->output : c->printed, STDOUT_FILENO);
	dup2(c->printed, STDERR_FILENO);
	fcntl(c->objects, F_SETFD, 0);
	if (directory && chdir(directory) < 0) {
		dprintf(STDERR_FILENO, "simrun: cannot change directory to '%s': %s\n", directory, strerror(errno));
		_exit(STATUS_HARNESS);
	}
	if (mcp_tool_builtin(t))
		_exit(mcp_tool_builtin(t)(args, c->objects));
	execv("/proc/self/exe", argv);
	_exit(STATUS_HARNESS);
}

static void read_back(int fd, struct buf *b)
{
	off_t n = lseek(fd, 0, SEEK_END);

	if (n > 0 && pread(fd, buf_reserve(b, (size_t)n), (size_t)n, 0) == n)
		b->len += (size_t)n;
}

/* ---- messages ---- */

static bool same_id(const json_t *a, const json_t *b)
{
	return a && b && json_equal(a, b);
}

static void initialize(const json_t *id, const json_t *params)
{
	const char *asked = json_string_value(json_object_get(params, "protocolVersion")), *version = versions[0];

	for (size_t i = 0; asked && i < ARRAY_LEN(versions); i++)
		if (!strcmp(asked, versions[i]))
			version = versions[i];
	reply(id, json_pack("{s:s, s:{s:{}}, s:{s:s, s:s}, s:s}", "protocolVersion", version, "capabilities", "tools",
			    "serverInfo", "name", "simrun",
			    "version", SIMRUN_VERSION, "instructions",
			    "simrun runs unmodified programs and clusters in a deterministic simulation: the same seed gives the same run. "
				"Check a new test with simrun_run and faults \"none\", then look for bugs with simrun_hunt. Inspect a "
				"failure with simrun_read, simrun_replay and simrun_exec. After a fix, use simrun_retest, and keep the "
				"failure as a regression test with simrun_pin."));
}

/* What can be answered at once, whatever runs. */
static bool answered_at_once(struct server *s, const json_t *m)
{
	const json_t *id = json_object_get(m, "id"), *params = json_object_get(m, "params");
	const char *method = json_string_value(json_object_get(m, "method"));

	if (!json_is_object(m) || (!method && !json_object_get(m, "result") && !json_object_get(m, "error"))) {
		refuse(id, INVALID_REQUEST, "not a JSON-RPC 2.0 request");
		return true;
	}
	if (!method)
		return true; /* an answer: nothing was asked */
	if (!strcmp(method, "notifications/cancelled") && s->running && same_id(json_object_get(params, "requestId"), s->running))
		kill(s->child, SIGINT); /* it cleans up and reports what is done so far */
	if (!id)
		return true; /* other notifications want nothing */
	if (!strcmp(method, "initialize"))
		initialize(id, params);
	else if (!strcmp(method, "ping"))
		reply(id, json_object());
	else if (!strcmp(method, "tools/list"))
		reply(id, json_pack("{s:o}", "tools", mcp_tools_list()));
	else if (strcmp(method, "tools/call"))
		refuse(id, NO_METHOD, "unknown method");
	else
		return false;
	return true;
}

/* The next message, NULL when none is complete. Lines that are no JSON are answered here. */
static json_t *next_message(struct server *s)
{
	char *end;

	while (s->in.len && (end = memchr(s->in.data, '\n', s->in.len))) {
		size_t n = (size_t)(end - s->in.data);
		json_t *m = json_loadb(s->in.data, n, JSON_REJECT_DUPLICATES, NULL);
		bool blank = strspn(s->in.data, " \t\r\n") > n || !n;
		buf_drop(&s->in, n + 1);
		if (m)
			return m;
		if (!blank)
			refuse(NULL, PARSE_ERROR, "invalid JSON");
	}
	return NULL;
}

static void read_more(struct server *s)
{
	ssize_t n = read(STDIN_FILENO, buf_reserve(&s->in, READ_SIZE), READ_SIZE);

	if (n > 0)
		s->in.len += (size_t)n;
	else if (!n || errno != EINTR)
		s->ended = true;
}

/* Until the command has ended; what else comes in is answered or kept. */
static void attend(struct server *s, struct child *c)
{
	struct pollfd p[2] = {{.fd = c->pidfd, .events = POLLIN}, {.fd = STDIN_FILENO, .events = POLLIN}};

	for (;;) {
		json_t *m;
		while ((m = next_message(s))) {
			if (!answered_at_once(s, m))
				json_array_append(s->waiting, m);
			json_decref(m);
		}
		if (s->ended)
			kill(s->child, SIGTERM); /* nobody waits for it */
		if (s->ended || p[0].revents & POLLIN)
			break;
		if (poll(p, ARRAY_LEN(p), -1) > 0 && p[1].revents)
			read_more(s);
	}
	while (waitpid(s->child, &c->status, 0) < 0 && errno == EINTR)
		;
	close(c->pidfd);
}

static void run_tool(struct server *s, const json_t *id, const struct mcp_tool *t, const json_t *args, struct strvec *words,
		     struct child *c)
{
	struct mcp_outcome o = {0};

	s->child = fork();
	if (!s->child)
		be_the_command(c, t, args, words);
	c->pidfd = s->child > 0 ? (int)syscall(SYS_pidfd_open, s->child, 0) : -1;
	if (c->pidfd < 0) {
		refuse(id, INVALID_REQUEST, "cannot start a process for the tool");
		return;
	}
	s->running = json_incref((json_t *)(uintptr_t)id);
	attend(s, c);
	json_decref(s->running);
	s->running = NULL;
	o.status = WIFEXITED(c->status) ? WEXITSTATUS(c->status) : 128 + WTERMSIG(c->status);
	read_back(c->printed, &o.printed);
	read_back(c->output, &o.output);
	read_back(c->objects, &o.objects);
	if (!s->ended)
		reply(id, mcp_tool_result(t, args, &o));
	buf_clear(&o.printed);
	buf_clear(&o.output);
	buf_clear(&o.objects);
}

static void call_tool(struct server *s, const json_t *m)
{
	const json_t *id = json_object_get(m, "id"), *params = json_object_get(m, "params"), *args = json_object_get(params, "arguments");
	const char *name = json_string_value(json_object_get(params, "name"));
	const struct mcp_tool *t = name ? mcp_tool_find(name) : NULL;
	struct child c = {.printed = memfd_create("printed", MFD_CLOEXEC), .output = memfd_create("output", MFD_CLOEXEC),
			  .objects = memfd_create("objects", MFD_CLOEXEC)};
	struct strvec words = {0};
	struct err e = {0};
	char path[32];

	snprintf(path, sizeof path, "/proc/self/fd/%d", c.objects);
	if (!t)
		refuse(id, INVALID_PARAMS, "unknown tool; tools/list lists them");
	else if (mcp_tool_words(t, args, path, &words, &e) < 0)
		refuse(id, INVALID_PARAMS, e.msg);
	else
		run_tool(s, id, t, args, &words, &c);
	close(c.printed);
	close(c.output);
	close(c.objects);
	strvec_clear(&words);
}

static json_t *next_waiting(struct server *s)
{
	json_t *m = json_array_get(s->waiting, 0);

	if (!m)
		return next_message(s);
	json_incref(m);
	json_array_remove(s->waiting, 0);
	return m;
}

static int serve(void)
{
	struct server s = {.waiting = json_array()};

	while (!s.ended) {
		json_t *m = next_waiting(&s);
		if (!m) {
			read_more(&s);
			continue;
		}
		if (!answered_at_once(&s, m))
			call_tool(&s, m);
		json_decref(m);
	}
	json_decref(s.waiting);
	buf_clear(&s.in);
	return ferror(stdout) ? STATUS_HARNESS : STATUS_PASS;
}

int cmd_mcp(int argc, char **argv)
{
	static const struct option table[] = {OPTIONS_END};
	struct err e = {0};
	int n = options_parse(table, NULL, argc - 1, argv + 1, NULL, &e);

	if (n == OPTIONS_HELP) {
		printf("usage: simrun mcp\n"
		       "\n"
		       "A Model Context Protocol server on standard input and output. With it, assistants can run simulations and\n"
		       "hunts, check histories, and inspect, shrink, retest, pin, pack and export failing runs. For example:\n"
		       "\n"
		       "  claude mcp add simrun -- simrun mcp\n");
		return STATUS_PASS;
	}
	if (n >= 0 && argc - 1 - n > 0)
		n = err_set(&e, 0, "unexpected argument '%s'; mcp takes no arguments", argv[1 + n]);
	return n < 0 ? usage_error(&e) : serve();
}
