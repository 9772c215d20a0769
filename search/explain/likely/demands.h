/*
 * The demands of a find are the disturbances of its run, apart from a stall, that a test's native runs may lack.
 * likelihood.h rates them.
 */
#ifndef SEARCH_EXPLAIN_LIKELY_DEMANDS_H
#define SEARCH_EXPLAIN_LIKELY_DEMANDS_H

#include "run/result/cause.h"
#include "trial/trial.h"

struct demands {
	int64_t holds_ns;   /* the total time for which the run's switches preempt threads */
	int64_t message_ns; /* the longest delay of one message */
	int64_t fault_ns;   /* the longest delay by another fault */
	bool stalls_reply;  /* the find's stall delays a reply, and not a thread or the disk */
	bool outage;        /* the run has a fault that does more than delay */
	bool reordered;     /* the run has an order of tests that the project's command does not produce */
	bool are_needed; /* the run has passed when its outages were removed and its delays cut to the likely limits */
};

struct demands demands_of_run(struct trial *t);
/*
 * Recomputes *d, the delays and outages that a failure needs, after its run has been shrunk to this plan and these
 * causes.
 */
void demands_shrink(struct demands *d, const struct plan *plan, const struct causes *causes);
/*
 * Removes the plan's faults that do more than delay. It shortens delays of messages to `message_ns`, and other delays
 * to `delay_ns`.
 */
void demands_limit_plan(struct plan *plan, int64_t delay_ns, int64_t message_ns);

json_t *demands_json(const struct demands *d);
/*
 * Parses the record of the delays and outages that a failure needs, as demands_json() has written it. All members are
 * zero if `j` is NULL.
 */
struct demands demands_from_json(const json_t *j);

#endif
