/* The observer's state, shared by the files of this folder. */
#ifndef TRACER_OBSERVER_H
#define TRACER_OBSERVER_H

#include "base/map.h"
#include "base/rng.h"
#include "run/config/fault_match.h"
#include "run/observed.h"
#include "tracer/observe/expense_watch.h"
#include "tracer/observe/long_waits.h"
#include "tracer/observe/startup.h"

struct node;
struct sim;

enum { NO_CLASS = -1 };

struct observer {
	struct observed_summary run;
	struct observed_node node[OBSERVED_NODES_MAX];
	struct buf classes;       /* an array */
	struct map class_of_key;  /* the values of these maps are indices plus one */
	struct map class_of_file; /* by node, syscall and open file; emptied by each rename */
	struct callset files, syncs, writes;
	uint64_t waits[OBSERVED_TIMEOUTS];    /* so far, in each range */
	uint64_t driver_syncs, driver_writes; /* so far */
	bool driver_has_forked;
	struct startup_watch startup;
	struct expense_watch expenses;
	struct long_waits long_waits;
	struct map opened_zones; /* by thread: the name of the zone whose file it has just opened */
	struct rng rng;          /* for samples */
};

/* Finds or adds the class. `name` is what identifies it across nodes. NO_CLASS if there are too many. */
long observer_class(struct sim *s, const struct node *n, enum event_kind kind, const char *call, const char *text,
		    const char *name);
/* Counts an event of the class. One that is not `notable` only advances the count, as it does for a fault's `when`. */
void observer_count(struct sim *s, long index, bool notable);
/* Only samples it, while faults are allowed. The class does not count as having occurred. */
void observer_sample(struct sim *s, long index);
void observer_mark_synchronous(struct sim *s, long index);
/* At the end of the run: fills observed.messages. */
void observer_take_messages(struct sim *s, struct buf *log);
/* Fills observed_summary.zones. */
void observer_note_zones(struct call *c);
bool observer_faults_allowed(const struct sim *s);

#endif
