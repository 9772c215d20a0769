/* Timer slack for loops of very short waits (docs/design/time.md). */
#include "tracer/core/vtime.h"

#include "base/mem.h"
#include "run/behaviour.h"
#include "tracer/core/sim.h"

/* Stored runs depend on these values. */
enum {
	EXACT_WAITS = 64,
	STORM_WAITS = 1000,
	DOUBLING_WAITS = 100, /* with -throttle, the slack of a storm doubles after each so many */
	DOUBLINGS_MAX = 8,
	LOOP_GAP_NS = 1000000, /* a later wait begins a new loop */
};

static int64_t storm_doublings(struct sim *s, int64_t waits)
{
	int64_t doublings = 0;

	if (waits < STORM_WAITS)
		return 0;
	s->throttle.calm_from_ns = sim_elapsed_ns(s) + 1;
	if (s->cfg->throttle && sim_elapsed_ns(s) >= s->cfg->throttle_from_ns)
		doublings = MIN((waits - STORM_WAITS) / DOUBLING_WAITS, (int64_t)DOUBLINGS_MAX);
	s->res->storm_waits += 1U << doublings;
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

	if (c->tries || at_ns <= now_ns - slack_ns || at_ns - slack_ns >= now_ns || attrs->rt_prio ||
	    !run_has(c->sim->cfg, BEHAVIOUR_TIMER_SLACK))
		return at_ns;
	if (now_ns - time->short_wait_end_ns > LOOP_GAP_NS)
		time->short_waits = 0;
	if (++time->short_waits > EXACT_WAITS)
		at_ns = vclock_add(at_ns, slack_ns << storm_doublings(c->sim, time->short_waits));
	return time->short_wait_end_ns = at_ns;
}

int64_t slack_absolute(const struct call *c, int64_t deadline_ns)
{
	return vclock_add(deadline_ns, c->sim->cfg->wake_delay_ns);
}
