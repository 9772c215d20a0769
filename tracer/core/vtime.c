#include "tracer/core/vtime.h"

#include "arch/syscall.h"
#include "run/after_loading.h"
#include "kernel/abi/syscalls.h"
#include "base/mem.h"
#include "kernel/posix_timer.h"
#include "tracer/core/nodehost.h"

enum {
	CLOCK_CALLS_SHIFT = 10,
	CLOCK_CALL_MAX_NS = 1000000,
	CLOCK_TRAP_MAX_NS = 20000,
	WATCHED_CALLS = 4096, /* after a clock read, a node may be waiting for a deadline during so many syscalls */
};

static void add_cpu_time(struct task *t, int64_t ns)
{
	t->thread->cpu_ns += ns;
	t->thread->proc->cpu_ns += ns;
}

/* For short costs: the clock moves for all threads. */
static void charge(struct sim *s, struct task *t, int64_t ns)
{
	vclock_advance(&s->kern.clock, ns);
	add_cpu_time(t, ns);
	ptimer_cpu_charged(&s->kern, t->thread);
}

int64_t cpu_time_left(const struct sim *s, const struct task *t)
{
	return run_has(s->cfg, BEHAVIOUR_CPU_TIMERS_END_LOOPS) ? ptimer_cpu_until_signal(t->thread) : VCLOCK_NEVER;
}

/* ---- work ---- */

static struct nodehost *host_of(struct sim *s, const struct task *t)
{
	return node_host(sim_node_of(s, t->thread->proc));
}

/* The part of the work that takes virtual time. Work does not count while nothing can be waiting for the clock. */
static int64_t add_work(struct sim *s, const struct task *t, int64_t work_ns)
{
	struct nodehost *h = host_of(s, t);

	if (!run_has(s->cfg, BEHAVIOUR_STARVED_WORK_TAKES_TIME) || !work_ns ||
	    (!h->watched_calls && vclock_next(&s->kern.clock) == VCLOCK_NEVER))
		return 0;
	return backlog_add(&h->backlog, s->kern.clock.now_ns, work_ns);
}

void note_starved(struct sim *s, const struct task *t)
{
	backlog_fill(&host_of(s, t)->backlog, s->kern.clock.now_ns);
}

static bool is_busy(const struct sim *s, const struct task *t)
{
	return t->time.busy_until_ns > s->kern.clock.now_ns;
}

void charge_io(struct sim *s, struct task *t, int64_t ns)
{
	t->time.busy_until_ns = vclock_add(MAX(t->time.busy_until_ns, s->kern.clock.now_ns), ns);
}

void charge_spin(struct sim *s, struct task *t, int64_t ns)
{
	charge_io(s, t, ns);
	add_cpu_time(t, ns);
	ptimer_cpu_charged(&s->kern, t->thread);
}

/* For long costs: only this thread waits. The busy threads of its process share the CPUs. */
static void keep_busy(struct sim *s, struct task *t, int64_t ns)
{
	int64_t busy = 1;

	if (!ns)
		return;
	list_each(th, &t->thread->proc->threads, struct thread, in_proc)
		busy += th != t->thread && is_busy(s, thread_task(th));
	charge_io(s, t, MAX(ns, ns * busy / sim_cpus(s)));
}

static void charge_work(struct sim *s, struct task *t, int64_t work_ns)
{
	const int64_t ns = add_work(s, t, work_ns);

	if (!ns)
		return;
	keep_busy(s, t, ns);
	add_cpu_time(t, ns);
	ptimer_cpu_charged(&s->kern, t->thread);
}

bool charge_computation(struct sim *s, struct task *t)
{
	if (t->time.computed_ns) {
		host_of(s, t)->watched_calls = WATCHED_CALLS; /* only a thread that reads the clock gets a meter */
		charge_work(s, t, t->time.computed_ns);
		t->time.computed_ns = 0;
	}
	return is_busy(s, t);
}

bool wait_while_busy(struct sim *s, struct task *t)
{
	if (!is_busy(s, t))
		return false;
	t->thread->wait_what = "its computation or disk I/O to end";
	thread_wait_until(&s->kern, t->thread, t->time.busy_until_ns);
	thread_block(&s->kern, t->thread);
	return true;
}

/* ---- clock reads ---- */

/* Consecutive clock reads end with any other syscall of the run: see vdso.h. */
static void clock_row_check(const struct sim *s, struct task_time *t)
{
	if (t->row_of != s->other_calls)
		t->calls_ns = t->row_ns = t->row_reads = t->step_ns = 0;
	t->row_of = s->other_calls;
}

/* See vdso.h. */
static int64_t clock_turn(const struct sim *s, const struct task *t)
{
	int64_t own = MIN(t->time.polled_ns >> CLOCK_POLL_SHIFT, (int64_t)CLOCK_TURN_POLL_NS);

	return MIN(MAX(MAX(s->clock_only_ns, own), (int64_t)CLOCK_TURN_MIN_NS), (int64_t)CLOCK_TURN_MAX_NS);
}

void load_clock(struct sim *s, struct task *t)
{
	const int64_t most = s->kern.sched.len ? clock_turn(s, t) : (int64_t)CLOCK_ALONE_NS;
	struct clock_page *p = s->page;

	clock_row_check(s, &t->time);
	p->boot_ns = s->kern.clock.now_ns;
	p->wall_reads = 0;
	p->row_ns = t->time.row_ns;
	p->reads = s->reads_before = t->time.row_reads;
	p->step_ns = t->time.step_ns ? t->time.step_ns : s->cfg->clock_read_cost_ns;
	p->limit_ns = MIN(vclock_next(&s->kern.clock), p->boot_ns + MIN(most, ptimer_cpu_left(t->thread)));
}

/* As of reads of the clock page (vdso.h), but these cost real time: the clock goes e times as far with as many calls again. */
static int64_t row_cost(const struct sim *s, struct task *t, int64_t least, int64_t most)
{
	int64_t cost;

	clock_row_check(s, &t->time);
	cost = MAX(least, MIN(t->time.calls_ns >> CLOCK_CALLS_SHIFT, most));
	t->time.calls_ns += cost;
	return cost;
}

static void charge_polling(struct sim *s, struct task *t, int64_t ns)
{
	s->res->polled_ns += ns;
	s->clock_only_ns += ns;
	t->time.polled_ns += ns;
	host_of(s, t)->watched_calls = WATCHED_CALLS;
	charge(s, t, ns);
}

/* A clock read that has entered the supervisor. */
static void charge_read(struct sim *s, struct task *t, int64_t most)
{
	t->time.ticks.traps += s->reads_trap;
	/* A call and a read: who waits for more than a microsecond (vdso.h) has waited long enough then, too. */
	charge_polling(s, t, row_cost(s, t, s->cfg->call_cost_ns + s->cfg->clock_read_cost_ns, most));
}

/* Reads of the clock page since the thread was resumed moved its clock on; now it is the run's clock again. */
uint64_t absorb_reads(struct sim *s, struct task *t)
{
	struct clock_page *p = s->page;
	uint64_t reads = (uint64_t)sim_clock_reads(s);

	s->hooks->thread_stopped(s, t, reads != 0);
	if (reads) {
		charge_polling(s, t, p->boot_ns - s->kern.clock.now_ns);
		t->time.step_ns = p->step_ns;
		t->time.row_ns = p->row_ns;
		t->time.row_reads = p->reads;
		s->reads_before = p->reads;
		if (p->wall_reads && t->thread->proc->node && t->thread->proc->node->wall_reads)
			*t->thread->proc->node->wall_reads += (uint64_t)p->wall_reads;
	}
	return reads;
}

/* ---- events ---- */

static bool makes_process(long nr)
{
	return nr == SYS_clone || nr == SYS_clone3 || nr == SYS_fork || nr == SYS_vfork || nr == SYS_execve ||
	       nr == SYS_execveat;
}

/* What a thread has done up to and including its entry into the supervisor. */
static void charge_entry(struct sim *s, struct task *t)
{
	const int64_t ns = add_work(s, t, WORK_SYSCALL_NS);

	if (ns)
		charge(s, t, ns);
	charge_computation(s, t);
}

void charge_call(struct sim *s, struct task *t)
{
	const struct call *c = &t->call;
	struct nodehost *h = host_of(s, t);

	if (c->row && (c->row->flags & SYSF_CLOCK)) {
		/* Only a read that ends a time slice of reads from the page stands for many of them. */
		charge_read(s, t, c->turn_over || !run_has(s->cfg, BEHAVIOUR_STARVED_WORK_TAKES_TIME)
			? CLOCK_CALL_MAX_NS : WORK_SYSCALL_NS);
	} else {
		s->other_calls++;
		s->clock_only_ns = t->time.polled_ns = 0;
		h->watched_calls -= h->watched_calls != 0;
		charge(s, t, s->cfg->call_cost_ns);
	}
	charge_entry(s, t);
	if (makes_process(c->nr))
		charge_work(s, t, WORK_PROCESS_NS);
}

/* What is no call enters the hash like one, under a number that none has. */
void hash_event(struct sim *s, struct task *t, uint32_t nr, uint64_t reads)
{
	struct call_record r = {.node = sim_node_of(s, t->thread->proc)->index,
				.pid = (uint32_t)t->thread->proc->pid,
				.tid = (uint32_t)t->thread->tid,
				.nr = nr,
				.clock_reads = reads,
				.time_ns = s->kern.clock.now_ns};

	runhash_bytes(&s->hash, &r, sizeof r);
}

void dispatch_clock_insn(struct sim *s, struct task *t)
{
	uint64_t reads = absorb_reads(s, t);
	const bool turn_over = may_not_read_on(s);

	charge_read(s, t, CLOCK_TRAP_MAX_NS);
	charge_entry(s, t);
	hash_event(s, t, UINT32_MAX, reads);
	t->reply = TRACED(0);
	if (turn_over)
		thread_yield(&s->kern, t->thread);
	else
		thread_wake(&s->kern, t->thread);
}

/* The thread stands between two instructions, and others go. */
void give_way(struct sim *s, struct task *t, int64_t wait_ns, const char *why)
{
	s->parked_in_code = true;
	t->reply = TRACED(0);
	t->thread->wait_what = why;
	thread_wait_until(&s->kern, t->thread, vclock_add(s->kern.clock.now_ns, wait_ns));
	thread_block(&s->kern, t->thread);
}

void go_round(struct sim *s, struct task *t, int64_t wait_ns, int64_t work_ns, const char *why)
{
	const int64_t busy_ns = add_work(s, t, work_ns);

	t->time.computed_ns = 0; /* how often it has passed a meter may depend on when the watchdog fired */
	keep_busy(s, t, busy_ns);
	wait_ns = MAX(wait_ns, busy_ns);
	add_cpu_time(t, wait_ns);
	give_way(s, t, wait_ns, why);
	ptimer_cpu_charged(&s->kern, t->thread);
}

/*
 * It has paused for so long. Who does that again and again, and nothing else, waits ever longer, as one who polls the clock: a wait of
 * any length ends after few traps.
 */
void dispatch_pause(struct sim *s, struct task *t, int64_t ns)
{
	const uint64_t reads = absorb_reads(s, t);

	ns = row_cost(s, t, ns, CLOCK_TRAP_MAX_NS);
	hash_event(s, t, UINT32_MAX - 4, reads);
	go_round(s, t, ns, WORK_SYSCALL_NS, "a moment to be over (it pauses)");
}

void set_run_date(struct sim *s)
{
	struct rng epoch;

	rng_init(&epoch, seed_after_loading(s->cfg, s->cfg->seed), "epoch");
	s->kern.wall_offset_ns =
		s->cfg->epoch_s * NS_PER_S - s->boot_ns + (s->cfg->epoch_fraction_ns ?: (int64_t)rng_below(&epoch, NS_PER_S));
}
