/*
 * The probes with which shrinking bisects a schedule (search/explain/causes/decision_cause.c). A decision is a step of
 * the scheduler at which several threads can run, or a switch holds one. They are counted from the profile's "from_ns"
 * on. From the decision "calm" on, no switch holds a thread, and the thread that has waited longest runs until it
 * blocks. From the decision "show" on, the result lists where threads and goroutines are as they begin and end time
 * slices.
 */
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/json_text.h"
#include "kernel/abi/syscalls.h"
#include "tracer/core/nodehost.h"
#include "tracer/debug/goroutines.h"
#include "tracer/switches/explain.h"
#include "tracer/vfs/vfs.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

enum { STEPS_MAX = 16, SLICES_MAX = 200, GOROUTINES_MAX = 64, FRAMES_SHOWN = 2 };

struct calm {
	int64_t from_ns, calm_at, show_at, decisions;
	bool has_begun;
	int thread;         /* of the last time slice */
	unsigned slices;    /* since show_at */
	json_t *steps;      /* engine/threads/result.h */
	json_t *last;       /* the last step of each actor */
	json_t *files;      /* by thread: the file of its last syscall */
	json_t *goroutines; /* that are on no thread, by their number and position: their digests and steps */
	int process;        /* the Go program that is followed, */
	uint64_t list_at;   /* and its list of them */
};

struct calm *calm_new(const json_t *options)
{
	const struct calm c = {.from_ns = json_number_at(options, "from_ns"),
			       .calm_at = json_number_at(options, "calm") ?: INT64_MAX,
			       .show_at = json_number_at(options, "show") ?: INT64_MAX,
			       .steps = json_array(),
			       .last = json_object(),
			       .files = json_object()};

	return xmemdup(&c, sizeof c);
}

/* ---- what runs next ---- */

/* NULL if it names no function of the program. Clears the stack. */
static json_t *step_at(struct stack *stack, int thread)
{
	struct buf place = {0};
	json_t *step = NULL;

	stack_leave_out_node(stack);
	if (stack->n && stack->v->function && strstr(stack->v->function, ".gowrap"))
		stack->v->own = true; /* it has not started, and this is the line of its go statement */
	if (stack_first_own(stack) && stack_first_own(stack)->function) {
		stack_short(stack, FRAMES_SHOWN, &place);
		step = json_pack("{s:o,s:s}", "actor",
				 stack->goroutine ? json_sprintf("goroutine %llu", (unsigned long long)stack->goroutine)
						  : json_sprintf("thread %d", thread),
				 "place", place.data);
	}
	buf_clear(&place);
	stack_clear(stack);
	return step;
}

/* `step` may be NULL. */
static void add_step(struct calm *c, json_t *step)
{
	if (!step || json_equal(step, json_object_get(c->last, json_text_at(step, "actor"))))
		return;
	json_object_set(c->last, json_text_at(step, "actor"), step);
	json_array_append(c->steps, step);
}

/* It must be looked up before the syscall, which may close the descriptor. */
void calm_call(struct calm *c, struct task *t)
{
	const char *args = t->call.row ? t->call.row->args : "";
	const struct file *f = sysarg_next(&args) == ARG_FD ? call_file(&t->call, t->call.arg[0]) : NULL;
	char path[PATH_MAX], thread[16];

	snprintf(thread, sizeof thread, "%d", t->thread->tid);
	if (f && vfs_host_fd(f) >= 0 && vfs_fd_path(t->sim, vfs_host_fd(f), path) > 0)
		json_object_set_new(c->files, thread, json_bytes(path, strlen(path)));
	else
		json_object_del(c->files, thread);
}

/* A thread of a pool, such as Node's, lacks the program's frames, so its request stands for it. May be NULL. */
static json_t *request_of(const struct calm *c, const struct task *t)
{
	const char *args = t->call.row ? t->call.row->args : "";
	const enum sysarg_kind first = sysarg_next(&args);
	char thread[16], *name;
	json_t *step;

	snprintf(thread, sizeof thread, "%d", t->thread->tid);
	name = stack_printable(
		basename(first == ARG_PATH || first == ARG_DIRFD ? t->call.note : json_text_at(c->files, thread)));
	step = name && t->call.row && t->thread->tid != t->thread->proc->pid
		       ? json_pack("{s:o}", "actor", json_sprintf("the %s of %s", t->call.row->name, name))
		       : NULL;
	free(name);
	return step;
}

static void see_thread(struct sim *s, struct calm *c, struct task *t)
{
	struct stack stack = {0};
	struct goroutine caller;
	struct raw_stack raw = {0};
	json_t *step;

	if (!thread_javascript_stack(s, t, &stack)) {
		raw_stack_take(s, t, &raw);
		raw_stack_leave_vdso(s, t, &raw);
	}
	if (raw.goroutine && !raw.goroutine_id && goroutine_of_system_stack(t, raw.goroutine, &caller))
		goroutine_stack(s, t, &caller, &stack);
	else
		raw_stack_symbolise(&raw, &stack);
	step = step_at(&stack, t->thread->tid) ?: request_of(c, t);
	add_step(c, step);
	json_decref(step);
	raw_stack_clear(&raw);
}

/*
 * Goroutines change within a time slice. One has run if it has left its position, or waits with a changed record.
 * One that was only woken is runnable at the same position.
 */
static void see_goroutines(struct sim *s, struct calm *c, const struct task *t)
{
	struct goroutine *all = NULL;
	const bool is_followed = !c->list_at || c->process == t->thread->proc->pid;
	const size_t n = is_followed ? goroutines_off_threads(s, t, &c->list_at, &all) : 0;
	json_t *now, *arrivals, *known;
	const char *position;
	size_t i;

	if (!n)
		return;
	c->process = t->thread->proc->pid;
	now = json_object();
	arrivals = json_array();
	for (const struct goroutine *g = all + n - MIN(n, (size_t)GOROUTINES_MAX); g < all + n; g++) {
		char *key = xasprintf("%llu %llx", (unsigned long long)g->id, (unsigned long long)g->pc);
		struct stack stack = {0};
		json_t *step;

		known = json_object_get(c->goroutines, key);
		if (!known)
			goroutine_stack(s, t, g, &stack);
		step = known ? json_incref(json_object_get(known, "step")) : step_at(&stack, 0);
		if (step && !g->is_runnable && json_number_at(known, "digest") != (int64_t)g->digest)
			json_array_append(arrivals, step);
		json_object_set_new(now, key, json_pack("{s:I,s:o*}", "digest", (json_int_t)g->digest, "step", step));
		free(key);
	}
	json_object_foreach(c->goroutines, position, known) if (!json_object_get(now, position))
		add_step(c, json_object_get(known, "step"));
	for (i = 0; c->goroutines && i < json_array_size(arrivals); i++)
		add_step(c, json_array_get(arrivals, i));
	json_decref(c->goroutines);
	c->goroutines = now;
	json_decref(arrivals);
	free(all);
}

static void see(struct sim *s, struct calm *c, int tid)
{
	struct thread *th = thread_find(&s->kern, tid);

	if (!th || thread_task(th)->exited || node_is_dependency(th->proc->node) || c->slices > SLICES_MAX ||
	    json_array_size(c->steps) >= STEPS_MAX)
		return;
	see_goroutines(s, c, thread_task(th));
	see_thread(s, c, thread_task(th));
}

/* ---- the schedule ---- */

/* Returns whether a switch holds a thread. With `ends`, the last of them runs next. */
static bool find_holds(struct sim *s, struct calm *c, bool ends)
{
	bool found = false;

	list_each(p, &s->kern.proc_list, struct proc, in_kern)
		list_each(th, &p->threads, struct thread, in_proc) {
			struct task *t = thread_task(th);

			if (ends && proc_host(p))
				t->preempt->sync.stall_end_ns = sync_proc_of(t)->stall_end_ns = 0;
			if (!timer_armed(&t->preempt->sync.late) &&
			    (!t->preempt->sync.is_held || th->state != THREAD_BLOCKED))
				continue;
			found = true;
			if (ends && !wake_end_wait(t))
				thread_wake(&s->kern, th);
			if (ends)
				c->thread = th->tid;
		}
	return found;
}

struct sched_node *calm_pick(struct sim *s, struct calm *c)
{
	const struct sync_state *y = s->preempt->sync;
	struct sched *q = &s->kern.sched;
	struct sched_node *n;
	struct thread *last;

	if (c->slices)
		see(s, c, c->thread);
	c->decisions += sim_elapsed_ns(s) >= c->from_ns && (q->len > 1 || find_holds(s, c, false));
	if (c->decisions >= c->calm_at && !c->has_begun) {
		c->has_begun = true;
		for (size_t i = 0; i < y->nswitches; i++)
			y->switches[i].spec.last_pass = 0;
		find_holds(s, c, true);
		sched_change(q, SCHED_POLICY_FIFO, 0);
	}
	last = c->has_begun ? thread_find(&s->kern, c->thread) : NULL;
	if (last)
		sched_stay(q, &last->run);
	n = sched_pick(q);
	c->thread = n ? container_of(n, struct thread, run)->tid : 0;
	if (c->decisions >= c->show_at && ++c->slices)
		see(s, c, c->thread);
	return n;
}

void calm_end(struct calm *c, json_t *result)
{
	json_object_set_new(result, "decisions", json_integer(c->decisions));
	json_object_set_new(result, "steps", c->steps);
	json_decref(c->last);
	json_decref(c->files);
	json_decref(c->goroutines);
	free(c);
}
