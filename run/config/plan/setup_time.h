/* Faults at the two ends of the fault phase: event=setup_complete,lag=TIME and event=faults_end. */
#ifndef CONFIG_PLAN_SETUP_TIME_H
#define CONFIG_PLAN_SETUP_TIME_H

#include "run/config/fault_spec.h"

#include <string.h>

#define SETUP_EVENT "setup_complete"
#define FAULTS_END_EVENT "faults_end"

static inline bool fault_is_last(const struct fault_spec *f)
{
	return f->trigger.type == TRIGGER_EVENT && !strcmp(f->trigger.text, FAULTS_END_EVENT);
}

/* Its lag may be 0. */
static inline bool fault_counts_from_setup(const struct fault_spec *f)
{
	return f->trigger.type == TRIGGER_EVENT && !strcmp(f->trigger.text, SETUP_EVENT) && !f->on && !f->has_when;
}

static inline bool fault_follows_setup(const struct fault_spec *f)
{
	return fault_counts_from_setup(f) && f->trigger.lag_ns;
}

/* Its at=, since=, or time after set-up; -1 if it has none. */
static inline int64_t fault_given_time(const struct fault_spec *f)
{
	return fault_counts_from_setup(f) ? f->trigger.lag_ns : fault_spec_given(f, fault_spec_time_key(f));
}

/* The lag of a fault that follows set-up, and at_ns of any other. */
static inline int64_t *fault_planned_time(struct fault_spec *f)
{
	return fault_follows_setup(f) ? &f->trigger.lag_ns : &f->at_ns;
}

#endif
