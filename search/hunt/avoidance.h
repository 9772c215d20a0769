/* What keeps a run from failing for causes that are already known. */
#ifndef HUNT_AVOIDANCE_H
#define HUNT_AVOIDANCE_H

#include "run/config/plan/plan.h"
#include "run/result/cause.h"

/* The remedies and the faults to leave out for the known causes. A zeroed one avoids nothing. */
struct avoidance {
	json_t *remedy;           /* the options that fix the known causes (run/result/cause.h); may be NULL */
	struct plan crash_points; /* faults that restart a node at a syscall */
	struct plan outages;      /* outages that a script without retries did not survive; longer ones count too */
	struct strvec actions;    /* the names of actions that cause a failure by themselves */
};

/*
 * Records in *a how later runs can avoid a failure with these causes and this plan: by a remedy of the causes or, if
 * they have none, by leaving out the last crash point of the plan. It records no crash point of a long chain of faults
 * (plan_is_chain()), or of a plan with a disk error, where the restart only leads to that error or shows its damage.
 */
void avoidance_learn(struct avoidance *a, const struct causes *causes, const struct plan *plan);
/*
 * Makes later runs avoid the crash point of a run that failed because of a restart, if all restarts of its plan
 * `applied` were at that one point.
 */
void avoidance_learn_only_point(struct avoidance *a, const struct plan *applied);
/*
 * Makes later runs avoid an outage of a node or link that a run did not survive. It does so only if the outage is the
 * sole effective fault of the run's plan `applied`, and names its nodes.
 */
void avoidance_learn_outage(struct avoidance *a, const struct plan *applied);
/* Makes later runs avoid an action, if it is the only fault of the shrunk plan. */
void avoidance_learn_action(struct avoidance *a, const struct plan *plan);
/*
 * Returns whether all faults that the hunt has added to the user's plan `given` are outages that *a says to avoid, so
 * that the run would test nothing without them. Returns false if the hunt has added none.
 */
bool avoidance_leaves_nothing(const struct avoidance *a, const struct plan *plan, const struct plan *given);
void avoidance_merge(struct avoidance *into, const struct avoidance *other);
bool avoidance_is_empty(const struct avoidance *a);
/*
 * Removes from the plan the faults that are known to cause a failure: the outages, the actions and the restarts at
 * crash points that *a lists. The user's own faults, which are in `given`, stay.
 */
void avoidance_prune(const struct avoidance *a, struct plan *plan, const struct plan *given);
/*
 * Appends the remedies and the omitted faults with which later runs avoid known failures, such as "-durable
 * 'create:data/log'". The text is one printable line without a newline.
 */
void avoidance_describe(const struct avoidance *a, struct buf *out);
void avoidance_clear(struct avoidance *a);

#endif
