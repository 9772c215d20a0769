#include "tracer/preempt/meter.h"

#include "arch/syscall.h"
#include "base/mem.h"
#include "binary/x86.h"
#include "tracer/core/gmem.h"
#include "tracer/core/host_signals.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/vtime.h"
#include "tracer/guest/vdso_image.h"
#include "tracer/patch/insn.h"
#include "tracer/preempt/block.h"
#include "tracer/preempt/state.h"
#include "tracer/preempt/wait_site.h"
#include "tracer/preempt/watchdog.h"

#include <stddef.h>
#include <stdlib.h>
#include <time.h>

enum {
	FIRST_READS = 128, /* before a process's first sample */
	/* Before its second, if the first found no loop. Programs read the clock some hundred times as they start. */
	START_UP_READS = 512,
	/* A runtime with a JIT compiler reads it thousands of times, and few of its loops can have a meter. */
	JIT_FACTOR = 32,
	/* Reads before the last syscall weigh less, and less still after each sample of the run: servers make many. */
	EARLIER_SHIFT = 3,
	EARLIER_SHIFT_MAX = 6,
	DOUBLINGS_MAX = 32,
	SAMPLE_SLICES = 3, /* the loop may begin only after a syscall or two */
	SAMPLE_STEPS = 2048,
	/* Before those. An interpreter needs the long one to get from the clock read into its loop. */
	LEAD_IN_SHORT = 1024,
	LEAD_IN_LONG = 4096,
	/* A runtime reads the clock several times before it returns to the program, as after a garbage collection. */
	READS_SKIPPED = 32,
	SKIPPED_STEPS = 16384,
	/* A first sample skips only the reads with which a program times the rounds of its loop. */
	FIRST_READS_SKIPPED = 4,
	FIRST_SKIPPED_STEPS = 1024,
	/* The end of a collection also takes tens of thousands of instructions. */
	DEEPER_SAMPLES = 3,
	DEEPER_WALKS = 4, /* only the last of them is evaluated */
	PASSES_MIN = 4,
	/* The instruction may also be part of a tighter loop, so a long distance is not trusted. */
	DISTANCE_MAX = 128,
	WORK_MIN_NS = 20000, /* less between two readings is the handling of a request, not a computation */
	EXACT_READS_MAX = 1024,
	FIRST_COUNTER =
		(offsetof(struct clock_page, meter_left) - offsetof(struct clock_page, site_left)) / sizeof(int64_t),
};

static struct meters *meters_of(const struct task *t)
{
	return &proc_host(t->thread->proc)->preempt->meters;
}

static bool in_vdso(const struct task *t, uint64_t address)
{
	return address - proc_host(t->thread->proc)->vdso < vdso_image_size();
}

/* A patched RDTSC cannot be answered unnoticed. */
static const char *why_unmetered(const struct sim *s, const struct task *t)
{
	const struct tsc_sites *tsc = &task_patch(t)->tsc;

	if (!ARCH_X86_CODE)
		return "on " ARCH_TITLE;
	if (s->cfg->preempt && !patches_cooperate(s))
		return "with -preempt";
	if (s->preempt->sync && !patches_cooperate(s))
		return "with -switch or -thread-profile";
	for (unsigned i = 0; i < tsc->n; i++)
		if (tsc->v[i].stub)
			return "in a process that reads the TSC often";
	return NULL;
}

static bool is_metered(const struct sim *s, const struct task *t)
{
	return run_has(s->cfg, BEHAVIOUR_STARVED_WORK_TAKES_TIME) && !why_unmetered(s, t);
}

static bool is_file_code(struct sim *s, const struct task *t, uint64_t at)
{
	struct gm_mapping m;

	return gm_mapping_at(s, t->tid, at, &m) && m.file[0] == '/' && m.perm[3] == 'p';
}

/* ---- readings ---- */

void meter_note_jit(const struct task *t)
{
	meters_of(t)->has_jit = true;
}

static int64_t reads_between_samples(const struct sim *s, const struct meters *all)
{
	const int64_t reads = (int64_t)FIRST_READS << MIN(all->samples, (unsigned)DOUBLINGS_MAX);

	if (!run_has(s->cfg, BEHAVIOUR_SPARSE_METER_SAMPLES) || !all->samples)
		return reads;
	if (all->has_jit)
		return reads * JIT_FACTOR;
	return all->samples == 1 && !all->n ? START_UP_READS : reads;
}

static int64_t reads_until_sample(const struct sim *s, const struct task *t)
{
	const struct metered *m = &t->preempt->metered;
	const int64_t due = reads_between_samples(s, meters_of(t));
	const unsigned shift = MIN(EARLIER_SHIFT + s->preempt->meter_samples, (unsigned)EARLIER_SHIFT_MAX);

	return due - m->reads - (m->earlier_reads >> shift);
}

/* Lowers the page's limit, so that the vDSO asks the supervisor at about the read at which the next reading is due. */
static void arm(struct sim *s, struct task *t)
{
	struct metered *m = &t->preempt->metered;
	struct clock_page *p = s->page;
	int64_t reads = MAX(reads_until_sample(s, t), (int64_t)0), delays;

	if (meters_of(t)->n)
		reads = MIN(reads, m->stride);
	delays = p->reads < CLOCK_DELAY_LONG ? reads / 8 : reads / 64; /* CLOCK_DELAYED() */
	for (unsigned i = 0; i < meters_of(t)->n; i++)
		p->meter_left[i] = -1; /* a counter traps at zero, so it never will */
	m->reads_seen = p->reads;
	m->limit_ns = p->limit_ns;
	p->limit_ns = MIN(p->limit_ns, p->boot_ns + reads * p->step_ns + delays * CLOCK_DELAY_NS);
}

void meter_load(struct sim *s, struct task *t)
{
	struct metered *m = &t->preempt->metered;

	m->limit_ns = 0;
	if (!is_metered(s, t))
		return;
	m->earlier_reads += m->reads;
	m->reads = 0;
	if (t->call.tries > 1) /* it has blocked */
		m->earlier_reads = m->slices_due = 0;
	arm(s, t);
}

/* Several meters can be in one loop, so only the largest counts. */
static int64_t work_ns(const struct sim *s, const struct task *t)
{
	const struct meters *all = meters_of(t);
	int64_t instructions = 0;

	for (unsigned i = 0; i < all->n; i++)
		instructions = MAX(instructions, (-1 - s->page->meter_left[i]) * all->v[i].distance);
	return instructions / WORK_INSNS_PER_NS;
}

void meter_save(struct sim *s, struct task *t)
{
	struct metered *m = &t->preempt->metered;
	int64_t work;

	m->has_read |= sim_clock_reads(s) != 0;
	if (!m->limit_ns)
		return;
	s->page->limit_ns = m->limit_ns;
	m->limit_ns = 0;
	work = work_ns(s, t);
	m->reads += s->page->reads - m->reads_seen;
	if (work < WORK_MIN_NS)
		return;
	t->time.computed_ns += work;
	meters_of(t)->counted_ns += work;
}

void meter_undo_pass(struct sim *s, const struct task *t, uint64_t at)
{
	const struct meters *all = meters_of(t);

	for (unsigned i = 0; i < all->n; i++)
		if (all->v[i].at == at && s->page->meter_left[i] < -1)
			s->page->meter_left[i]++;
}

/* ---- a clock read in place of the vDSO ---- */

/* Of a clock that the vDSO reads from the page. */
static bool offset_of(const struct clock_page *p, const struct call *c, int64_t *offset_ns, bool *is_wall)
{
	*offset_ns = p->wall_off_ns;
	*is_wall = true;
	if (c->nr != SYS_clock_gettime)
		return c->nr == SYS_time || (c->nr == SYS_gettimeofday && c->arg[0] && !c->arg[1]);
	switch ((clockid_t)c->arg[0]) {
	case CLOCK_REALTIME:
	case CLOCK_REALTIME_COARSE:
		return true;
	case CLOCK_TAI:
		*offset_ns += p->tai_off_ns;
		return true;
	case CLOCK_MONOTONIC:
	case CLOCK_MONOTONIC_RAW:
	case CLOCK_MONOTONIC_COARSE:
		*offset_ns = p->mono_off_ns;
		*is_wall = false;
		return true;
	case CLOCK_BOOTTIME:
		*offset_ns = 0;
		*is_wall = false;
		return true;
	default:
		return false;
	}
}

static bool put_time(struct task *t, int64_t ns)
{
	const struct call *c = &t->call;
	const int64_t value[2] = {ns / NS_PER_S, ns % NS_PER_S / (c->nr == SYS_gettimeofday ? NS_PER_US : 1)};

	t->reply = REPLY(c->nr == SYS_time ? value[0] : 0);
	if (c->nr == SYS_time)
		return !c->arg[0] || !gm_write(t->tid, c->arg[0], value, sizeof *value);
	return !gm_write(t->tid, c->arg[c->nr == SYS_clock_gettime], value, sizeof value);
}

/*
 * Work takes its time at the next reading, so with a stride the program sees it between the wrong two reads. Go's
 * runtime would blame its collector. A reading costs less than WORK_MIN_NS, so work pays for the exact readings that
 * follow it.
 */
static void set_stride(const struct sim *s, struct task *t)
{
	struct metered *m = &t->preempt->metered;

	if (run_has(s->cfg, BEHAVIOUR_FREQUENT_METER_READS))
		m->exact_reads = MIN(m->exact_reads + t->time.computed_ns / WORK_MIN_NS, (int64_t)EXACT_READS_MAX);
	m->stride = t->time.computed_ns || m->exact_reads ? 0 : MIN(2 * m->stride + 1, (int64_t)INT32_MAX);
	m->exact_reads -= m->exact_reads != 0;
}

bool meter_answers_read(struct sim *s, struct task *t)
{
	struct metered *m = &t->preempt->metered;
	struct clock_page *p = s->page;
	int64_t offset_ns;
	bool is_wall;

	if (!m->limit_ns || !in_vdso(t, t->ip) || clock_page_next(p) > m->limit_ns ||
	    !offset_of(p, &t->call, &offset_ns, &is_wall))
		return false;
	meter_save(s, t);
	set_stride(s, t);
	if (t->time.computed_ns) {
		/* The first sample is short, so its meter may count only the beginning of each round. */
		if (!run_has(s->cfg, BEHAVIOUR_SECOND_METER_SAMPLE) || meters_of(t)->samples > 1)
			m->reads = m->earlier_reads = 0;
		/* The meter will move the clock, so the thread needs no busy-wait site. */
		count_reset(s, t);
		count_load_sites(s, t);
		watchdog_begin(s);
	}
	if (reads_until_sample(s, t) <= 0) {
		m->lead_in = m->reads >= FIRST_READS / 2 || meters_of(t)->samples ? LEAD_IN_LONG : LEAD_IN_SHORT;
		m->reads = m->earlier_reads = 0;
		m->slices_due = SAMPLE_SLICES;
		meters_of(t)->samples++;
		s->preempt->meter_samples++;
	}
	/* If its work takes time, the read becomes an ordinary syscall, at which the thread waits. */
	if (charge_computation(s, t) || !put_time(t, clock_page_next(p) + offset_ns))
		return false;
	clock_page_tick(p);
	p->wall_reads += is_wall;
	arm(s, t);
	return true;
}

/* ---- samples ---- */

struct visit {
	uint64_t at;
	unsigned passes, first, last; /* the latter two are steps of the sample */
};

struct sample {
	struct insns insns;
	struct block_runner block;
	struct map index; /* address -> 1 + index into visit[] */
	struct visit visit[SAMPLE_STEPS];
	size_t n;
	unsigned skipped; /* instructions of the walks that ended at a clock read */
};

enum sample_end { SAMPLE_FULL, SAMPLE_SYSCALL, SAMPLE_CLOCK_READ, SAMPLE_STOP };

static void note_visit(struct sample *x, uint64_t at, unsigned step)
{
	uintptr_t i = (uintptr_t)map_get(&x->index, at);

	if (!i) {
		x->visit[x->n] = (struct visit){.at = at, .first = step};
		i = ++x->n;
		map_put(&x->index, at, (void *)i);
	}
	x->visit[i - 1].passes++;
	x->visit[i - 1].last = step;
}

/*
 * The program's address of the instruction at `rip`; 0: it is not counted. A jump stands for the first instruction that
 * it replaced. So patches, and the compiler that built simrun, make no difference.
 */
static uint64_t counted_address(const struct task *t, uint64_t rip)
{
	const struct detour *d = detour_of(t, rip);

	for (unsigned k = 1; d && k < JMP_LEN; k++)
		if (d->copy[k] && rip == d->moved + d->copy[k])
			return d->at + k;
	return detour_is_ours(t, rip) ? 0 : rip;
}

/* The thread is entering a clock_gettime() that the vDSO will answer without a syscall. */
static bool begins_quick_read(const struct task *t, const struct regs *r)
{
	const struct clock_page *p = t->sim->page;
	const struct call c = {.nr = SYS_clock_gettime, .arg = {regs_arg(r, 0)}};
	int64_t offset_ns;
	bool is_wall;

	return r->pc == proc_host(t->thread->proc)->vdso + vdso_image_symbol("__vdso_clock_gettime") &&
	       offset_of(p, &c, &offset_ns, &is_wall) && clock_page_next(p) <= p->limit_ns;
}

static enum sample_end walk(struct task *t, struct sample *x, int *status)
{
	const unsigned lead_in = t->preempt->metered.lead_in;
	struct regs r;

	for (unsigned steps = 0;;) {
		uint64_t at;
		unsigned n;
		bool ends;

		pt_getregs(t->tid, &r);
		if (steps && in_vdso(t, r.pc)) {
			x->skipped += steps;
			return SAMPLE_CLOCK_READ;
		}
		if (!steps && begins_quick_read(t, &r) && block_run_function(&x->block, &r, status)) {
			if (*status)
				return SAMPLE_STOP;
			continue;
		}
		n = block_run(&x->block, &r, lead_in + SAMPLE_STEPS - steps, status);
		if (*status)
			return SAMPLE_STOP;
		for (unsigned i = 0; i < n; i++)
			if (steps++ >= lead_in)
				note_visit(x, x->block.at[i], steps);
		if (n)
			continue;
		at = counted_address(t, r.pc);
		if (at && steps == lead_in + SAMPLE_STEPS)
			return SAMPLE_FULL;
		if (at && steps++ >= lead_in)
			note_visit(x, at, steps);
		ends = insns_get(&x->insns, t->tid, r.pc)->ends;
		if (ends && !detour_of(t, r.pc))
			return SAMPLE_SYSCALL;
		if (ends || (patch_breakpoints_at(t, r.pc) & PATCH_BIT(PATCH_SWITCH))
			    ? !switch_step(t->sim, t, &r, status)
			    : !count_pass(t->sim, t, status))
			return *status ? SAMPLE_STOP : SAMPLE_SYSCALL;
	}
}

static int by_passes(const void *a, const void *b)
{
	const struct visit *x = a, *y = b;

	if (x->passes != y->passes)
		return x->passes > y->passes ? -1 : 1;
	return x->at < y->at ? -1 : 1;
}

static bool has_meter(const struct meters *all, uint64_t at)
{
	for (unsigned i = 0; i < all->n; i++)
		if (all->v[i].at == at)
			return true;
	return false;
}

/*
 * The bytes that a meter replaces at `at`; 0: it can have none. Other counters do not move it. If one has its jump at
 * that instruction, the meter takes the jump over, and its trampoline leads to the other's. Generated code is never
 * patched.
 */
static unsigned meter_window(struct sim *s, const struct task *t, uint64_t at)
{
	unsigned char code[15];
	const long got = gm_read_some(t->tid, code, at, sizeof code);
	uint64_t start;
	const enum patch_owner owner = patch_owner_at(t, at, &start);
	const bool shared = patches_cooperate(s) && owner >= PATCH_SITE && owner <= PATCH_SWITCH_JUMP;

	if (!(shared ? got > 0 && detour_fits(code, (size_t)got) : detour_length(t, at)) || !is_file_code(s, t, at))
		return 0;
	if (owner == PATCH_SWITCH_JUMP && start != at)
		switch_give_up_jump(t, start);
	else if (shared)
		return start == at ? JMP_LEN : 0;
	return detour_length(t, at);
}

/* The most frequent instruction has the shortest distance, so a change of the loop overestimates the work least. */
static void put_meter(struct sim *s, struct task *t, struct sample *x)
{
	enum { TRIES_MAX = 64 }; /* each may read the process's mappings */
	struct meters *all = meters_of(t);

	qsort(x->visit, x->n, sizeof *x->visit, by_passes);
	for (const struct visit *v = x->visit; v < x->visit + MIN(x->n, (size_t)TRIES_MAX); v++) {
		unsigned length;

		if (v->passes < PASSES_MIN || has_meter(all, v->at))
			return;
		length = meter_window(s, t, v->at);
		if (!length)
			continue;
		if (detour_put(s, t, v->at, length, FIRST_COUNTER + all->n)) {
			s->page->meter_left[all->n] = -1;
			all->v[all->n++] = (struct meter){
				v->at, MIN((v->last - v->first) / (v->passes - 1), (unsigned)DISTANCE_MAX)};
		}
		return;
	}
}

static void forget_visits(struct sample *x)
{
	map_clear(&x->index);
	x->n = 0;
}

/* Most programs take a first sample, so that one stays short. */
static bool is_thorough(const struct sim *s, const struct task *t)
{
	return busy_has_one_rule(s) && meters_of(t)->samples > 1;
}

static bool may_skip_read(const struct sim *s, const struct task *t, unsigned reads, unsigned steps)
{
	if (is_thorough(s, t))
		return reads < READS_SKIPPED && steps < SKIPPED_STEPS;
	return run_has(s->cfg, BEHAVIOUR_SPARSE_METER_SAMPLES) && reads < FIRST_READS_SKIPPED &&
	       steps < FIRST_SKIPPED_STEPS;
}

/* Begins again after a clock read. */
static enum sample_end walk_past_reads(struct sim *s, struct task *t, struct sample *x, int *status)
{
	enum sample_end end = walk(t, x, status);

	for (unsigned reads = 0; end == SAMPLE_CLOCK_READ && may_skip_read(s, t, reads, x->skipped); reads++) {
		forget_visits(x);
		end = walk(t, x, status);
	}
	return end;
}

/* Returns true if the time slice has outlasted the sample, in the code of a file, and no loop is in generated code. */
static bool take_sample(struct sim *s, struct task *t, unsigned walks, int *status)
{
	struct metered *m = &t->preempt->metered;
	struct count_held held;
	enum sample_end end;
	struct sample *x;
	bool outlasted;

	if (!count_hold(s, t, &held, status))
		return false;
	x = xnew(struct sample);
	insns_init(&x->insns);
	x->insns.hidden = PATCH_BREAKPOINTS;
	block_begin(&x->block, t, &x->insns);
	sim_hold_signals(true); /* every stop is waited for */
	end = walk_past_reads(s, t, x, status);
	while (--walks && end == SAMPLE_FULL) {
		forget_visits(x);
		end = walk(t, x, status);
	}
	sim_hold_signals(false);
	count_release(s, t, &held, status);
	m->slices_due = end == SAMPLE_SYSCALL && m->slices_due ? m->slices_due - 1 : 0;
	outlasted = end == SAMPLE_FULL && !*status && is_file_code(s, t, x->visit[0].at);
	if (end == SAMPLE_FULL && !*status) {
		put_meter(s, t, x); /* it puts the most frequent instruction first */
		outlasted = outlasted && (x->visit[0].passes < PASSES_MIN || is_file_code(s, t, x->visit[0].at));
		m->stride = 0;
		s->page->limit_ns = s->page->boot_ns; /* the next read is a reading */
	}
	insns_clear(&x->insns);
	map_clear(&x->index);
	free(x);
	return outlasted;
}

bool meter_sample(struct sim *s, struct task *t, int *status)
{
	const struct metered *m = &t->preempt->metered;

	/* A child of vfork shares the code, but not the table of trampolines. */
	if (!m->slices_due || !m->limit_ns || meters_of(t)->n == METER_COUNTERS || t->thread->proc->mm->refs > 1 ||
	    (t->park != PARK_NOTIFY && !t->steppable))
		return true;
	*status = -1;
	if (!task_hold(s, t, status))
		return false;
	s->interrupt_wanted = false; /* a request of the watchdog has ended in the same stop */
	t->park = PARK_STOP;
	t->steppable = true;
	/* A time slice that outlasts a sample may be much longer, and spend most of its time elsewhere. */
	for (unsigned deeper = 0; take_sample(s, t, deeper ? DEEPER_WALKS : 1, status); deeper++)
		if (deeper == DEEPER_SAMPLES || !is_thorough(s, t) || meters_of(t)->n == METER_COUNTERS)
			break;
	return !*status;
}

/* ---- the wall-clock limit ---- */

/* The process has computed far more than its meters have measured, and was not preempted as a busy loop. */
static bool outruns_clock(const struct sim *s, const struct task *t)
{
	/* A loop of syscalls uses less CPU time for each virtual second, and a metered loop for each counted one. */
	enum { TIMES_VIRTUAL = 10, TIMES_COUNTED = 10 };
	const int64_t cpu_ns = task_cpu_ms(t) * 1000000;

	return !t->preempt->counted.turns && cpu_ns / TIMES_VIRTUAL > sim_elapsed_ns(s) &&
	       cpu_ns / TIMES_COUNTED > meters_of(t)->counted_ns;
}

/* Why no meter counts the code in which the limit has found the thread; NULL if one could, or it is in a syscall. */
static const char *why_uncounted_here(struct sim *s, struct task *t)
{
	const char *why = why_unmetered(s, t);
	struct regs r;

	if (t->park != PARK_STOP)
		return NULL;
	pt_getregs(t->tid, &r);
	if (regs_syscall(&r) >= 0 || in_vdso(t, r.pc))
		return NULL;
	return why || detour_is_ours(t, r.pc) || is_file_code(s, t, r.pc) ? why : "in generated code";
}

static const char *why_outrunning(const struct sim *s, const struct task *t)
{
	if (!meters_of(t)->n && vclock_next(&s->kern.clock) != VCLOCK_NEVER)
		return "between syscalls, unless the thread reads the clock often without blocking";
	return meters_of(t)->samples ? "in a loop that has no meter" : NULL;
}

void meter_hint_timeout(struct sim *s, struct task *t)
{
	const char *why;

	if (!run_has(s->cfg, BEHAVIOUR_STARVED_WORK_TAKES_TIME) || t->exited ||
	    !(sim_clock_reads(s) || t->preempt->metered.has_read))
		return;
	why = why_uncounted_here(s, t);
	if (!why && outruns_clock(s, t))
		why = why_outrunning(s, t);
	if (why)
		buf_addf(&s->res->hints,
			 "thread %d was computing, and simrun does not count computation as virtual time %s; if the "
			 "program is busy until a deadline, let it sleep or limit its iterations\n",
			 t->thread->tid, why);
}
