/* The variants of a crash point: the faults that the generator crash-points can inject there. */
#ifndef TRACER_FAULT_ONLINE_VARIANTS_H
#define TRACER_FAULT_ONLINE_VARIANTS_H

#include "run/config/plan/crash_pairs.h"
#include "tracer/fault/online/orphans.h"
#include "tracer/fault/survey.h"

/* A run takes the first of the untried variants. The keys of pairs include these numbers, so add new ones at the end.
 */
enum variant {
	CRASH_NAMES, /* a crash, after which the orphan rule follows the pending names */
	LOSE_ALL,
	CRASH_DATA,  /* a crash, after which it follows the pending data */
	LOSE_ACTION, /* plus an enum disk_action: only the operations of that sort are lost */
	TORN_TAIL = LOSE_ACTION + DISK_ACTIONS, /* the newest write loses its last page */
	TORN_DATA,                              /* it keeps its size, but loses its data */
	TORN_HEAD,                              /* it loses its first page */
	LOSE_OLDER,                             /* one operation is lost, and a newer one of its sort is kept */
	LOSE_RANDOM,                            /* any state that the file system allows */
	LOSE_NOTHING,                           /* stands in for the crashes if only power losses are allowed */
	SYNC_ERROR,
	CALL_ERROR,
	SHORT_WRITE,
	GRACEFUL_STOP,
	VARIANTS,
};

/* A syscall at which a node can get a fault. */
struct point {
	struct call *c;
	const struct call_place *place;
	const struct node *node;
	enum orphan_event event;
	struct pending pending;
	bool is_output;   /* it writes to a file as its standard output or error, which is mostly a log */
	bool is_read;     /* it reads a file, or opens one without changing it; `event` is then left at AT_CHANGE */
	bool in_recovery; /* the node has restarted, and has not sent anything yet */
};

/* Returns the name of the kind of fault with which the variant begins. */
const char *variant_kind(enum variant v);
enum pair_family variant_family(enum variant v);
/* Returns a bit for each variant that can have an effect at the point, whether or not its kind is allowed. */
unsigned variants_at(const struct point *at);
/* Returns a bit for each disk error that can have an effect at the point, also if it is a read or in a recovery. */
unsigned variants_of_errors(const struct point *at);
/* Returns the variant's first fault at the point, without its node, its trigger and its downtime. */
struct fault_spec variant_fault(enum variant v, const struct point *at, struct online *o);
/* Returns what the orphan rule follows after the variant's first fault at the point. */
enum orphan_sort variant_orphans(enum variant v, const struct point *at);

#endif
