/*
 * The orphan rule. A crash or a disk error leaves operations pending that no code is about to sync, the *orphans*. A
 * power loss can take them for as long as they are pending, and the node has built the most on them at the last such
 * moment. So the power fails just before the sync that would make one durable, or after some acknowledgements if no
 * such sync comes. An *acknowledgement* is a node's first send after a change of its files.
 */
#ifndef TRACER_FAULT_ONLINE_ORPHANS_H
#define TRACER_FAULT_ONLINE_ORPHANS_H

#include "tracer/fault/online/online.h"

struct sim;

/* Which of a node's pending operations the rule follows. */
enum orphan_sort {
	ORPHANS_NONE,
	ORPHANS_NAMES,  /* the changes of directories that a crash has left */
	ORPHANS_DATA,   /* the changes of files' contents that a crash has left */
	ORPHANS_FAILED, /* the writes whose sync has failed */
	ORPHANS_ERROR,  /* all up to a failed or short write; the power fails even if none is left, to force a recovery
			 */
};

/* The orphans of one node. All members are zero if it has none. */
struct orphans {
	enum orphan_sort sort;
	uint64_t last_seq;   /* no operation with a greater disk_op.seq is an orphan */
	int64_t acks_left;   /* until the power fails at the latest */
	int64_t events_left; /* the same in changes and syncs, for a node that sends nothing */
	bool has_acted;      /* the node has changed a file or sent something since the fault */
	bool has_changed;    /* it has changed a file since its last send */
	bool has_acked;
};

/* What a syscall means to the rule. */
enum orphan_event { AT_CHANGE, AT_SYNC, AT_SEND };

/* Begins to follow these operations of a node that gets a fault now, for at most `acks` acknowledgements. */
void orphans_begin(struct orphans *o, const struct sim *s, enum orphan_sort sort, int64_t acks);
/*
 * Records a syscall of the node, and returns whether its power should fail now: before a change or a sync, or after a
 * send. It clears *o and returns false if no orphan is left.
 */
bool orphans_see(struct orphans *o, struct call *c, enum orphan_event event);
/*
 * Makes the power loss *spec take the calling node's orphans, and only the operations that depend on them. If there are
 * too many sorts of them to list, or none, it takes everything pending.
 */
void orphans_lose(const struct orphans *o, struct call *c, struct fault_spec *spec);
/*
 * Returns a random downtime for the crash that begins a sequence. A fixed one would fix the order of the client's retry
 * and the node's timers. With a handover it is always brief, so that a member keeps its role.
 */
int64_t orphans_crash_downtime_ns(struct online *o);

#endif
