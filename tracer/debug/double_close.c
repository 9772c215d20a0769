#include "tracer/debug/double_close.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/json_text.h"
#include "kernel/abi/syscalls.h"
#include "tracer/core/nodehost.h"
#include "tracer/core/sim.h"
#include "tracer/debug/thread_stack.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>

enum {
	/* A process saves this many stacks, and again after each error. Each costs as much as two syscalls. */
	STACKS_SAVED = 500,
	ERRORS_MAX = 32,  /* that are recorded for one process */
	RANGE_LENGTH = 4, /* a thread that closes so many consecutive numbers is closing a range */
};

/* The last successful close() of one descriptor. */
struct last_close {
	int thread;
	struct saved_stack *stack; /* NULL: it was not saved */
};

/* The consecutive numbers that a thread has closed most recently. */
struct series {
	int fd, step;
	unsigned length;
	json_t *errors[RANGE_LENGTH]; /* its entries of sim.double_closes, or NULL */
};

struct closed_fds {
	unsigned execs; /* hostproc.execs when it was created */
	unsigned stacks_left, errors;
	struct map by_fd;     /* struct last_close */
	struct map by_thread; /* struct series */
};

void closed_fds_free(struct closed_fds *closed)
{
	if (!closed)
		return;
	map_each(&closed->by_fd, i) {
		free(((struct last_close *)closed->by_fd.vals[i])->stack);
		free(closed->by_fd.vals[i]);
	}
	map_each(&closed->by_thread, i)
		free(closed->by_thread.vals[i]);
	map_clear(&closed->by_fd);
	map_clear(&closed->by_thread);
	free(closed);
}

/* Returns the record of the caller's process, or NULL if its program has not had threads or is not under test. */
static struct closed_fds *closed_fds_of(const struct call *c)
{
	struct hostproc *h = proc_host(c->proc);

	if (h->closed && h->closed->execs != h->execs) {
		closed_fds_free(h->closed);
		h->closed = NULL;
	}
	if (!h->closed && c->proc->nthreads > 1 && !node_is_dependency(c->proc->node)) {
		h->closed = xnew(struct closed_fds);
		*h->closed = (struct closed_fds){.execs = h->execs, .stacks_left = STACKS_SAVED};
	}
	return h->closed;
}

/* Returns the map's entry, and creates it with zeros if there is none. */
static void *entry_of(struct map *m, int key, size_t size)
{
	if (!map_get(m, (uint64_t)key))
		map_put(m, (uint64_t)key, xcalloc(1, size));
	return map_get(m, (uint64_t)key);
}

/* Adds a close() to the thread's series. If that turns out to be a range, its earlier errors are withdrawn. */
static struct series *extend_series(struct closed_fds *closed, int thread, int fd)
{
	struct series *series = entry_of(&closed->by_thread, thread, sizeof *series);
	const int step = fd - series->fd;

	if (abs(step) != 1 || (series->length > 1 && step != series->step))
		*series = (struct series){0};
	series->fd = fd;
	series->step = step;
	if (++series->length == RANGE_LENGTH)
		for (size_t i = 0; i < RANGE_LENGTH; i++)
			json_object_clear(series->errors[i]);
	return series;
}

/* Returns the JSON of one syscall, and clears the stack. */
static json_t *call_json(int thread, struct stack *stack)
{
	json_t *j = json_pack("{s:i,s:o}", "thread", thread, "stack", stack_to_json(stack));

	stack_clear(stack);
	return j;
}

/* Appends an entry to sim.double_closes for a syscall that has found its descriptor closed, and returns the entry. */
static json_t *record_error(struct call *c, struct closed_fds *closed, const struct last_close *first)
{
	struct sim *s = c->sim;
	const char *node = sim_node_of(s, c->proc)->name;
	struct stack before = {0}, now = {0};
	json_t *j;

	if (first->stack)
		saved_stack_frames(s, c->task, first->stack, &before);
	thread_stack_for_report(s, c->task, &now);
	j = json_pack("{s:o,s:I,s:i,s:s,s:i,s:o,s:o}", "node", json_bytes(node, strlen(node)), "time_ns",
		      (json_int_t)sim_elapsed_ns(s), "descriptor", (int)c->arg[0], "syscall", c->row->name, "count", 1,
		      "first", call_json(first->thread, &before), "second", call_json(c->thread->tid, &now));
	if (!s->double_closes)
		s->double_closes = json_array();
	json_array_append_new(s->double_closes, j);
	closed->errors++;
	s->double_closes_cut |= closed->errors == ERRORS_MAX;
	closed->stacks_left = STACKS_SAVED;
	return j;
}

static void note_close(struct call *c, struct closed_fds *closed, int fd)
{
	struct last_close *last = entry_of(&closed->by_fd, fd, sizeof *last);

	free(last->stack);
	*last = (struct last_close){.thread = c->thread->tid};
	if (closed->stacks_left && closed->errors < ERRORS_MAX) {
		closed->stacks_left--;
		last->stack = saved_stack_take(c->sim, c->task);
	}
}

/* Returns whether the syscall transfers data through the descriptor in its first argument. */
static bool transfers_data(long nr)
{
	return nr == SYS_read || nr == SYS_write || nr == SYS_readv || nr == SYS_writev || nr == SYS_pread64 ||
	       nr == SYS_pwrite64 || nr == SYS_recvfrom || nr == SYS_sendto || nr == SYS_recvmsg || nr == SYS_sendmsg;
}

void double_close_after_call(struct call *c, int64_t result)
{
	const int fd = (int)c->arg[0];
	const struct last_close *first;
	struct closed_fds *closed;
	struct series *series;

	if (c->nr != SYS_close && (result != -EBADF || !transfers_data(c->nr)))
		return;
	if (fd < 0 || c->aio || c->proc->doomed || c->thread->state != THREAD_RUNNING || !(closed = closed_fds_of(c)))
		return;
	first = result == -EBADF && closed->errors < ERRORS_MAX ? map_get(&closed->by_fd, (uint64_t)fd) : NULL;

	/* A harmful second close succeeds. It shows when the thread that has lost the descriptor uses it. */
	if (c->nr != SYS_close) {
		if (first && first->thread != c->thread->tid && !call_file(c, c->arg[0]))
			record_error(c, closed, first);
		return;
	}
	series = extend_series(closed, c->thread->tid, fd);
	if (result == 0)
		note_close(c, closed, fd);
	else if (first && series->length < RANGE_LENGTH)
		series->errors[series->length] = record_error(c, closed, first);
}

/* Appends the callers in one of the two stacks of an entry. */
static void add_callers(const json_t *error, const char *which, struct buf *out)
{
	struct stack stack = {0};

	stack_from_json(&stack, json_object_get(json_object_get(error, which), "stack"));
	stack_callers(&stack, out);
	stack_clear(&stack);
}

/* Returns the last entry for each pair of stacks, with the number of such entries. Its key is the warning's text. */
static json_t *group_errors(const json_t *errors)
{
	json_t *groups = json_object();

	for (size_t i = 0; i < json_array_size(errors); i++) {
		json_t *error = json_array_get(errors, i);
		struct buf text = {0};

		if (!json_object_size(error))
			continue;
		buf_addf(&text, "%s closed a descriptor twice, which can close another thread's file: first in ",
			 json_text_at(error, "node"));
		add_callers(error, "first", &text);
		buf_adds(&text, "; then in ");
		add_callers(error, "second", &text);
		json_object_set_new(error, "count",
				    json_integer(json_number_at(json_object_get(groups, text.data), "count") + 1));
		json_object_set_nocheck(groups, text.data, error);
		buf_clear(&text);
	}
	return groups;
}

/* Returns whether the entry is about a second close(), and not about a read or a write. */
static bool is_close(const json_t *error)
{
	return !strcmp(json_text_at(error, "syscall"), "close");
}

/*
 * Returns whether the entry gets a warning. A read or a write gets none, because correct programs close a socket to
 * stop the thread that reads it. Neither does a single close() in a node that has a repeated one: the repeated one has
 * usually taken that thread's descriptor away, and such victims have other stacks in every run.
 */
static bool deserves_warning(json_t *groups, const json_t *error)
{
	const json_t *other;
	const char *text;

	json_object_foreach(groups, text, other)
	{
		if (json_number_at(error, "count") == 1 && json_number_at(other, "count") > 1 && is_close(other) &&
		    !strcmp(json_text_at(other, "node"), json_text_at(error, "node")))
			return false;
	}
	return is_close(error);
}

void double_close_result(struct sim *s)
{
	json_t *groups = group_errors(s->double_closes), *error;
	const char *text;

	json_object_foreach(groups, text, error)
	{
		const int64_t count = json_number_at(error, "count");
		char *line = json_dumps(error, JSON_COMPACT);

		if (deserves_warning(groups, error))
			buf_addf(&s->res->warnings, "%s (%s%" PRId64 " time%s)\n", text,
				 s->double_closes_cut ? "at least " : "", count, count == 1 ? "" : "s");
		buf_addf(&s->res->double_closes, "%s\n", line);
		free(line);
	}
	json_decref(groups);
}
