/* What keeps a run from failing for causes that are already known. */
#ifndef HUNT_AVOIDANCE_H
#define HUNT_AVOIDANCE_H

#include "run/config/plan/plan.h"
#include "run/result/cause.h"

/* All zero avoids nothing. */
struct avoidance {
	json_t *remedy;           /* see run/result/cause.h; may be NULL */
	struct plan crash_points; /* faults that restart a node at a syscall */
	struct plan outages;      /* faults that fail a script without retries; so do longer ones */
};

/* Adds a remedy of the causes. If they have none, it adds the last crash point of the plan, if there is one. */
void avoidance_learn(struct avoidance *a, const struct causes *causes, const struct plan *plan);
/* For the plan of a run that is known to have failed for a restart: adds its crash point, if it has no other restart.
 */
void avoidance_learn_only_point(struct avoidance *a, const struct plan *applied);
/* If only one fault of the plan had an effect, and that is an outage of certain nodes, adds it. */
void avoidance_learn_outage(struct avoidance *a, const struct plan *applied);
/* Whether the plan has faults that `given` lacks, and all of them are such outages. */
bool avoidance_leaves_nothing(const struct avoidance *a, const struct plan *plan, const struct plan *given);
void avoidance_merge(struct avoidance *into, const struct avoidance *other);
bool avoidance_is_empty(const struct avoidance *a);
/* Removes the outages and the faults at the crash points from the plan, except those that `given` has too. */
void avoidance_prune(const struct avoidance *a, struct plan *plan, const struct plan *given);
/* Appends one printable line without its end, such as "-durable 'create:data/log'". */
void avoidance_describe(const struct avoidance *a, struct buf *out);
void avoidance_clear(struct avoidance *a);

#endif
