/*
 * Recognises failures that show only that a client gave up. A hunt deliberately injects some faults that outlast a
 * correct client's retries: those with lasts=retries, and those with fault_spec.may_exhaust_client. Such a run has no
 * verdict. The hunt records its choice in run_config.giving_up, so the same faults excuse nothing if the user gives
 * them.
 */
#ifndef JUDGE_GIVING_UP_H
#define JUDGE_GIVING_UP_H

#include "run/config/plan/plan.h"
#include "run/run.h"

/* The length of an outage that any test must get through, however short its workload is; and the longest that a hunt
 * injects. */
#define USUAL_OUTAGE_NS INT64_C(10000000000)
#define LONGEST_OUTAGE_NS INT64_C(120000000000)

enum giving_up {
	GIVING_UP_NO,
	GIVING_UP_POSSIBLE, /* only further runs can decide (search/explain/lasting.h); until then it is a failure */
	GIVING_UP_CERTAIN,
};

/* How a run has failed: not through a client alone, at a client's check, or at an error that an outage causes. */
enum client_end { END_NOT_BY_CLIENT, END_AT_CHECK, END_AT_OUTAGE_ERROR };

/* Returns whether the plan has a fault under which a correct client may give up. */
bool plan_may_outlast_client(const struct plan *plan);
/* Returns whether the run's failure only means that the driver or a workload gave up. */
enum giving_up giving_up_of(const struct run_config *cfg, const struct run_result *res);
/*
 * Returns whether the run's only failure is that of a driver which did not retry a request that a fault had broken.
 * Mere delays do not count, because a failure under them shows a race.
 */
bool fails_for_missing_retry(const struct run_config *cfg, const struct run_result *res);
/* Turns the failed run into one without a verdict. */
void giving_up_apply(struct run_result *res);
/*
 * Takes the verdict from a failed run if a dependency has not recovered from a power loss that a hunt chose. The
 * dependency's own recovery is not under test.
 */
void giving_up_on_dependency(const struct run_config *cfg, struct run_result *res);

/* Returns whether a hunt has chosen the fault as an outage that outlasts the program's timeouts. */
bool fault_is_long_outage(const struct fault_spec *f);
bool is_workload(const struct run_config *cfg, const char *node);
/* Returns how the driver or a workload has failed, if that is the run's only failure. */
enum client_end client_end_of(const struct run_config *cfg, const struct run_result *res);
/* Returns the long outage among the run's `applied` faults during which, or soon after which, it failed; or NULL. */
const struct plan_entry *awaited_outage(const struct run_result *res, const struct plan *applied);
/* Returns whether the fault is a long outage, and the run failed although the servers had had time to recover from it.
 */
bool fails_after_recovery(const struct run_result *res, const struct plan_entry *outage);

#endif
