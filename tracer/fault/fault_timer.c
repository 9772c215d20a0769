/*
 * Late timers. Two timers race only if they fire within a round trip of each other, which a random delay almost never
 * achieves. So a late timer is delayed until a timer of another process fires, as under a real kernel's timer
 * coalescing.
 */
#include "base/mem.h"
#include "run/result/trace/events.h"
#include "tracer/core/trace.h"
#include "tracer/fault/fault_effects.h"
#include "tracer/fault/fault_engine.h"

enum { WAIT_SHARE = 4, LONE_DELAY_NS = 1000000, TRACED_MAX = 20 };

bool fault_late_start(struct faults *fs, struct fault *f)
{
	struct nodehost *h = node_host(f->node);

	if (h->late_timers)
		return false;
	h->late_timers = f;
	return true;
}

void fault_late_stop(struct faults *fs, struct fault *f)
{
	node_host(f->node)->late_timers = NULL;
}

/*
 * Returns a random thread of another process whose timed wait ends by until_ns, or NULL. The probability grows with the
 * thread's timeout, because short waits are mostly polls.
 */
static struct thread *choose_partner(struct fault *f, const struct proc *own, int64_t until_ns)
{
	struct thread *chosen = NULL;
	uint64_t total = 0;

	list_each(p, &f->fs->s->kern.proc_list, struct proc, in_kern)
		list_each(other, &p->threads, struct thread, in_proc) {
			const uint64_t weight = 1 + (uint64_t)(other->timeout_ns / NS_PER_MS);

			if (p == own || !other->sleeps || !timer_armed(&other->deadline) ||
			    other->deadline.at_ns > until_ns)
				continue;
			total += weight;
			if (rng_below(&f->rng, total) < weight)
				chosen = other;
		}
	return chosen;
}

int64_t fault_timer_lateness(struct sim *s, const struct proc *p, int64_t timeout_ns)
{
	struct fault *f = s->faults ? node_host(sim_node_of(s, p))->late_timers : NULL;
	const int64_t now_ns = s->kern.clock.now_ns;
	struct thread *partner;
	int64_t most_ns, by_ns;

	if (!f || timeout_ns < NS_PER_MS)
		return 0;
	most_ns = MIN(fault_spec_number(&f->spec, "by"), timeout_ns / WAIT_SHARE);
	partner = choose_partner(f, p, vclock_add(now_ns, most_ns));
	by_ns = partner ? partner->deadline.at_ns - now_ns
			: rng_range(&f->rng, 1, MIN(most_ns, (int64_t)LONE_DELAY_NS));
	if (by_ns <= 0)
		return 0;
	fault_did(f, EFFECT_TIMERS_DELAYED, 1);
	if (!partner)
		return by_ns;
	partner->timeout_ns = 0;
	if (f->told++ < TRACED_MAX)
		sim_event(s, p, TRACED_FAULT_HITS "a timer fires %.6fs late, together with one of %s", f->spec.id,
			  (double)by_ns / NS_PER_S, sim_node_of(s, partner->proc)->name);
	return by_ns;
}

bool fault_defers_deadline(struct kern *k, struct thread *t)
{
	const int64_t by_ns = t->sleeps ? fault_timer_lateness(k->host, t->proc, t->timeout_ns) : 0;

	if (!by_ns)
		return false;
	thread_wait_until(k, t, vclock_add(k->clock.now_ns, by_ns));
	t->timeout_ns = 0;
	return true;
}
