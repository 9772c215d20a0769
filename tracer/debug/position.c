#include "tracer/debug/position.h"

#include "base/mem.h"
#include "netsim/sock.h"
#include "run/result.h"
#include "tracer/core/host_signals.h"
#include "tracer/core/nodehost.h"
#include "tracer/core/sim.h"
#include "tracer/debug/blocked.h"
#include "tracer/debug/deadlock.h"
#include "tracer/debug/hang.h"
#include "tracer/debug/report.h"
#include "tracer/debug/thread_stack.h"
#include "tracer/debug/v8/heap.h"
#include "tracer/debug/wait_graph.h"

#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>

enum { HALF_LIFE_TICKS = 512, OWN_FRAMES = 4, OTHER_FRAMES = 6, CHAIN_MAX = 6, WAITERS_MAX = 3, THREADS_MAX = 300 };
enum { LONG_WAIT_S = 10 };

static unsigned recent_ticks(const struct task *t)
{
	const int halvings = host_signals.ticks / HALF_LIFE_TICKS - t->sampled_at / HALF_LIFE_TICKS;

	return halvings < 16 ? t->ticks >> halvings : 0;
}

void position_sample(struct sim *s)
{
	if (!s->current)
		return;
	s->current->ticks = recent_ticks(s->current) + 1;
	s->current->sampled_at = host_signals.ticks;
}

static uint64_t busyness(struct sim *s, const struct task *t)
{
	const uint64_t ticks = t && !t->exited ? recent_ticks(t) : 0;

	return ticks && !hang_is_service_thread(s, t->thread) ? ticks << 32 : ticks;
}

struct task *position_busiest(struct sim *s)
{
	struct task *best = s->current;

	map_each(&s->tasks, i)
		if (busyness(s, s->tasks.vals[i]) > busyness(s, best))
			best = s->tasks.vals[i];
	return best;
}

static bool has_own_frame(const struct blocked_thread *b)
{
	return stack_first_own(&b->stack) && stack_first_own(&b->stack)->function;
}

static bool has_own_line(const struct blocked_thread *b)
{
	return has_own_frame(b) && stack_first_own(&b->stack)->source;
}

/* Whether it is in the program of a node under test, other than a script or its sleep(1). */
static bool is_under_test(const struct blocked_thread *b)
{
	const struct node *node = b->thread->proc->node;

	return node && node->index && !node_is_dependency(node) && stack_first_own(&b->stack) &&
	       !blocked_awaits_child(b) &&
	       (b->thread->proc->nthreads > 1 || thread_task(b->thread)->call.nr != SYS_clock_nanosleep);
}

/* A further thread of such a program, in native code. */
static bool is_native_worker(const struct blocked_thread *b)
{
	return is_under_test(b) && !stack_first_own(&b->stack)->managed && !blocked_is_in_go(b) &&
	       b->thread->tid != b->thread->proc->pid;
}

/* A script stands at the command that it started last. */
static const struct proc *last_command(const struct proc *p)
{
	const struct proc *last = NULL;

	list_each(child, &p->children, struct proc, sibling)
		if (!child->zombie && child->node == p->node && (!last || child->start_ns >= last->start_ns))
			last = child;
	return last;
}

static bool is_of_driver(const struct blocked_thread *b)
{
	return !b->thread->proc->node || !b->thread->proc->node->index;
}

/* Event loops and background threads also watch idle connections. */
static bool is_waiting_client(const struct blocked_thread *b)
{
	const bool is_main = b->thread->tid == b->thread->proc->pid;
	struct awaited files;
	bool waits = false;

	if (!is_of_driver(b) || b->off_thread)
		return false;
	files = awaited_files(b->thread->proc);
	for (const struct awaited_file *a = files.v; a < files.v + files.n; a++) {
		const struct sock *sock = a->thread == b->thread ? awaited_client(a) : NULL;

		if (sock)
			waits |= sock_expects(sock) == INPUT_REPLY ? is_main || !a->in_epoll : is_main && !a->in_epoll;
	}
	free(files.v);
	return waits;
}

/* Whether it holds up the driver: as a client, or as a last command that waits without a time limit. */
static bool is_stuck_command(const struct blocked_thread *b)
{
	const struct thread *th = b->thread;

	return is_waiting_client(b) || (is_of_driver(b) && th->state == THREAD_BLOCKED && th->tid == th->proc->pid &&
					!last_command(th->proc) && !thread_rests(th) && !timer_armed(&th->deadline));
}

static int64_t waited_ns(const struct sim *s, const struct thread *th)
{
	return th->state == THREAD_BLOCKED && thread_task(th) ? s->kern.clock.now_ns - thread_task(th)->waits_since_ns
							      : 0;
}

/* A stripped program names only its exported functions, which say more than offsets. False: nothing was added. */
static bool add_frames(const struct blocked_thread *b, const char *lead, unsigned max, struct buf *out)
{
	struct stack_frame frames[OTHER_FRAMES];
	struct stack named = {.v = frames};

	for (size_t i = 0; !has_own_frame(b) && i < b->stack.n && named.n < ARRAY_LEN(frames); i++)
		if (b->stack.v[i].own && (!named.n || b->stack.v[i].function))
			frames[named.n++] = b->stack.v[i];
	if (!has_own_frame(b) && !is_under_test(b) && !(stack_first_own(&b->stack) && is_stuck_command(b)) &&
	    (named.n < 2 || blocked_awaits_child(b)))
		return false;
	buf_adds(out, lead);
	stack_short(named.n > 1 ? &named : &b->stack, max, out);
	return true;
}

/* Without frames of the program's own, only a thread that runs has frames that tell something. */
static void describe(struct sim *s, const char *role, const struct blocked_thread *b, struct buf *out)
{
	buf_addf(out, "%s%s", role, *role ? " " : "");
	blocked_name(s, b, out);
	buf_adds(out, ": ");
	blocked_wait(b, out);
	buf_addc(out, '\n');
	if (b->thread->state != THREAD_BLOCKED && !has_own_frame(b))
		stack_long(&b->stack, OTHER_FRAMES, out);
	else if (add_frames(b, "    in ", OWN_FRAMES, out))
		buf_addc(out, '\n');
}

/* The first thread or goroutine in the program's own code stands for its process. A launcher's thread has no source. */
static const struct blocked_thread *main_thread(const struct blocked *all)
{
	for (const struct blocked_thread *b = all->v; b < all->v + all->n; b++)
		if (!b->is_idle && stack_first_own(&b->stack) && stack_first_own(&b->stack)->source)
			return b;
	return all->v;
}

/* Returns whether `busiest` was among the threads described. */
static bool describe_driver(struct sim *s, const struct task *busiest, struct buf *out)
{
	const struct proc *p = s->driver;
	bool seen = false;

	for (unsigned depth = 0; p && depth < CHAIN_MAX; depth++, p = last_command(p)) {
		const struct blocked_thread *b;
		struct blocked all;

		blocked_collect(s, p, &all);
		blocked_add_javascript(s, &all);
		b = main_thread(&all);
		if (b) {
			const bool same = busiest && !b->off_thread && b->thread == busiest->thread;

			describe(s,
				 same    ? "the busiest thread is"
				 : depth ? "its child is"
					 : "the main thread is",
				 b, out);
			seen |= same;
		}
		blocked_clear(&all);
	}
	return seen;
}

/* A script that waits without end often waits for a server that is stuck, although that server's timers go on. */
static void describe_lock_waiters(struct sim *s, struct buf *out)
{
	struct blocked all;
	unsigned shown = 0;

	if (s->kern.threads.len > THREADS_MAX)
		return;
	blocked_collect(s, NULL, &all);
	for (const struct blocked_thread *b = all.v; b < all.v + all.n && shown < WAITERS_MAX; b++)
		if (deadlock_wants_lock(s, b)) {
			describe(s, "a lock is wanted by", b, out);
			shown++;
		}
	blocked_clear(&all);
}

/* The thread that began a long wait last; NULL if the program still does anything. */
static const struct thread *long_waiter(struct sim *s, const struct proc *p)
{
	const int64_t long_ns = MAX(sim_elapsed_ns(s) / 2, (int64_t)LONG_WAIT_S * NS_PER_S);
	const struct thread *last = NULL;

	list_each(th, &p->threads, struct thread, in_proc) {
		if (waited_ns(s, th) < long_ns && !hang_is_dormant(s, p, &(size_t){0}))
			return NULL;
		if (waited_ns(s, th) >= long_ns && !hang_is_service_thread(s, th) &&
		    (!last || waited_ns(s, th) < waited_ns(s, last)))
			last = th;
	}
	return last;
}

int64_t position_long_wait(struct sim *s, struct buf *out)
{
	const struct task *busiest = position_busiest(s);
	const struct proc *p = s->driver;
	const struct thread *th;
	struct blocked all;
	int64_t since_ns;

	while (p && last_command(p))
		p = last_command(p);
	if (!p || !busiest || !(th = long_waiter(s, p)))
		return 0;
	/* A script that only lets time pass says less than a busy node under test. */
	if (!node_is_dependency(busiest->thread->proc->node) && (thread_rests(th) || timer_armed(&th->deadline)))
		return 0;
	since_ns = MAX(sim_elapsed_ns(s) - waited_ns(s, th), (int64_t)1);
	blocked_collect(s, p, &all);
	buf_addf(out, "the driver (%s) ", th->comm);
	blocked_wait(main_thread(&all), out);
	buf_addf(out, " since %.3fs", (double)since_ns / NS_PER_S);
	blocked_clear(&all);
	return since_ns;
}

void position_describe(struct sim *s, struct buf *out)
{
	struct task *t = position_busiest(s);
	struct blocked_thread busiest = {.thread = t ? t->thread : NULL};

	if (s->current)
		report_stop_thread(s, s->current);
	if (!describe_driver(s, t, out) && t &&
	    !(s->res->waits_since_ns && node_is_dependency(t->thread->proc->node))) {
		if (report_stop_thread(s, t))
			thread_stack_for_report(s, t, &busiest.stack);
		describe(s, "the busiest thread is", &busiest, out);
		stack_clear(&busiest.stack);
	}
	describe_lock_waiters(s, out);
}

/* ---- a missed deadline ---- */

/* Threads that wait for each other explain the idle ones, also those of the node that is late. */
enum interest { LATE_FOR_LOCK, WANTS_LOCK, IS_LATE, IN_OWN_CODE, IN_OTHER_CODE, NO_INTEREST };

static enum interest interest_of(struct sim *s, const struct blocked_thread *b, const char *late_node)
{
	const bool is_late = !strcmp(sim_node_of(s, b->thread->proc)->name, late_node);
	const struct task *t = b->off_thread ? NULL : thread_task(b->thread);

	if (is_late && b->thread->state == THREAD_BLOCKED && t && t->in_call && call_is_delayed(&t->call))
		return LATE_FOR_LOCK; /* the others may well wait for this thread */
	/* The healthy nodes of an unavailable cluster only wait for the faulty one. */
	if (b->is_idle || (!is_late && !strcmp(s->res->group, WORKLOAD_UNAVAILABLE_GROUP)))
		return NO_INTEREST;
	if (deadlock_wants_lock(s, b))
		return is_late ? LATE_FOR_LOCK : WANTS_LOCK;
	if (is_late)
		return IS_LATE;
	return has_own_frame(b) || (is_under_test(b) && b->thread->proc->nthreads > 1) || b->await_gap ? IN_OWN_CODE
												       : IN_OTHER_CODE;
}

/* Whether no thread before it has been at this place in this node. */
static bool is_new_place(struct sim *s, const struct blocked_thread *b, unsigned frames, struct strvec *places)
{
	struct buf place = {0};
	bool is_new;

	buf_addf(&place, "%s ", sim_node_of(s, b->thread->proc)->name);
	if (!add_frames(b, "", frames, &place))
		blocked_wait(b, &place);
	is_new = !strvec_has(places, place.data);
	if (is_new)
		strvec_add(places, place.data);
	buf_clear(&place);
	return is_new;
}

void position_describe_waits(struct sim *s, const char *late_node, struct buf *out)
{
	enum { SHOWN_MAX = 12 }; /* of each interest */
	struct buf lines[NO_INTEREST] = {0};
	size_t shown[NO_INTEREST] = {0}, hidden = 0;
	struct strvec places = {0};
	struct blocked all;

	blocked_collect(s, NULL, &all);
	if (!s->cfg->brief_stacks)
		blocked_add_javascript(s, &all);
	for (const struct blocked_thread *b = all.v; b < all.v + all.n; b++) {
		const enum interest interest = interest_of(s, b, late_node);

		if (interest == NO_INTEREST || shown[interest] == SHOWN_MAX ||
		    !is_new_place(s, b, OWN_FRAMES, &places)) {
			hidden++;
			continue;
		}
		describe(s, "", b, &lines[interest]);
		shown[interest]++;
	}
	for (size_t i = 0; i < ARRAY_LEN(lines); i++) {
		buf_adds(out, lines[i].len ? lines[i].data : "");
		buf_clear(&lines[i]);
	}
	if (hidden)
		buf_addf(out, "%zu more thread%s not shown\n", hidden, hidden == 1 ? "" : "s");
	strvec_clear(&places);
	blocked_clear(&all);
}

/* A dependency, the caller of simrun fail, a wrapper script, or a background thread of a stock client. */
static bool says_little(const struct blocked_thread *b, bool has_failed)
{
	if (node_is_dependency(b->thread->proc->node) ||
	    (has_failed && (blocked_awaits_child(b) || (!b->off_thread && b->thread->state != THREAD_BLOCKED))))
		return true;
	if (has_own_line(b) || is_waiting_client(b))
		return false;
	return blocked_awaits_child(b) || b->thread->state != THREAD_BLOCKED ||
	       (b->thread->tid != b->thread->proc->pid && !is_native_worker(b));
}

/*
 * Idle workers wait since the start, and timers only for a moment. So the most likely to be stuck waits for a reply, or
 * else has begun a long wait last. Other threads keep their order, before these, and after the driver's stuck commands.
 */
static int64_t suspicion_of(struct sim *s, const struct blocked_thread *b)
{
	struct awaited files;
	bool awaits_reply = false;

	if (!is_native_worker(b))
		return INT64_MAX - !is_waiting_client(b) - (b->off_thread || !is_stuck_command(b));
	files = awaited_files(b->thread->proc);
	for (size_t i = 0; i < files.n; i++)
		awaits_reply |= files.v[i].thread == b->thread && sock_of(files.v[i].file) &&
				sock_expects(sock_of(files.v[i].file)) == INPUT_REPLY;
	free(files.v);
	return awaits_reply ? 0 : waited_ns(s, b->thread) > NS_PER_S ? -waited_ns(s, b->thread) : INT64_MIN;
}

static void sort_by_suspicion(struct sim *s, const struct blocked *all)
{
	int64_t *ranks = xnewn(int64_t, all->n + 1);

	for (size_t i = 0, at; i < all->n; i++) {
		const struct blocked_thread b = all->v[i];
		const int64_t rank = suspicion_of(s, &b);

		for (at = i; at && ranks[at - 1] < rank; at--) {
			all->v[at] = all->v[at - 1];
			ranks[at] = ranks[at - 1];
		}
		all->v[at] = b;
		ranks[at] = rank;
	}
	free(ranks);
}

/* A find cuts long lines, which must not shorten a line number after the long paths of packages. */
static unsigned brief_frames(const struct blocked_thread *b)
{
	enum { FRAMES = 3, PACKAGE_FRAMES = 6, BYTES_MAX = 370 };
	unsigned frames = b->is_await && !stack_outside_node_modules(&b->stack) ? PACKAGE_FRAMES : FRAMES;

	for (bool fits = !b->is_await; !fits && frames > 1; frames -= !fits) {
		struct buf text = {0};

		stack_short(&b->stack, frames, &text);
		fits = text.len <= BYTES_MAX;
		buf_clear(&text);
	}
	return frames;
}

void position_each_wait(struct sim *s, const char *late_node, void (*visit)(struct sim *s, const struct brief_wait *w))
{
	struct strvec places = {0}, nodes = {0};
	struct blocked all;

	blocked_collect(s, NULL, &all);
	blocked_add_javascript(s, &all);
	sort_by_suspicion(s, &all);
	for (enum interest wanted = LATE_FOR_LOCK; wanted < NO_INTEREST; wanted++)
		for (const struct blocked_thread *b = all.v; b < all.v + all.n; b++) {
			const char *node = sim_node_of(s, b->thread->proc)->name;
			const bool has_failed = wanted == IS_LATE && s->res->cls == CLASS_ASSERT;
			const unsigned frames = brief_frames(b);
			const bool is_command = is_of_driver(b) && b->thread->proc != s->driver &&
						(has_own_line(b) || is_stuck_command(b));
			struct buf text = {0};

			if (verdict_is_blocked(s->res->cls) && !v8_is_node(s, thread_task(b->thread)))
				continue; /* the symptom has its place */
			if (interest_of(s, b, late_node) != wanted ||
			    (wanted == IN_OTHER_CODE && strvec_has(&nodes, node)))
				continue;
			if ((wanted > WANTS_LOCK && says_little(b, has_failed)) ||
			    !is_new_place(s, b, b->is_await || !has_own_line(b) ? frames : 1, &places))
				continue;
			blocked_wait(b, &text);
			add_frames(b, ", in ", frames, &text);
			visit(s, &(struct brief_wait){node, text.data, b->thread->proc,
						      is_command && !has_own_line(b) ? b->thread->comm : NULL,
						      is_command, b->is_await, wanted <= WANTS_LOCK});
			strvec_add(&nodes, node);
			buf_clear(&text);
		}
	strvec_clear(&places);
	strvec_clear(&nodes);
	blocked_clear(&all);
}
