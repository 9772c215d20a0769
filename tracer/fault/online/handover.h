/*
 * The handover: partitions that let a cluster show what one member has lost in a power loss.
 *
 * A cluster loses a write that one member forgot only if a majority can form without any member that still has it. So
 * the largest minority is isolated at most times, and misses the writes. When one of the other members loses power, the
 * isolation moves to the rest of them. The member that forgot and those that never knew are then the majority.
 */
#ifndef TRACER_FAULT_ONLINE_HANDOVER_H
#define TRACER_FAULT_ONLINE_HANDOVER_H

#include "tracer/fault/online/online.h"

/* The state of the handover, initially all zero. Sets of nodes have one bit for each node index. */
struct handover {
	uint64_t members, isolated;
	unsigned nnodes;             /* the run's number of nodes when `members` was computed */
	struct fault *partition;     /* the latest; or NULL */
	int64_t starts_ns;           /* of that partition, on the run's clock */
	unsigned skipped_syncs_left; /* the number of syncs that must still pass before the next fault */
	unsigned char last_receiver[ONLINE_NODES_MAX]; /* the index of the member to which each has last sent; or 0 */
};

/*
 * Records that the calling node sends to `peer`, and at random begins a partition. Returns whether both nodes are
 * members of the cluster.
 */
bool handover_see_send(struct handover *h, struct online *o, const struct node *peer, struct call *c,
		       const struct call_place *place);
/* Returns whether the node should get no fault now, because it is isolated or a handover is under way. */
bool handover_skips_node(const struct handover *h, const struct online *o, const struct node *n);
/*
 * Counts a sync, and returns whether it should get no fault, because a partition has just formed a new majority of the
 * cluster, which has only begun its work.
 */
bool handover_skips_sync(struct handover *h);
/*
 * Adds *spec, a power loss, for the calling node at this syscall and with the downtime of the setting `down`. It then
 * replaces the present partition by one that isolates the members which still have the lost writes. Returns the power
 * loss, or NULL, and clears *spec, as online_add() does.
 */
struct fault *handover_cut_power(struct handover *h, struct online *o, struct fault_spec *spec, struct call *c,
				 const struct call_place *place);

#endif
