/* What faults mean for a program that is blocked at the end of a duration. This file only reads the state of the run.
 */
#include "tracer/fault/fault_engine.h"

#include "netsim/net.h"

static const bool only_changes_timing[EFFECTS] = {
	[EFFECT_TURNS_HELD] = true,      [EFFECT_CALLS_SHORTENED] = true, [EFFECT_CALLS_INTERRUPTED] = true,
	[EFFECT_CALLS_DELAYED] = true,   [EFFECT_PICKS_PASSED] = true,    [EFFECT_PACKETS_HELD] = true,
	[EFFECT_PACKETS_DELAYED] = true, [EFFECT_WRITES_HELD] = true,     [EFFECT_CLOCK_READS] = true,
	[EFFECT_TIMERS_MOVED] = true,
};

/* A delay loses datagrams too, if the receiver's queue fills up or its port is not bound in time. */
bool fault_may_have_lost_message(const struct sim *s)
{
	if (!s->faults)
		return false;
	list_each(f, &s->faults->all, struct fault, link)
		for (int e = 0; e < EFFECTS && !(f->spec.kind->flags & KIND_NO_FAULT); e++)
			if (f->effect[e] && (!only_changes_timing[e] || s->net->rejected_dgram))
				return true;
	return false;
}

bool fault_holds_messages(const struct sim *s)
{
	if (!s->faults)
		return false;
	list_each(f, &s->faults->all, struct fault, link)
		if (f->state == FAULT_ACTIVE && f->effect[EFFECT_WRITES_HELD] && net_has_unsent_data(s->net))
			return true;
	return !list_empty(&s->net->link_held);
}

size_t fault_window_timers(const struct sim *s)
{
	size_t count = 0;

	if (!s->faults)
		return 0;
	list_each(f, &s->faults->all, struct fault, link)
		if (f->state == FAULT_ACTIVE && (f->spec.kind->flags & KIND_WINDOW))
			count += timer_armed(&f->timer) + (f->step_timer && timer_armed(f->step_timer));
	return count;
}
