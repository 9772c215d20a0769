/* A node: a tree of processes that is started, crashed and restarted as one, with a network identity and randomness of
 * its own. Node 0 is the driver. */
#ifndef KERNEL_NODE_H
#define KERNEL_NODE_H

#include "base/rng.h"

#include <stdbool.h>
#include <stdint.h>

struct machine;

struct node {
	char name[64];
	const char *hostname;   /* its own name, if somebody gave it one; else that of where it was started */
	unsigned index;         /* 0: the driver; order of creation */
	unsigned incarnation;   /* 0 for the first start, +1 for every restart */
	struct rng rng;         /* getrandom, AT_RANDOM, random devices of its processes */
	int64_t wall_offset_ns; /* added to the run's wall clock for this node */
	bool up;
	bool passed_files;      /* a process has sent or received SCM_RIGHTS */
	struct machine *machine; /* of its own; NULL: the one that nodes without an address share (netsim/machine.h) */
	void *host;             /* the tracer's side: how to start it again, its output */
	/* What faults do to its wall clock besides; see wall.h. */
	int64_t wall_drift_ppm;      /* so much faster than the run's clock, > -1000000, */
	int64_t wall_drift_since_ns; /* since then */
	int64_t leap_ns;             /* leap seconds: CLOCK_TAI went on through them */
	/* Its machine sleeps, or has slept (kernel/wall.h): CLOCK_MONOTONIC stands still meanwhile. */
	int64_t slept_ns;            /* in all, up to the sleep that is under way, */
	bool asleep;                 /* which began and is to end then: */
	int64_t asleep_since_ns, wakes_ns;
	uint64_t *wall_reads;        /* counts reads of the wall clock; NULL: nobody wants to know */
};

#endif
