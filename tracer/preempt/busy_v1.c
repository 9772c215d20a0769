#include "tracer/preempt/busy_v1.h"

#include "base/mem.h"
#include "tracer/core/vtime.h"
#include "tracer/preempt/state.h"
#include "tracer/preempt/wait_proof.h"
#include "tracer/preempt/yield.h"

enum {
	/* Instructions, or hits of a breakpoint, before the first inspection and between two preemptions. */
	FIRST = 1 << 22,
	FIRST_HITS = 1 << 8,
	TURN = 1 << 17,
	TURN_HITS = 1 << 4,
	TURN_DOUBLINGS = 4,
	PATIENCE_MAX = 6,
	SPIN_STEPS = 1 << 13,
	HITS_MAX = 1 << 21, /* a loop that is not proven to wait cannot be counted to the end by a breakpoint */
	FAR = 1 << 16,      /* the assumed distance of two passes before the first inspection */
};

/* After so many instructions without a syscall, a thread is taken to wait. */
#define WAIT_INSNS (1ull << 34)
/* Until then it is inspected at least this often, because the distance of two passes may have grown. */
#define INSPECT_INSNS (1ull << 33)
/* About the instructions that execute in the time of one single step. */
#define STEP_INSNS (1ull << 13)

static unsigned each_pass(const struct sim *s, unsigned site)
{
	return s->preempt->sites_v1[site].each ? s->preempt->sites_v1[site].each : FAR;
}

int64_t busy_v1_first_round(const struct sim *s, const struct task *t, unsigned site)
{
	const unsigned turns = MIN(t->preempt->counted.turns, (unsigned)TURN_DOUBLINGS);
	const unsigned patience = s->preempt->sites_v1[site].patience;

	if (count_by_breakpoint(s, t, site))
		return turns ? (int64_t)TURN_HITS << turns : (int64_t)FIRST_HITS << patience;
	return (turns ? (int64_t)TURN << turns : (int64_t)FIRST << patience) / each_pass(s, site) + 1;
}

/* The distance of rare passes is expensive to measure, so that waits until the largest one seen could decide. */
static bool may_be_long(const struct sim *s, const struct task *t, unsigned site)
{
	const uint64_t passes = t->preempt->counted.at[site].passes + (uint64_t)t->preempt->counted.at[site].round;
	const unsigned apart = s->preempt->sites_v1[site].apart;

	return !apart || passes * apart >= WAIT_INSNS / 4;
}

static void inspect(struct sim *s, struct task *t, unsigned site, struct wait_proof *p)
{
	const struct wait_question q = {
		.site = count_address(t, site), .steps = PROOF_STEPS_MAX, .far = may_be_long(s, t, site)};
	struct busy_site_v1 *b = &s->preempt->sites_v1[site];
	struct count_held held;

	if (!count_hold(s, t, &held, &p->status))
		return;
	wait_proof(s, t, &q, p);
	count_release(s, t, &held, &p->status);
	if (!p->status && !b->each)
		b->each = b->apart = p->each ? p->each : FAR;
	b->apart = MAX(b->apart, p->each);
}

static void preempt(struct sim *s, struct task *t, unsigned site, int64_t work_ns)
{
	t->preempt->counted.turns++;
	count_next_round(s, t, site, busy_v1_first_round(s, t, site));
	t->park = PARK_STOP;
	t->steppable = true;
	dispatch_turn(s, t, work_ns);
}

/* A thread has executed WAIT_INSNS at the site. That has starved the node, so the instructions take time. */
static void preempt_starved(struct sim *s, struct task *t, unsigned site)
{
	const unsigned turns = MIN(t->preempt->counted.turns, (unsigned)TURN_DOUBLINGS);

	if (run_has(s->cfg, BEHAVIOUR_STARVED_WORK_TAKES_TIME))
		s->preempt->sites_v1[site].patience = 0; /* it spares inspections, and there are no more */
	note_starved(s, t);
	preempt(s, t, site, (turns ? (int64_t)TURN << turns : (int64_t)FIRST) / WORK_INSNS_PER_NS);
}

/* Each pass counts as the shortest that was seen since the last syscall. If false, the next round has begun. */
static bool long_enough(struct sim *s, struct task *t, unsigned site, const struct wait_proof *p)
{
	const bool stops = count_by_breakpoint(s, t, site);
	const uint64_t round = (uint64_t)t->preempt->counted.at[site].round;
	unsigned each = t->preempt->counted.at[site].each;
	int64_t more = 2 * (int64_t)round;
	uint64_t insns;

	if (p->each)
		each = each ? MIN(each, p->each) : p->each;
	t->preempt->counted.at[site].each = each;
	if (!each)
		each = each_pass(s, site);
	t->preempt->counted.at[site].passes += round;
	insns = t->preempt->counted.at[site].passes * each;
	if (insns >= WAIT_INSNS)
		return true;
	if (stops && t->preempt->counted.at[site].passes >= HITS_MAX) {
		busy_warn_of_breakpoint(s, t);
		return true;
	}
	if (!stops)
		more = MAX(more, (int64_t)(p->steps * STEP_INSNS / each));
	count_next_round(s, t, site, MIN(more, (int64_t)(MIN(WAIT_INSNS - insns, INSPECT_INSNS) / each + 1)));
	return false;
}

bool busy_v1_expired(struct sim *s, struct task *t, unsigned site, int *status)
{
	struct busy_site_v1 *b = &s->preempt->sites_v1[site];
	struct wait_proof p;

	if (!count_matters(s, t)) {
		count_next_round(s, t, site, 2 * t->preempt->counted.at[site].round);
		return true;
	}
	if (b->waits) {
		preempt_starved(s, t, site);
		return false;
	}
	inspect(s, t, site, &p);
	*status = p.status;
	if (*status)
		return false;
	b->patience = p.waits ? 0 : MIN(b->patience + 1, (unsigned)PATIENCE_MAX);
	if (p.waits && (p.pure || !t->preempt->counted.turns) &&
	    (busy_parks_spin(s, t, p.pure ? 8 * p.period : SPIN_STEPS, status) || *status))
		return false;
	if (p.waits) {
		preempt(s, t, site, t->preempt->counted.turns ? 0 : WORK_NEW_WAIT_NS);
		return false;
	}
	if (!long_enough(s, t, site, &p))
		return true;
	b->waits = true;
	preempt_starved(s, t, site);
	return false;
}
