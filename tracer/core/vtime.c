#include "tracer/core/vtime.h"

#include "base/mem.h"
#include "kernel/posix_timer.h"

enum { CLOCK_CALLS_SHIFT = 10, CLOCK_CALL_MAX_NS = 1000000, CLOCK_TRAP_MAX_NS = 20000 };

void clock_row_check(const struct sim *s, struct task *t)
{
	if (t->clock_row_of != s->other_calls)
		t->clock_calls_ns = t->clock_row_ns = t->clock_row_reads = t->clock_step_ns = 0;
	t->clock_row_of = s->other_calls;
}

/* As of reads of the clock page (vdso.h), but these cost real time: the clock goes e times as far with as many calls again. */
static int64_t row_cost(const struct sim *s, struct task *t, int64_t least, int64_t most)
{
	int64_t cost;

	clock_row_check(s, t);
	cost = MAX(least, MIN(t->clock_calls_ns >> CLOCK_CALLS_SHIFT, most));
	t->clock_calls_ns += cost;
	return cost;
}

static int64_t clock_cost(struct sim *s, struct task *t, int64_t most)
{
	/* A call and a read: who waits for more than a microsecond (vdso.h) has waited long enough then, too. */
	const int64_t cost = row_cost(s, t, s->cfg->call_cost_ns + s->cfg->clock_read_cost_ns, most);

	s->clock_only_ns += cost;
	t->polled_ns += cost;
	return cost;
}

static void charge(struct sim *s, struct task *t, int64_t ns)
{
	vclock_advance(&s->kern.clock, ns);
	t->thread->cpu_ns += ns;
	t->thread->proc->cpu_ns += ns;
	ptimer_cpu_charged(&s->kern, t->thread);
}

/* Reads of the clock page since the thread was resumed moved its clock on; now it is the run's clock again. */
uint64_t absorb_reads(struct sim *s, struct task *t)
{
	struct clock_page *p = s->page;
	uint64_t reads = (uint64_t)sim_clock_reads(s);

	s->hooks->thread_stopped(s, t, reads != 0);
	if (reads) {
		s->clock_only_ns += p->boot_ns - s->kern.clock.now_ns;
		t->polled_ns += p->boot_ns - s->kern.clock.now_ns;
		charge(s, t, p->boot_ns - s->kern.clock.now_ns);
		t->clock_step_ns = p->step_ns;
		t->clock_row_ns = p->row_ns;
		t->clock_row_reads = p->reads;
		s->reads_before = p->reads;
		if (p->wall_reads && t->thread->proc->node && t->thread->proc->node->wall_reads)
			*t->thread->proc->node->wall_reads += (uint64_t)p->wall_reads;
	}
	return reads;
}

void charge_call(struct sim *s, struct task *t, bool reads_clock)
{
	if (reads_clock) {
		charge(s, t, clock_cost(s, t, CLOCK_CALL_MAX_NS));
	} else {
		s->other_calls++;
		s->clock_only_ns = t->polled_ns = 0;
		charge(s, t, s->cfg->call_cost_ns);
	}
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

	charge(s, t, clock_cost(s, t, CLOCK_TRAP_MAX_NS));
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
	t->reply = TRACED(0);
	t->thread->wait_what = why;
	thread_wait_until(&s->kern, t->thread, vclock_add(s->kern.clock.now_ns, wait_ns));
	thread_block(&s->kern, t->thread);
}

/* The same, as if it had gone round in its loop meanwhile. */
void go_round(struct sim *s, struct task *t, int64_t wait_ns, const char *why)
{
	t->thread->cpu_ns += wait_ns;
	t->thread->proc->cpu_ns += wait_ns;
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
	go_round(s, t, ns, "a moment to be over (it pauses)");
}
