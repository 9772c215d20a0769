#include "workload/children.h"

#include "arch/syscall.h"
#include "base/err.h"
#include "base/mem.h"
#include "vclock/clock.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { READ_SIZE = 64 << 10, OUTPUT_MAX = 512 << 10, STATUS_CANNOT_EXECUTE = 127 };

static const struct child empty = {.pidfd = -1, .in = {-1, -1}, .out = {-1, -1}};

void children_init(struct children *all, struct workload_host *host, size_t n)
{
	*all = (struct children){.host = host, .v = xnewn(struct child, n), .n = n, .output_max = OUTPUT_MAX};
	for (size_t i = 0; i < n; i++)
		all->v[i] = empty;
}

static void forget(struct child *child)
{
	buf_clear(&child->input);
	buf_clear(&child->output);
	free(child->path);
	strvec_clear(&child->argv);
	strvec_clear(&child->env);
	*child = empty;
}

void children_clear(struct children *all)
{
	for (size_t i = 0; i < all->n; i++)
		forget(&all->v[i]);
	free(all->v);
	buf_clear(&all->chores);
	buf_clear(&all->report);
}

bool child_exists(const struct child *child)
{
	return child->step != CHILD_NONE || child->ended;
}

void child_start(struct child *child, const char *path, struct strvec argv, struct strvec env, bool takes_input)
{
	ENSURE(!child_exists(child));
	child->path = xstrdup(path);
	child->argv = argv;
	child->env = env;
	child->takes_input = takes_input;
	child->step = CHILD_INPUT_PIPE;
}

/* ---- ending ---- */

static void add_chore(struct children *all, long nr, int64_t a, int64_t b, int64_t c)
{
	const struct workload_syscall chore = {(uint64_t)nr, {(uint64_t)a, (uint64_t)b, (uint64_t)c}};

	buf_add(&all->chores, &chore, sizeof chore);
}

static void close_later(struct children *all, int *fd)
{
	if (*fd >= 0)
		add_chore(all, SYS_close, *fd, 0, 0);
	*fd = -1;
}

/* The process comes first: once it is dead it starts no other, and its group exists if it has started one. */
static void kill_later(struct children *all, const struct child *child)
{
	add_chore(all, SYS_kill, child->pid, SIGKILL, 0);
	add_chore(all, SYS_kill, -child->pid, SIGKILL, 0);
}

static void release(struct children *all, struct child *child)
{
	if (child->pid) {
		kill_later(all, child);
		add_chore(all, SYS_wait4, child->pid, 0, 0);
	}
	close_later(all, &child->pidfd);
	for (int end = 0; end < 2; end++) {
		close_later(all, &child->in[end]);
		close_later(all, &child->out[end]);
	}
	child->pid = 0;
	child->step = CHILD_NONE;
}

void child_stop(struct children *all, struct child *child)
{
	release(all, child);
	forget(child);
}

static void end_child(struct children *all, struct child *child, int error)
{
	release(all, child);
	child->ended = true;
	child->error = error;
}

/* ---- choosing syscalls ---- */

static bool choose(struct children *all, struct child *child, struct workload_syscall call,
		   struct workload_syscall *next)
{
	all->last_for = child;
	*next = all->last = call;
	return true;
}

/* Appends the strings and then a vector of their addresses. Returns the address of the vector. */
static uint64_t add_vector(struct buf *memory, uint64_t base, const struct strvec *strings)
{
	uint64_t *vector = xnewn(uint64_t, strings->n + 1), at;

	for (size_t i = 0; i < strings->n; i++) {
		vector[i] = base + memory->len;
		buf_add(memory, strings->v[i], strlen(strings->v[i]) + 1);
	}
	at = base + memory->len;
	buf_add(memory, vector, (strings->n + 1) * sizeof *vector);
	free(vector);
	return at;
}

static void put_child_script(struct workload_host *host, const struct child *child)
{
	struct child_script script = {{
		{SYS_setpgid, {0, 0}},
		{ARCH_SYS_DUP2, {(uint64_t)child->in[0], STDIN_FILENO}},
		{ARCH_SYS_DUP2, {(uint64_t)child->out[1], STDOUT_FILENO}},
		{SYS_execve, {host->memory + sizeof script}},
		{SYS_exit_group, {STATUS_CANNOT_EXECUTE}},
	}};
	struct workload_syscall *exec = &script.call[3];
	struct buf memory = {0};

	buf_add(&memory, &script, sizeof script);
	buf_add(&memory, child->path, strlen(child->path) + 1);
	exec->arg[1] = add_vector(&memory, host->memory, &child->argv);
	exec->arg[2] = add_vector(&memory, host->memory, &child->env);
	memcpy(memory.data, &script, sizeof script);
	ENSURE(memory.len <= WORKLOAD_MEMORY);
	host->put(host, memory.data, memory.len);
	buf_clear(&memory);
}

static struct workload_syscall write_of(struct workload_host *host, int fd, const struct buf *text)
{
	const size_t n = MIN(text->len, (size_t)READ_SIZE);

	host->put(host, text->data, n);
	return (struct workload_syscall){SYS_write, {(uint64_t)fd, host->memory, n}};
}

static bool has_writable_input(const struct child *child)
{
	return child->input.len && !child->is_input_full;
}

/* Returns false if the child needs no syscall now. */
static bool work_for(struct children *all, struct child *child, struct workload_syscall *call)
{
	const uint64_t memory = all->host->memory;

	switch (child->step) {
	case CHILD_INPUT_PIPE:
	case CHILD_OUTPUT_PIPE:
		*call = (struct workload_syscall){SYS_pipe2, {memory, O_CLOEXEC}};
		return true;
	case CHILD_FORK:
		*call = (struct workload_syscall){ARCH_SYS_FORK, {ARCH_FORK_ARGUMENT}};
		put_child_script(all->host, child);
		return true;
	case CHILD_PIDFD:
		*call = (struct workload_syscall){SYS_pidfd_open, {(uint64_t)child->pid}};
		return true;
	case CHILD_REAP:
		*call = (struct workload_syscall){SYS_wait4, {(uint64_t)child->pid, memory}};
		return true;
	case CHILD_RUNS:
		if (has_writable_input(child))
			*call = write_of(all->host, child->in[1], &child->input);
		else
			*call = (struct workload_syscall){SYS_read, {(uint64_t)child->out[0], memory, READ_SIZE}};
		return has_writable_input(child) || child->readable;
	default:
		return false;
	}
}

bool children_work(struct children *all, struct workload_syscall *next)
{
	struct workload_syscall call;

	if (all->chores.len) {
		memcpy(&call, all->chores.data, sizeof call);
		return choose(all, NULL, call, next);
	}
	for (size_t i = 0; i < all->n; i++)
		if (work_for(all, &all->v[i], &call))
			return choose(all, &all->v[i], call, next);
	return all->report.len && choose(all, NULL, write_of(all->host, STDOUT_FILENO, &all->report), next);
}

/*
 * Each child has two entries: the descriptor that becomes readable when it ends, and its output. The kernel polls them
 * in this order, so it cannot report the end without the last output. The full input pipes follow.
 */
void children_wait(struct children *all, int64_t ns, struct workload_syscall *next)
{
	const struct timespec timeout = {ns / NS_PER_S, ns % NS_PER_S};
	const uint64_t memory = all->host->memory;
	uint64_t entries;
	struct buf block = {0};

	for (size_t i = 0; i < all->n; i++) {
		const struct pollfd pair[] = {{all->v[i].pidfd, POLLIN, 0}, {all->v[i].out[0], POLLIN, 0}};

		buf_add(&block, pair, sizeof pair);
	}
	for (size_t i = 0; i < all->n; i++)
		if (all->v[i].is_input_full)
			buf_add(&block, &(struct pollfd){all->v[i].in[1], POLLOUT, 0}, sizeof(struct pollfd));
	entries = block.len / sizeof(struct pollfd);
	buf_add(&block, &timeout, sizeof timeout);
	all->host->put(all->host, block.data, block.len);
	buf_clear(&block);
	choose(all, NULL,
	       (struct workload_syscall){SYS_ppoll, {memory, entries, memory + entries * sizeof(struct pollfd)}}, next);
}

/* ---- results ---- */

/* A child's end counts only when all its output has been read. */
static void after_wait(struct children *all)
{
	struct pollfd *entry = xnewn(struct pollfd, 2 * all->n);

	all->host->get(all->host, entry, 2 * all->n * sizeof *entry);
	for (size_t i = 0; i < all->n; i++) {
		struct child *child = &all->v[i];

		child->is_input_full = false; /* the next write finds out */
		child->readable = entry[2 * i + 1].revents != 0;
		if (entry[2 * i].revents && !child->readable) {
			/* It may have left processes behind, and its id is safe to use only until it is reaped. */
			add_chore(all, SYS_kill, -child->pid, SIGKILL, 0);
			child->step = CHILD_REAP;
		}
	}
	free(entry);
}

static void after_read(struct children *all, struct child *child, size_t n)
{
	child->readable = false;
	if (!n) {
		close_later(all, &child->out[0]);
		return;
	}
	all->host->get(all->host, buf_reserve(&child->output, n), n);
	child->output.len += n;
	if (child->output.len > all->output_max)
		end_child(all, child, EMSGSIZE);
}

/* The parent keeps both ends of a client's input, so that a write to a dead client raises no SIGPIPE. */
static void after_fork(struct children *all, struct child *child, int pid)
{
	child->pid = pid;
	child->step = CHILD_PIDFD;
	close_later(all, &child->out[1]);
	if (child->takes_input)
		add_chore(all, SYS_fcntl, child->in[1], F_SETFL, O_NONBLOCK);
	else
		close_later(all, &child->in[1]);
}

static void after_success(struct children *all, struct child *child, int64_t result)
{
	switch (all->last.nr) {
	case SYS_pipe2:
		all->host->get(all->host, child->step == CHILD_INPUT_PIPE ? child->in : child->out, sizeof child->in);
		child->step = child->step == CHILD_INPUT_PIPE ? CHILD_OUTPUT_PIPE : CHILD_FORK;
		break;
	case ARCH_SYS_FORK:
		after_fork(all, child, (int)result);
		break;
	case SYS_pidfd_open:
		child->pidfd = (int)result;
		child->step = CHILD_RUNS;
		break;
	case SYS_write:
		buf_drop(&child->input, (size_t)result);
		break;
	case SYS_read:
		after_read(all, child, (size_t)result);
		break;
	default:
		ENSURE(all->last.nr == SYS_wait4);
		all->host->get(all->host, &child->status, sizeof child->status);
		child->pid = 0;
		end_child(all, child, 0);
	}
}

void children_result(struct children *all, int64_t result)
{
	if (result == -EINTR && all->last.nr != SYS_close)
		return; /* nothing has changed, so the same syscall is due again */
	if (all->last_for && result == -EAGAIN && all->last.nr == SYS_write && all->host->waits_for_pipe)
		all->last_for->is_input_full = true;
	else if (all->last_for && result < 0)
		end_child(all, all->last_for, (int)-result);
	else if (all->last_for)
		after_success(all, all->last_for, result);
	else if (all->last.nr == SYS_ppoll && result > 0)
		after_wait(all);
	else if (all->last.nr == SYS_write)
		buf_drop(&all->report, result > 0 ? (size_t)result : all->report.len);
	else if (all->last.nr != SYS_ppoll && all->chores.len)
		buf_drop(&all->chores, sizeof all->last);
}
