#include "tracer/debug/postmortem.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/json_text.h"
#include "binary/code/debug_frames.h"
#include "kernel/abi/syscalls.h"
#include "run/result.h"
#include "tracer/core/nodehost.h"
#include "tracer/core/sim.h"
#include "tracer/debug/hang.h"
#include "tracer/debug/report.h"
#include "tracer/debug/thread_stack.h"
#include "tracer/debug/v8/heap.h"
#include "tracer/debug/wait_graph.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>

enum { SIGNALS_KEPT = 4, WAITERS_KEPT = 256, WAITERS_LISTED = 8 };
enum { POLLING_TIMEOUTS = 3 }; /* a thread polls if so many of its waits in a row have timed out */

static const int64_t long_wait_ns = NS_PER_S;
/* A process that ended longer than this before the failure is not taken for the victim of a watchdog. */
static const int64_t recent_ns = 10 * NS_PER_S;

/* A thread that had been blocked for long when its process or the run ended. */
struct long_wait {
	json_t *entry; /* of "blocked", without the stack */
	struct raw_stack stack;
	bool has_siblings, is_at_futex, is_main, polls;
};

/* A thread's latest waits, all of which have timed out. */
struct timeouts {
	int64_t since_ns;
	unsigned count;
};

struct postmortem {
	json_t *signals;
	json_t *leftover;    /* may be NULL */
	struct long_wait *v; /* the oldest first */
	size_t n;
	struct map timeouts; /* by thread id */
};

static struct postmortem *postmortem_of(struct sim *s)
{
	if (!s->postmortem) {
		s->postmortem = xnew(struct postmortem);
		s->postmortem->signals = json_array();
	}
	return s->postmortem;
}

/* Returns a new entry for the thread, with the members that "blocked" and "fatal_signals" share. */
static json_t *entry_for(struct sim *s, const struct thread *th)
{
	const char *node = sim_node_of(s, th->proc)->name;

	return json_pack("{s:o,s:i,s:i,s:o,s:I}", "node", json_bytes(node, strlen(node)), "process", th->proc->pid,
			 "thread", th->tid, "name", json_bytes(th->comm, strlen(th->comm)), "time_ns",
			 (json_int_t)sim_elapsed_ns(s));
}

/* Adds the address whose access has caused the signal, if the processor has reported one. */
static void add_fault_address(const struct task *t, int sig, json_t *entry)
{
	siginfo_t si;

	if ((sig == SIGSEGV || sig == SIGBUS) && !ptrace(PTRACE_GETSIGINFO, t->tid, 0, &si) && si.si_signo == sig &&
	    si.si_code > 0 && si.si_code != SI_KERNEL)
		json_object_set_new(entry, "address", json_sprintf("0x%lx", (unsigned long)si.si_addr));
}

void postmortem_fatal_signal(struct sim *s, struct task *t, int sig)
{
	struct stack stack = {0};
	json_t *signals, *entry;

	if (s->cfg->omits_waits || s->finished)
		return;
	signals = postmortem_of(s)->signals;
	entry = entry_for(s, t->thread);
	add_fault_address(t, sig, entry);
	thread_stack(s, t, &stack);
	if (!s->cfg->brief_stacks)
		stack_use_all_debug_files(&stack);
	json_object_set_new(entry, "signal", json_sprintf("SIG%s", sigabbrev_np(sig) ?: "?"));
	json_object_set_new(entry, "stack", stack_to_json(&stack));
	json_array_append_new(signals, entry);
	if (json_array_size(signals) > SIGNALS_KEPT)
		json_array_remove(signals, 0);
	stack_clear(&stack);
}

/* Returns whether a syscall that did not time out has achieved nothing, like a FUTEX_WAKE that wakes no thread. */
static bool is_fruitless(const struct call *c, int64_t result)
{
	return result == -EAGAIN || (c->row && (c->row->flags & SYSF_CLOCK)) || c->nr == SYS_sched_yield ||
	       (c->nr == SYS_futex && result == 0 && c->tries == 1);
}

void postmortem_call_done(struct sim *s, const struct task *t, int64_t result)
{
	const uint64_t id = (uint64_t)t->thread->tid;
	struct timeouts *series = s->postmortem ? map_get(&s->postmortem->timeouts, id) : NULL;

	if (t->thread->timed_out && t->call.tries > 1 && result <= 0) {
		if (!series)
			map_put(&postmortem_of(s)->timeouts, id, series = xnew(struct timeouts));
		if (!series->count++)
			series->since_ns = t->waits_since_ns;
	} else if (series && !is_fruitless(&t->call, result)) {
		free(map_del(&s->postmortem->timeouts, id));
	}
}

/* Returns for how long the thread has done nothing but waits that time out, or 0 if it does not poll. */
static int64_t polled_ns(struct sim *s, const struct thread *th)
{
	const struct timeouts *series = map_get(&postmortem_of(s)->timeouts, (uint64_t)th->tid);

	return series && series->count >= POLLING_TIMEOUTS ? s->kern.clock.now_ns - series->since_ns : 0;
}

/*
 * Returns whether the thread's current syscall has been blocked for long, and is not a sleep. After a deadlock or a
 * hang, a wait without a timeout counts however short it has been.
 */
static bool waits_long(const struct sim *s, const struct task *t)
{
	const bool is_endless = verdict_is_blocked(s->res->cls) && !timer_armed(&t->thread->deadline);

	return (is_endless || s->kern.clock.now_ns - t->waits_since_ns >= long_wait_ns) &&
	       t->call.nr != SYS_nanosleep && t->call.nr != SYS_clock_nanosleep;
}

/* Returns whether the thread has been blocked or has polled for long, other than in a wait for work. */
static bool may_be_stuck(struct sim *s, const struct thread *th)
{
	struct task *t = thread_task(th);

	if (!t || t->exited || !t->in_call || !th->wait_what || (!waits_long(s, t) && polled_ns(s, th) < long_wait_ns))
		return false;
	return t->call.nr != SYS_accept && t->call.nr != SYS_accept4 && !(waits_long(s, t) && thread_rests(th)) &&
	       !hang_is_service_thread(s, th) && !v8_is_node(s, t);
}

static void add_waiter(struct sim *s, struct thread *th)
{
	struct postmortem *all = postmortem_of(s);
	struct task *t = thread_task(th);
	struct long_wait w = {entry_for(s, th), .has_siblings = th->proc->nthreads > 1,
			      .is_at_futex = t->call.nr == SYS_futex, .is_main = th->tid == th->proc->pid,
			      .polls = !waits_long(s, t)};
	char *what = *t->call.note ? xasprintf("%s (%s)", th->wait_what, t->call.note) : xstrdup(th->wait_what);

	json_object_set_new(w.entry, "waits_for", json_bytes(what, strlen(what)));
	json_object_set_new(w.entry, "waited_ns",
			    json_integer(w.polls ? polled_ns(s, th) : s->kern.clock.now_ns - t->waits_since_ns));
	if (w.polls)
		json_object_set_new(w.entry, "polls", json_true());
	if (th->proc->doomed)
		json_object_set_new(w.entry, "ended", json_true());
	else
		json_object_set_new(w.entry, "has_timeout", json_boolean(timer_armed(&th->deadline)));
	if (report_stop_thread(s, t))
		raw_stack_take(s, t, &w.stack);
	if (all->n == WAITERS_KEPT) {
		json_decref(all->v->entry);
		raw_stack_clear(&all->v->stack);
		memmove(all->v, all->v + 1, --all->n * sizeof *all->v);
	}
	ARRAY_APPEND(all->v, all->n, w);
	free(what);
}

static void add_waiters(struct sim *s, const struct proc *p)
{
	list_each(th, &p->threads, struct thread, in_proc)
		if (!node_is_dependency(p->node) && may_be_stuck(s, th))
			add_waiter(s, th);
}

void postmortem_process_ends(struct sim *s, const struct proc *p)
{
	/* Runs that pass kill processes too, so only those whose stacks may be read pay for this. */
	const bool is_wanted = !s->cfg->omits_waits && !s->cfg->brief_stacks;

	if ((p->exit_status || s->decided) && is_wanted && !s->gdb && !node_host(sim_node_of(s, p))->crashing &&
	    (!s->finished || s->res->cls == CLASS_CRASH))
		add_waiters(s, p);
}

/*
 * Returns whether the thread's stack may explain the failure. Shells, the threads of runtimes and the idle servers of
 * other nodes wait for long in every run, and the background threads of libraries poll in every run.
 */
static bool is_telling(const struct sim *s, const struct long_wait *w, const struct stack *stack)
{
	const struct stack_frame *own = stack_first_own(stack);
	const bool has_own_line = own && own->source, has_ended = json_flag_at(w->entry, "ended");
	bool has_any_own_line = false;

	for (size_t i = 0; i < stack->n; i++)
		has_any_own_line |= stack->v[i].own && stack->v[i].source;
	if (w->polls && !has_any_own_line && !(w->is_main && has_ended))
		return false;
	if (strcmp(json_text_at(w->entry, "node"), s->res->node) != 0 &&
	    (*s->res->node || !verdict_is_blocked(s->res->cls)))
		return has_own_line && ((w->is_at_futex && !w->polls) || has_ended);
	for (size_t i = 0; !own && i < stack->n; i++)
		if (stack->v[i].managed || stack->v[i].is_go)
			return false;
	return stack->n && (has_own_line || w->has_siblings);
}

/*
 * Returns the thread's group in the list, from 0. Threads that poll are often idle, so they follow the blocked ones.
 * But the main thread of a killed process comes first, because its stack shows what the watchdog was waiting for.
 */
static int group_of(const struct long_wait *w)
{
	return !w->polls ? 1 : w->is_main && json_flag_at(w->entry, "ended") ? 0 : 2;
}

static int by_longest_wait(const void *a, const void *b)
{
	const json_t *x = ((const struct long_wait *)a)->entry, *y = ((const struct long_wait *)b)->entry;
	const int64_t longer = json_number_at(y, "waited_ns") - json_number_at(x, "waited_ns");

	if (group_of(a) != group_of(b))
		return group_of(a) - group_of(b);
	return longer ? (longer > 0) - (longer < 0) : (int)(json_number_at(x, "thread") - json_number_at(y, "thread"));
}

/* Appends the thread to the list, or counts it in the entry of its node that has the same stack. */
static void list_waiter(json_t *list, json_t *entry, const struct stack *stack)
{
	json_object_set_new(entry, "stack", stack_to_json(stack));
	json_object_set_new(entry, "threads", json_integer(1));
	for (size_t i = 0; i < json_array_size(list); i++) {
		json_t *other = json_array_get(list, i);

		if (json_equal(json_object_get(other, "stack"), json_object_get(entry, "stack")) &&
		    json_equal(json_object_get(other, "node"), json_object_get(entry, "node"))) {
			json_object_set_new(other, "threads", json_integer(json_number_at(other, "threads") + 1));
			return;
		}
	}
	json_array_append(list, entry);
}

static json_t *longest_waits(struct sim *s)
{
	const struct postmortem *all = postmortem_of(s);
	json_t *list = json_array();

	list_each(p, &s->kern.proc_list, struct proc, in_kern)
		if (!p->zombie)
			add_waiters(s, p);
	if (all->n)
		qsort(all->v, all->n, sizeof *all->v, by_longest_wait);
	for (size_t i = 0; i < all->n && json_array_size(list) < WAITERS_LISTED; i++) {
		struct stack stack = {0};

		if (sim_elapsed_ns(s) - json_number_at(all->v[i].entry, "time_ns") > recent_ns)
			continue;
		raw_stack_symbolise(&all->v[i].stack, &stack);
		if (!s->cfg->brief_stacks)
			stack_use_debug_files(&stack);
		if (is_telling(s, &all->v[i], &stack))
			list_waiter(list, all->v[i].entry, &stack);
		stack_clear(&stack);
	}
	return list;
}

/*
 * Returns whether the failure is a deadlock or a hang, or may be a test's or a watchdog's report of one. A missed
 * deadline has its threads in the conversation.
 */
static bool may_report_hang(const struct run_result *res, const json_t *signals)
{
	const json_t *last = json_array_get(signals, json_array_size(signals) - 1);

	return res->cls == CLASS_ASSERT || res->cls == CLASS_OUTPUT || res->cls == CLASS_EXIT ||
	       res->cls == CLASS_PROPERTY || verdict_is_blocked(res->cls) ||
	       (res->cls == CLASS_CRASH && !strcmp(json_text_at(last, "signal"), "SIGABRT"));
}

void postmortem_set_leftover(struct sim *s, json_t *leftover)
{
	ENSURE(!postmortem_of(s)->leftover);
	s->postmortem->leftover = leftover;
}

void postmortem_result(struct sim *s)
{
	json_t *signals, *j;
	char *text;

	if (s->cfg->omits_waits || s->gdb || verdict_status(s->res->cls) != STATUS_FAIL)
		return;
	signals = postmortem_of(s)->signals;
	j = json_pack("{s:o,s:O,s:O*}", "blocked", may_report_hang(s->res, signals) ? longest_waits(s) : json_array(),
		      "fatal_signals", signals, "leftover", s->postmortem->leftover);
	text = json_dumps(j, JSON_COMPACT);
	if (json_array_size(signals) || json_array_size(json_object_get(j, "blocked")) || s->postmortem->leftover)
		buf_adds(&s->res->postmortem, text);
	free(text);
	json_decref(j);
}
