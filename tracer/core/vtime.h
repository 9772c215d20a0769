/* The time model: what syscalls, clock reads, busy waits and computation cost in virtual time (docs/design/time.md). */
#ifndef TRACER_CORE_VTIME_H
#define TRACER_CORE_VTIME_H

#include "tracer/core/sim.h"

enum {
	/* The first wait of a thread that is taken off the CPU. Later waits are multiples of it. */
	WAIT_UNIT_NS = 1000,

	/* Work: the virtual time that something takes on a starved node. Each is near what it costs to simulate. */
	WORK_SYSCALL_NS = 8000,
	WORK_PROCESS_NS = 250000,        /* fork, clone or exec */
	WORK_NEW_WAIT_NS = 1000000,      /* a busy wait begins */
	WORK_REPEATED_WAIT_NS = 16000000, /* a thread returns to the busy wait that it was in before its last syscall */
	WORK_INSNS_PER_NS = 2,           /* one instruction in each cycle of the TSC */
};

/* What enters the hash for one completed call, without padding. */
struct call_record {
	int64_t time_ns;
	uint32_t node, pid, tid, nr;
	uint64_t arg[6];
	int64_t result;
	uint64_t clock_reads;
};

/* ---- the clock page ---- */

/* The thread is about to run: sets the time, the cost of a read, and the end of its time slice. */
void load_clock(struct sim *s, struct task *t);
/* How often the running thread has read the clock since it was resumed. */
static inline int64_t sim_clock_reads(const struct sim *s)
{
	return s->page->reads - s->reads_before;
}
/* The vDSO asks the supervisor when it would come to the end of the thread's turn, or to a timer. */
static inline bool may_not_read_on(const struct sim *s)
{
	return !s->reads_trap && clock_page_next(s->page) > s->page->limit_ns;
}
/* Moves the run's clock to where the thread's reads of the clock page have taken it. Returns their number. */
uint64_t absorb_reads(struct sim *s, struct task *t);

/* ---- costs ---- */

/* The CPU time that the thread may use until a timer or RLIMIT_CPU expires. VCLOCK_NEVER: nothing waits for it. */
int64_t cpu_time_left(const struct sim *s, const struct task *t);
/* The syscall in task.call. */
void charge_call(struct sim *s, struct task *t);
/* Adds task.time.computed_ns to the node's backlog. True: the work takes time, so the thread is busy. */
bool charge_computation(struct sim *s, struct task *t);
/* The thread is busy for so much longer, but uses no CPU time. */
void charge_io(struct sim *s, struct task *t, int64_t ns);
/* The thread is busy for so much longer, and that counts as its CPU time. */
void charge_spin(struct sim *s, struct task *t, int64_t ns);
/* Blocks the running thread if it is busy. A signal does not end that. */
bool wait_while_busy(struct sim *s, struct task *t);
void dispatch_pause(struct sim *s, struct task *t, int64_t ns); /* a trapped loop of PAUSEs, that long */
void dispatch_clock_insn(struct sim *s, struct task *t); /* a trapped TSC read: counts as a clock call */

/* ---- between syscalls ---- */

/* Adds an event that is no syscall to the run's hash. */
void hash_event(struct sim *s, struct task *t, uint32_t nr, uint64_t reads);
/* Blocks the thread for wait_ns. */
void give_way(struct sim *s, struct task *t, int64_t wait_ns, const char *why);
/* The same for a thread in a loop, which counts as its CPU time. On a starved node it lasts at least work_ns. */
void go_round(struct sim *s, struct task *t, int64_t wait_ns, int64_t work_ns, const char *why);
/* The thread has computed for so long that its node is starved. */
void note_starved(struct sim *s, const struct task *t);

/* Sets the wall clock to the run's date, plus the time since its start. */
void set_run_date(struct sim *s);

/* ---- slack.c ---- */

enum { SLACK_DEFAULT_NS = 50000 };

/* When a wait ends that the syscall has asked to end at this time of the run's clock. Call it once in each try. */
int64_t slack_deadline(struct call *c, int64_t at_ns);
/* A relative wait is late by the cost of its syscall. This gives an absolute deadline the run's wake_delay_ns. */
int64_t slack_absolute(const struct call *c, int64_t deadline_ns);
/* The syscall has this result. With -throttle, a thread in a long loop of empty polls becomes busy for a while. */
void slack_after_call(struct call *c, int64_t result);

#endif
