/* Runs a workload outside a simulation: in real time, without faults, and with the same check of its history. */
#include "cli/script/tool_commands.h"

#include "arch/syscall.h"
#include "base/mem.h"
#include "judge/history.h"
#include "run/config/scenario.h"
#include "run/exit_codes.h"
#include "run/result.h"
#include "sdk/c/simrun.h"
#include "workload/workload.h"

#include <errno.h>
#include <netdb.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

struct native_host {
	struct workload_host host; /* first, so that its address is this struct's */
	void *memory;
	struct oplog history;
	int64_t start_ns;
};

static int64_t now_ns(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * SIMRUN_SECOND + now.tv_nsec;
}

static void put(struct workload_host *host, const void *from, size_t n)
{
	memcpy(((struct native_host *)host)->memory, from, n);
}

static void get(struct workload_host *host, void *to, size_t n)
{
	memcpy(to, ((struct native_host *)host)->memory, n);
}

static int64_t record(struct workload_host *host, const char *text)
{
	struct native_host *native = (struct native_host *)host;
	struct message message;
	struct buf note = {0};
	struct err e = {0};
	int64_t id = message_parse(&message, text, strlen(text), "operation", &e);

	if (id >= 0)
		id = oplog_take(&native->history, OPLOG_CALLS, &message, now_ns() - native->start_ns, &note, &e);
	if (id < 0)
		BUG("%s", e.msg);
	message_clear(&message);
	buf_clear(&note);
	return id;
}

static int64_t whole_budget(struct workload_host *host, int64_t n)
{
	return n;
}

static int64_t begin_no_faults(struct workload_host *host)
{
	return INT64_MAX;
}

static void end_no_faults(struct workload_host *host)
{
}

static bool had_no_faults(struct workload_host *host)
{
	return false;
}

static void resolve(const char *name, struct buf *lines)
{
	struct addrinfo *all;
	char address[NI_MAXHOST];

	if (getaddrinfo(name, NULL, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &all))
		return;
	for (const struct addrinfo *a = all; a; a = a->ai_next)
		if (!getnameinfo(a->ai_addr, a->ai_addrlen, address, sizeof address, NULL, 0, NI_NUMERICHOST))
			buf_addf(lines, "%s %s\n", address, name);
	freeaddrinfo(all);
}

static int64_t perform(const struct workload_syscall *call)
{
	const long result = syscall((long)call->nr, call->arg[0], call->arg[1], call->arg[2], call->arg[3], 0L, 0L);

	return result < 0 ? -errno : result;
}

static void run(struct workload *w, const struct native_host *native)
{
	const struct child_script *script = native->memory;
	struct workload_syscall call;
	int64_t result = 0;

	while (workload_step(w, result, now_ns(), &call)) {
		result = perform(&call);
		for (size_t i = 0; call.nr == ARCH_SYS_FORK && !result && i < ARRAY_LEN(script->call); i++)
			perform(&script->call[i]);
	}
}

static void warn_of_untested(const struct workload *w)
{
	struct strvec phrases = {0};

	workload_untested(w, false, &phrases);
	for (size_t i = 0; i < phrases.n; i++)
		fprintf(stderr, "simrun: warning: the target %s\n", phrases.v[i]);
	if (*workload_outcome(w)->failed_writes && workload_outcome(w)->end == WORKLOAD_DONE)
		fprintf(stderr, "simrun: warning: %s\n", workload_outcome(w)->failed_writes);
	strvec_clear(&phrases);
}

/* Prints why the workload does not pass, if so, and returns the exit status. */
static int conclude(const struct workload *w, const struct native_host *native)
{
	const struct workload_outcome *outcome = workload_outcome(w);
	struct run_result result = {.workload.checker = workload_checker(w)};
	struct buf note = {0};
	int status = STATUS_PASS;

	buf_add(&result.history, native->history.text.data ? native->history.text.data : "", native->history.text.len);
	if (outcome->end < WORKLOAD_NOT_LIVE)
		judge_history(NULL, NULL, &result, &note);
	if (verdict_status(result.cls) == STATUS_FAIL) {
		fprintf(stderr, "simrun: %s\n", result.message);
		status = STATUS_FAIL;
	} else if (outcome->end != WORKLOAD_DONE) {
		fprintf(stderr, "simrun: %s\n", outcome->message);
		status = outcome->end == WORKLOAD_TOO_FEW ? STATUS_UNKNOWN : STATUS_FAIL;
		status = outcome->end >= WORKLOAD_NO_SETUP ? STATUS_HARNESS : status;
	} else if (note.len) {
		fprintf(stderr, "simrun: %s\n", note.data);
		status = STATUS_UNKNOWN;
	}
	buf_clear(&note);
	run_result_clear(&result);
	return status;
}

int workload_run_natively(const struct tool *t)
{
	struct native_host native = {.memory = xmalloc(WORKLOAD_MEMORY), .start_ns = now_ns()};
	struct workload *w;
	int status;

	if (t->simulated)
		die(STATUS_HARNESS, "in a simulation, simrun workload must be executed directly, and not by a loader");
	signal(SIGCHLD, SIG_DFL); /* if it is ignored, wait4() gives no status */
	native.host = (struct workload_host){.env = t->env,
					     .client_path = t->client_path,
					     .seed = simrun_random(),
					     .checks_all = true,
					     .doubts_client = true,
					     .loads_clients_once = true,
					     .reads_own_target = true,
					     .records_loss = true,
					     .checks_every_client = true,
					     .waits_for_pipe = true,
					     .store_id = simrun_random() >> 16,
					     .resolve = resolve,
					     .memory = (uintptr_t)native.memory,
					     .put = put,
					     .get = get,
					     .record = record,
					     .budget = whole_budget,
					     .begin_faults = begin_no_faults,
					     .end_faults = end_no_faults,
					     .had_faults = had_no_faults};
	w = workload_new(&t->workload, &native.host);
	run(w, &native);
	warn_of_untested(w);
	if (t->workload.available_ns)
		fputs("simrun: warning: -available was not tested: only a simulation knows which nodes are faulty\n",
		      stderr);
	status = conclude(w, &native);
	workload_free(w);
	oplog_clear(&native.history);
	free(native.memory);
	return status;
}
