/* How much harm faults do. Searches begin with the least, and report a failure with the least that causes it. */
#ifndef CONFIG_PLAN_FAULT_HARM_H
#define CONFIG_PLAN_FAULT_HARM_H

#include "run/config/plan/plan.h"

struct rng;
struct scenario;

enum harm {
	HARM_NONE,
	HARM_JITTER,      /* late timers and packets, and short stalls */
	HARM_STOP,        /* SIGTERM, and the node exits in time */
	HARM_ABRUPT_STOP, /* SIGTERM, which the node does not handle */
	HARM_OUTAGE,      /* lost connections, long stalls, wrong clocks and failing syscalls */
	HARM_CRASH,
	HARM_DISK,                    /* power losses and disk errors */
	HARM_MILD = HARM_ABRUPT_STOP, /* a healthy production system has all up to this */
};

/* The least that a fault of the kind does. */
enum harm harm_of_kind(const struct fault_kind *k);
/* By its settings and its outcome. A fault without an effect counts as if it had one. */
enum harm harm_of_fault(const struct plan_entry *entry);
/* The most among the faults that had an effect. */
enum harm harm_of_plan(const struct plan *plan);
/* Removes the faults that do this harm or more. */
void harm_remove(struct plan *plan, enum harm from);

/*
 * Lowers the setting that decides the fault's harm into the mild range: to a random value, or to the highest if `r` is
 * NULL. A stop gets the scenario's grace period, or else Docker's. A kind that is never mild stays as it is.
 */
void fault_make_mild(struct fault_spec *f, const struct scenario *sc, struct rng *r);
bool fault_kind_in_preset(const struct fault_kind *k, enum fault_level preset);
/* Whether the kind tests the clients of its node, and not the node itself. */
bool fault_kind_suits_dependency(const struct fault_kind *k);

#endif
