/* Timer slack for loops of very short waits, and -throttle for loops of empty polls (docs/design/time.md). */
#include "tracer/core/vtime.h"

#include "arch/syscall.h"
#include "base/mem.h"
#include "kernel/abi/syscalls.h"
#include "run/behaviour.h"
#include "tracer/core/sim.h"

#include <errno.h>

/* Stored runs depend on these values. */
enum {
	EXACT_WAITS = 64,
	STORM_WAITS = 1000,
	DOUBLING_WAITS = 100, /* with -throttle, the slack of a storm doubles after each so many */
	DOUBLINGS_MAX = 8,
	LOOP_GAP_NS = 1000000, /* a later wait or poll begins a new loop */
	STORM_POLLS = 10000,   /* a program may poll a fixed number of times before it sleeps */
	POLL_DOUBLINGS_MAX = 7,
};

/*
 * Records one round of a storm that has already lasted for `rounds`. Returns how often -throttle doubles the length of
 * this round, or -1 if the run is not throttled now.
 */
static int64_t storm_doublings(struct sim *s, int64_t rounds, int64_t most)
{
	int64_t doublings = -1;

	s->throttle.calm_from_ns = sim_elapsed_ns(s) + 1;
	if (s->cfg->throttle && sim_elapsed_ns(s) >= s->cfg->throttle_from_ns)
		doublings = MIN(rounds / DOUBLING_WAITS, most);
	s->res->storm_waits += 1U << MAX(doublings, (int64_t)0);
	return doublings;
}

/*
 * Linux's timer fires between the deadline and the deadline plus the slack, even if the first has just passed.
 * Real-time threads have no slack (PR_SET_TIMERSLACK in prctl(2)).
 */
int64_t slack_deadline(struct call *c, int64_t at_ns)
{
	const struct thread_attrs *attrs = &c->thread->attrs;
	const int64_t slack_ns = (int64_t)MIN(attrs->timerslack_ns ?: UINT64_MAX, (uint64_t)SLACK_DEFAULT_NS);
	const int64_t now_ns = c->k->clock.now_ns;
	struct task_time *time = &c->task->time;
	int64_t doublings = 0;

	if (c->tries || at_ns <= now_ns - slack_ns || at_ns - slack_ns >= now_ns || attrs->rt_prio ||
	    !run_has(c->sim->cfg, BEHAVIOUR_TIMER_SLACK))
		return at_ns;
	if (now_ns - time->short_wait_end_ns > LOOP_GAP_NS)
		time->short_waits = 0;
	if (++time->short_waits >= STORM_WAITS)
		doublings = storm_doublings(c->sim, time->short_waits - STORM_WAITS, DOUBLINGS_MAX);
	if (time->short_waits > EXACT_WAITS)
		at_ns = vclock_add(at_ns, slack_ns << MAX(doublings, (int64_t)0));
	return time->short_wait_end_ns = at_ns;
}

int64_t slack_absolute(const struct call *c, int64_t deadline_ns)
{
	return vclock_add(deadline_ns, c->sim->cfg->wake_delay_ns);
}

/* ---- empty polls ---- */

/* Returns whether the syscall has looked for something, has found nothing, and has returned without waiting. */
static bool is_empty_poll(const struct call *c, int64_t result)
{
	if (c->tries > 1)
		return false;
	switch (c->nr) {
	case SYS_poll:
	case SYS_ppoll:
	case SYS_select:
	case SYS_pselect6:
	case SYS_epoll_wait:
	case SYS_epoll_pwait:
	case SYS_epoll_pwait2:
	case SYS_io_getevents:
	case SYS_io_pgetevents:
	case SYS_wait4:
		return !result;
	case SYS_io_uring_enter: /* it has submitted nothing, and has asked for no completion or got none */
		return result == -ETIME || (!result && !(uint32_t)c->arg[2]);
	default:
		return result == -EAGAIN;
	}
}

/* Returns whether a polling loop may make this syscall between its polls without having done any work. */
static bool accompanies_polls(const struct call *c, int64_t result)
{
	return (c->row && (c->row->flags & SYSF_CLOCK)) || c->nr == SYS_sched_yield || c->nr == SYS_rt_sigprocmask ||
	       (c->nr == SYS_futex && result <= 0);
}

/* The poll keeps its result and only returns late, as if the thread had lost its CPU. So it never gets EINTR. */
void slack_after_call(struct call *c, int64_t result)
{
	const int64_t now_ns = c->k->clock.now_ns;
	struct task_time *time = &c->task->time;
	int64_t doublings;

	if (accompanies_polls(c, result))
		return;
	if (!is_empty_poll(c, result) || !run_has(c->sim->cfg, BEHAVIOUR_THROTTLES_EMPTY_POLLS)) {
		time->empty_polls = 0;
		return;
	}
	if (now_ns - time->empty_poll_end_ns > LOOP_GAP_NS)
		time->empty_polls = 0;
	time->empty_poll_end_ns = now_ns;
	if (++time->empty_polls < STORM_POLLS)
		return;
	doublings = storm_doublings(c->sim, time->empty_polls - STORM_POLLS, POLL_DOUBLINGS_MAX);
	if (doublings < 0)
		return;
	charge_spin(c->sim, c->task, (int64_t)WORK_SYSCALL_NS << doublings);
	time->empty_poll_end_ns = time->busy_until_ns;
}
