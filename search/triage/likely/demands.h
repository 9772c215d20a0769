/* What the run of a find has, besides a stall, that a test's native runs may lack. likelihood.h rates it. */
#ifndef HUNT_LIKELY_DEMANDS_H
#define HUNT_LIKELY_DEMANDS_H

#include "engine/trial/trial.h"
#include "run/result/cause.h"

struct demands {
	int64_t holds_ns;   /* the sum of its switches' holds */
	int64_t message_ns; /* the longest delay of one message */
	int64_t fault_ns;   /* the longest delay by another fault */
	bool stalls_reply;  /* its stall is that of a reply */
	bool outage;        /* a fault that is no delay */
	bool reordered;     /* an order of tests that the project's command does not produce */
	bool are_needed;    /* the run has passed without outages, and with the delays of a likely find */
};

struct demands demands_of_run(struct trial *t);
/* The run has been shrunk to this plan, and has these causes. */
void demands_shrink(struct demands *d, const struct plan *plan, const struct causes *causes);
/* Removes the plan's outages, and shortens its delays to the limits. */
void demands_limit_plan(struct plan *plan, int64_t delay_ns, int64_t message_ns);

json_t *demands_json(const struct demands *d);
/* `j` may be NULL. */
struct demands demands_from_json(const json_t *j);

#endif
