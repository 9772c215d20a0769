/*
 * Performs the actions of tool.h in a guest, as a sequence of syscalls that the built-in tool makes one by one.
 *
 * The sequence enters the run's hash, and stored runs depend on it. A change to it needs a new row of
 * run/behaviours.def. All state is in the guest's memory, so fork() copies it and a killed process leaves nothing.
 */
#include "tracer/tool/tool_guest.h"

#include "arch/syscall.h"
#include "base/mem.h"
#include "binary/simrun_note.h"
#include "kernel/wall.h"
#include "run/behaviour.h"
#include "run/result/evidence.h"
#include "run/result/message.h"
#include "sdk/c/simrun_wire.h"
#include "run/exit_codes.h"
#include "tracer/fault/action/action.h"
#include "tracer/fault/fault.h"
#include "tracer/process/node.h"
#include "tracer/process/control/node_control.h"
#include "tracer/process/visit.h"
#include "tracer/roots/root_launch.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/resolve.h"
#include "tracer/scenario/sdk.h"
#include "tracer/scenario/stage.h"
#include "tracer/core/sim.h"
#include "run/host_files/program_search.h"
#include "run/tool.h"
#include "tracer/tool/tool_image.h"
#include "tracer/tool/tool_workload.h"
#include "tracer/vfs/vfs.h"

#include <errno.h>
#include <fcntl.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { SECOND = 1000000000 };

struct text {
	uint64_t at, len;
};

/* At TOOL_DATA in the guest. The strings and vectors of the present step follow it. */
struct mailbox {
	struct tool_syscall last; /* nr 0: none yet */
	struct tool_state state;
	struct text out, err; /* not yet written */
	uint64_t status;
	uint64_t path, argv, envp; /* path 0: the search failed with search_error */
	uint64_t shell, shell_argv;
	uint64_t root, cwd; /* to enter first; 0: none */
	int64_t search_error;
	struct timespec sleep;
	int32_t wait_status, in_child;
};

#define MAILBOX_AT(member) (TOOL_DATA + offsetof(struct mailbox, member))

bool tool_replaces(const struct sim *s, int fd, char *const *argv)
{
	return run_has(s->cfg, BEHAVIOUR_BUILTIN_TOOL) && argv[0] && s->tool->has_command(argv[1]) &&
	       tool_is_simrun(fd);
}

/* ---- a step ---- */

static struct path_candidate inspect_for_guest(struct call *c, const char *file)
{
	struct path_candidate f = {0};
	struct vpath v;

	if (strlen(file) >= PATH_MAX)
		return (struct path_candidate){.error = ENAMETOOLONG};
	vfs_enter_ids(c);
	f.error = -resolve_path(c, AT_FDCWD, file, RESOLVE_F_ALIAS, &v);
	if (!f.error) {
		f.regular = v.kind == VPATH_REAL && S_ISREG(v.st.st_mode) && !vfs_devnode(c->sim->vfs, &v.st);
		f.executable = f.regular && !view_access(v.fd, X_OK);
		vpath_release(&v);
	}
	vfs_leave_ids(c);
	return f;
}

static int64_t send_to_run(struct tool *t, const char *json)
{
	struct sender from = {.s = t->guest->call->sim, .p = t->guest->call->proc};
	const size_t n = strlen(json);
	int64_t answer;

	call_note(t->guest->call, "%.150s", json);
	answer = n > SIMRUN_MESSAGE_MAX ? sdk_too_long(&from, json, n) : sdk_take(&from, json, n);
	t->random = from.random;
	return answer;
}

static int control_node(struct tool *t, const struct node_order *order, struct err *e)
{
	return node_control(t->guest->call->sim, t->guest->call->proc, order, e);
}

static int64_t action_delay_ns(struct tool *t)
{
	return action_is_awaited(t->guest->call->sim, t->guest->call->proc) ? ACTION_POLL_NS : 0;
}

static int64_t outage_delay_ns(struct tool *t)
{
	return fault_quiet_delay_ns(t->guest->call->sim);
}

/* Appends to the data that follows the mailbox, and returns the address in the guest. */
static uint64_t put(struct buf *data, const void *p, size_t n)
{
	const uint64_t at = TOOL_DATA + sizeof(struct mailbox) + data->len;

	if (n)
		buf_add(data, p, n);
	return at;
}

static uint64_t put_string(struct buf *data, const char *s)
{
	return put(data, s, strlen(s) + 1);
}

static void point_to(struct buf *vector, uint64_t address)
{
	buf_add(vector, &address, sizeof address);
}

/* Terminates the vector, appends it and frees it. */
static uint64_t put_vector(struct buf *data, struct buf *vector)
{
	uint64_t at;

	point_to(vector, 0);
	at = put(data, vector->data, vector->len);
	buf_clear(vector);
	return at;
}

/* As after setenv(3): a variable replaces the first one of its name, or is appended. */
static uint64_t put_environment(struct buf *data, const struct tool *t)
{
	struct buf vector = {0};

	for (char *const *kv = t->env; *kv; kv++)
		point_to(&vector, put_string(data, *kv));
	for (size_t i = 0; i < t->set_env.n; i++) {
		const char *kv = t->set_env.v[i];
		const uint64_t at = put_string(data, kv);
		size_t k = 0;
		while (t->env[k] && strncmp(t->env[k], kv, strcspn(kv, "=") + 1) != 0)
			k++;
		if (t->env[k] && vector.data)
			memcpy(vector.data + k * sizeof at, &at, sizeof at);
		else
			point_to(&vector, at);
	}
	return put_vector(data, &vector);
}

/* As in execvp(3), /bin/sh gets a file that the kernel cannot execute. */
static void put_command(struct mailbox *m, struct buf *data, const struct tool *t, const char *path)
{
	struct buf argv = {0}, shell_argv = {0};

	m->path = path ? put_string(data, path) : 0;
	m->shell = put_string(data, "/bin/sh");
	point_to(&shell_argv, m->shell);
	for (size_t i = 0; t->argv[i]; i++) {
		const uint64_t at = put_string(data, t->argv[i]);
		point_to(&argv, at);
		point_to(&shell_argv, i ? at : m->path);
	}
	m->argv = put_vector(data, &argv);
	m->shell_argv = put_vector(data, &shell_argv);
	m->envp = put_environment(data, t);
}

static void put_program(struct mailbox *m, struct buf *data, const struct tool *t)
{
	const char *search = env_get(t->env, "PATH");
	char *path = program_search(t->guest, t->argv[0], search ? search : "/bin:/usr/bin");

	m->search_error = path ? 0 : errno;
	put_command(m, data, t, path);
	free(path);
}

static void put_launch(struct mailbox *m, struct buf *data, const struct launch *l)
{
	m->root = l->root ? put_string(data, l->root) : 0;
	m->cwd = put_string(data, l->cwd);
	put_command(m, data, &(struct tool){.argv = l->argv, .env = l->envp}, l->path);
}

static void put_root_program(struct call *c, struct mailbox *m, struct buf *data, struct tool *t)
{
	struct launch *l = NULL;
	struct err e = {0};

	t->root.argv = t->argv;
	t->root.inherited = t->env;
	t->root.env = t->set_env.v;
	if (call_fs(c)->root >= 0)
		err_set(&e, 0, "cannot start %s: -root does not work inside a chroot or another root", t->root.node);
	else
		l = root_launch(c->sim, &t->root, fs_cwd_path(call_fs(c)), &e);
	if (!l) {
		sim_verdict(c->sim, CLASS_HARNESS, "%s", e.msg);
		m->state.done = TOOL_EXIT;
		m->status = STATUS_HARNESS;
		return;
	}
	root_launch_identity(c->sim, c->proc, l);
	put_launch(m, data, l);
	launch_unref(c->sim, l);
}

/* Moves the caller into the node. Returns what it executes there, or NULL if it is to exit with a message. */
static struct launch *enter_node(struct call *c, struct tool *t)
{
	struct launch *l;
	struct err e = {0};

	t->visit.argv = t->argv;
	t->visit.env = t->set_env.v;
	l = visit_enter(c->sim, c->proc, &t->visit, &e);
	if (l)
		return l;
	fprintf(t->err, "simrun: exec: %s\n", e.msg);
	t->state.done = t->action = TOOL_EXIT;
	t->status = e.code == ENOENT ? STATUS_NOT_FOUND : e.code == EACCES ? STATUS_NOT_EXECUTABLE : STATUS_HARNESS;
	return NULL;
}

/* Few scripts look at the status of these subcommands. The warning is no event, so stored runs keep their traces. */
static void warn_of_malformed_check(struct run_result *res, const char *name, const char *complaint)
{
	const char *reason = strchr(complaint, ' '); /* after "simrun:" */
	char *line;

	if (strcmp(name, "fail") != 0 && strcmp(name, "prop") != 0 && strcmp(name, "op") != 0)
		return;
	line = xasprintf("a call of simrun %s had wrong arguments and did nothing:", name);
	if (!res->warnings.len || !memmem(res->warnings.data, res->warnings.len, line, strlen(line))) {
		ENSURE(reason);
		buf_addf(&res->warnings, "%s%.*s\n", line, (int)strcspn(reason, "\n"), reason);
		gap_add(&res->gaps, GAP_MALFORMED_CHECK, "");
	}
	free(line);
}

/* A script that went on would pass without its test. */
static void reject_workload(struct sim *s, const char *complaint)
{
	const char *reason = strchr(complaint, ' '); /* after "simrun:" */

	ENSURE(reason);
	sim_verdict(s, CLASS_HARNESS, "simrun workload:%.*s", (int)strcspn(reason, "\n"), reason);
}

/* The program would run as a part of the caller's node, without its name, address and settings. */
static void check_nested_start(struct sim *s, const struct proc *p, const char *name)
{
	const struct node *n = sim_node_of(s, p);

	if (n->index && strcmp(n->name, name) != 0 && !node_may_start(s, p) &&
	    run_has(s->cfg, BEHAVIOUR_NODES_START_NODES))
		sim_verdict(s, CLASS_HARNESS,
			    "simrun start %s: node %s cannot start another node; start it from the script", name,
			    n->name);
}

/* The script meant to fail, so all its words become the message. */
static void fail_with_words(struct tool *t, char *const *words)
{
	struct buf text = {0}, json = {0};

	buf_adds(&text, *words ? *words : "simrun fail was called without a message");
	while (*words && *++words)
		buf_addf(&text, " %s", *words);
	buf_adds(&json, "{\"simrun\":\"fail\",\"message\":");
	json_add_string(&json, text.data, text.len);
	buf_adds(&json, "}");
	send_to_run(t, json.data);
	buf_clear(&json);
	buf_clear(&text);
}

static enum tool_help help_of(const struct run_config *cfg)
{
	if (run_has(cfg, BEHAVIOUR_ONE_LINE_OF_HELP))
		return TOOL_HELP_LINE;
	if (run_has(cfg, BEHAVIOUR_HELP_COUNTS_UNDONE_READS))
		return TOOL_HELP_0_8_0;
	if (run_has(cfg, BEHAVIOUR_READS_OWN_TARGET))
		return TOOL_HELP_0_7_0;
	return run_has(cfg, BEHAVIOUR_LOADS_CLIENTS_ONCE) ? TOOL_HELP_0_6_0 : TOOL_HELP_0_5_0;
}

/* Runs the subcommand's next step, given the result of the last action. False if the guest's memory is unusable. */
static bool step(struct call *c, struct mailbox *m, int64_t result)
{
	const struct launch *l = proc_host(c->proc)->launch;
	const struct guest_view view = {c, inspect_for_guest};
	struct tool t = {.guest = &view, .simulated = true, .env = l->envp, .send = send_to_run, .state = m->state};
	char *out = NULL, *err = NULL;
	size_t out_len = 0, err_len = 0;
	struct launch *visit = NULL;
	struct buf data = {0};
	int argc = 0;
	bool ok;

	t.state.result = result;
	t.control = control_node;
	t.action_delay_ns = action_delay_ns;
	t.outage_delay_ns = outage_delay_ns;
	t.help = help_of(c->sim->cfg);
	t.now_ns = mono_now(c->k, c->proc->node);
	t.out = open_memstream(&out, &out_len);
	t.err = open_memstream(&err, &err_len);
	ENSURE(t.out && t.err);
	while (l->argv[argc + 1])
		argc++;
	c->sim->tool->step(&t, argc, l->argv + 1);
	if (t.action == TOOL_EXEC && t.visit.node)
		visit = enter_node(c, &t);
	ENSURE(!fclose(t.out) && !fclose(t.err));
	if (t.status == STATUS_USAGE && !strcmp(l->argv[1], "fail") &&
	    run_has(c->sim->cfg, BEHAVIOUR_SIMRUN_ON_EVERY_PATH))
		fail_with_words(&t, l->argv + 2);
	else if (t.status == STATUS_USAGE && !strcmp(l->argv[1], "workload"))
		reject_workload(c->sim, err);
	else if (t.status == STATUS_USAGE)
		warn_of_malformed_check(c->sim->res, l->argv[1], err);
	if (t.action == TOOL_EXEC && t.root.node)
		check_nested_start(c->sim, c->proc, t.root.node);
	if (t.status != STATUS_PASS)
		stage_start_failed(c->sim, c->proc, t.root.node);
	*m = (struct mailbox){.state = t.state, .status = (uint64_t)t.status};
	m->out = (struct text){put(&data, out, out_len), out_len};
	m->err = (struct text){put(&data, err, err_len), err_len};
	m->sleep = (struct timespec){t.sleep_ns / SECOND, t.sleep_ns % SECOND};
	if (visit)
		put_launch(m, &data, visit);
	else if (t.action == TOOL_EXEC && t.root.source)
		put_root_program(c, m, &data, &t);
	else if (t.action == TOOL_EXEC || t.action == TOOL_RUN)
		put_program(m, &data, &t);
	if (t.action == TOOL_WORKLOAD && !tool_workload_begin(c, &t))
		*m = (struct mailbox){.state.done = TOOL_EXIT, .status = STATUS_HARNESS};
	ok = !data.len || !copy_out_raw(c, TOOL_DATA + sizeof *m, data.data, data.len);
	buf_clear(&data);
	launch_unref(c->sim, visit);
	c->sim->tool->clear(&t);
	free(out);
	free(err);
	return ok;
}

/* ---- the syscalls of an action ---- */

/* The functions below return true if they have chosen a syscall. Otherwise the action has ended with *result. */
static bool choose(struct mailbox *m, long nr, uint64_t a, uint64_t b, uint64_t c, uint64_t d)
{
	m->last = (struct tool_syscall){.nr = (uint64_t)nr, .arg = {a, b, c, d}};
	return true;
}

static bool exec_failed(struct mailbox *m, int64_t error, int64_t *result)
{
	*result = error;
	return m->in_child && choose(m, SYS_exit_group, STATUS_NOT_FOUND, 0, 0, 0);
}

static bool begin_exec(struct mailbox *m, int64_t *result)
{
	if (!m->path)
		return exec_failed(m, m->search_error, result);
	return choose(m, SYS_execve, m->path, m->argv, m->envp, 0);
}

/* Writes the step's output, then begins its action. */
static bool begin_action(struct mailbox *m, int64_t *result)
{
	if (m->err.len)
		return choose(m, SYS_write, STDERR_FILENO, m->err.at, m->err.len, 0);
	if (m->out.len)
		return choose(m, SYS_write, STDOUT_FILENO, m->out.at, m->out.len, 0);
	switch (m->state.done) {
	case TOOL_EXEC:
		if (m->root)
			return choose(m, SYS_chroot, m->root, 0, 0, 0);
		return m->cwd ? choose(m, SYS_chdir, m->cwd, 0, 0, 0) : begin_exec(m, result);
	case TOOL_FORK:
	case TOOL_RUN:
		return choose(m, ARCH_SYS_FORK, ARCH_FORK_ARGUMENT, 0, 0, 0);
	case TOOL_WORKLOAD:
		return true; /* tool_next_syscall() asks the workload */
	case TOOL_SLEEP:
		return choose(m, SYS_clock_nanosleep, CLOCK_MONOTONIC, 0, MAILBOX_AT(sleep), MAILBOX_AT(sleep));
	default:
		return choose(m, SYS_exit_group, m->status, 0, 0, 0);
	}
}

static bool after_write(struct mailbox *m, int64_t *result)
{
	struct text *text = m->last.arg[0] == STDOUT_FILENO ? &m->out : &m->err;
	const uint64_t n = m->last.result > 0 ? (uint64_t)m->last.result : text->len;

	if (m->last.result <= 0 && text == &m->out)
		return choose(m, SYS_exit_group, STATUS_HARNESS, 0, 0, 0);
	text->at += n;
	text->len -= n;
	return begin_action(m, result);
}

static bool continue_action(struct mailbox *m, int64_t *result)
{
	const int64_t rc = m->last.result;

	if (rc == -EINTR)
		return true; /* the same syscall again */
	switch (m->last.nr) {
	case SYS_write:
		return after_write(m, result);
	case SYS_chroot:
		return rc < 0 ? exec_failed(m, -rc, result) : choose(m, SYS_chdir, m->cwd, 0, 0, 0);
	case SYS_chdir:
		return rc < 0 ? exec_failed(m, -rc, result) : begin_exec(m, result);
	case SYS_execve:
		if (rc == -ENOEXEC && m->last.arg[0] != m->shell)
			return choose(m, SYS_execve, m->shell, m->shell_argv, m->envp, 0);
		return exec_failed(m, -rc, result);
	case ARCH_SYS_FORK:
		if (m->state.done == TOOL_FORK && rc <= 0) {
			*result = rc ? W_EXITCODE(STATUS_HARNESS, 0) : TOOL_IN_CHILD;
			return false;
		}
		m->in_child = rc == 0;
		if (m->in_child)
			return begin_exec(m, result);
		*result = 1;
		return rc > 0 && choose(m, SYS_wait4, (uint64_t)rc, MAILBOX_AT(wait_status), 0, 0);
	case SYS_wait4:
		if (m->state.done == TOOL_FORK)
			*result = rc < 0 ? W_EXITCODE(STATUS_HARNESS, 0) : m->wait_status;
		else
			*result = rc < 0 || m->wait_status;
		return false;
	default:
		return false;
	}
}

struct verdict tool_next_syscall(struct call *c)
{
	const struct launch *l = proc_host(c->proc)->launch;
	struct mailbox m;
	int64_t result = 0;
	bool chosen;

	if (!l || !l->argv[0] || !c->sim->tool->has_command(l->argv[1]))
		return FAIL(EINVAL);
	if (copy_in_raw(c, &m, TOOL_DATA, sizeof m))
		return FAIL(EFAULT);
	chosen = m.state.done == TOOL_WORKLOAD || continue_action(&m, &result);
	for (; !chosen; chosen = begin_action(&m, &result))
		if (!step(c, &m, result))
			return FAIL(EFAULT);
	if (m.state.done == TOOL_WORKLOAD)
		tool_workload_next(c, &m.last);
	return copy_out_raw(c, TOOL_DATA, &m, sizeof m) ? FAIL(EFAULT) : REPLY(0);
}
