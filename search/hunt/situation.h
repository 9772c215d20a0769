/*
 * What a hunt knows about its system and its options. The table in draw.c rates each generator's work by these facts.
 */
#ifndef HUNT_SITUATION_H
#define HUNT_SITUATION_H

#include "search/hunt/context.h"

/* Several situations can hold at once. Most are guesses from the run without faults. */
enum situation {
	/* Each of these has a column in the table. */
	IN_OTHER_VALUES = 1 << 0, /* the search has other values of -vary than the usual ones */
	IN_RETEST = 1 << 1,       /* the hunt is narrowed to a stored find (focus.h) */
	IN_CLUSTER = 1 << 2,      /* some nodes under test are replicas of each other */
	IN_APPLICATION = 1 << 3,  /* the test declares a dependency, so a client of that is under test */
	IN_HISTORY = 1 << 4,      /* a checker checks the test's history */
	IN_STORE = 1 << 5,        /* a node under test syncs files */
	IN_FLAKY_TEST = 1 << 6,   /* `simrun flaky` hunts one test */
	IN_PROGRAM = 1 << 7,      /* no node can get a fault, as in a lone program */

	/* Each of these matters to one or two generators. */
	IF_JOINING = 1 << 8,          /* another generator leads the run */
	IF_RARE_STARTUP = 1 << 9,     /* the run is one of the few that do not share a start-up */
	IF_LONG_STARTUP = 1 << 10,    /* start-up is a large part of a run's cost */
	IF_RUNNER_LOADS = 1 << 11,    /* start-up consists of loading a test runner */
	IF_MILD = 1 << 12,            /* -faults mild */
	IF_AVAILABLE = 1 << 13,       /* the workload has -available */
	IF_NO_LINKS = 1 << 14,        /* no network fault has a target */
	IF_LONE_SERVER = 1 << 15,     /* there is at most one node besides the driver, and no dependency */
	IF_IDLE_NODES = 1 << 16,      /* there are targets, but they neither send nor change files */
	IF_THREADED_CLIENT = 1 << 17, /* several threads of a node under test send, and no history is checked */
	IF_JIT_THREADS = 1 << 18,     /* a process that generates code has threads */
	IF_NO_SHARING = 1 << 19,      /* the thread profiles have found no location for a switch */
	IF_PINNED_MESSAGE = 1 << 20,  /* a retest's find has a fault at a single message */
};

/* Returns the set of the situations that hold for the run `t`. The hunt must have its profile. */
unsigned situations_of(const struct hunt_context *h, const struct recipe *t);

#endif
