/*
 * Decides which find a failed run belongs to. Often its symptom and its faults are enough. Otherwise the run is
 * repeated with the remedies of earlier finds, and is shrunk if none of them helps.
 */
#ifndef SEARCH_EXPLAIN_TRIAGE_H
#define SEARCH_EXPLAIN_TRIAGE_H

#include "engine/engine.h"
#include "search/explain/budget.h"
#include "search/explain/finds/finds.h"
#include "search/hunt/hunt.h"
#include "search/explain/shrink/shrink_run.h"

struct exam;

struct triage {
	/* Set by the caller. */
	const struct hunt_options *o;
	struct engine *en;
	struct finds finds;
	uint64_t started;  /* the number of runs that the hunt has started */
	int64_t usual_ms;  /* the wall-clock time of the hunt's first run */
	bool search_ended; /* the search cannot go on, because no run without faults has passed */

	struct passing_run passing; /* the last probe with another seed that has passed; owns its switches */

	bool declares_setup; /* the run without faults has reported setup-complete */
	/* Nodes also send messages to each other, so the driver's requests may be mere checks. */
	bool has_other_clients;
	struct strvec stock; /* the nodes that may be dependencies; see triage_take_profile() */

	struct avoidance avoidance; /* the merged avoidance of all finds */
	struct spent passed;        /* the passing runs of the search */
	unsigned *samples;          /* for each group, the number of its runs that were shrunk */
	int64_t deadline_ms;        /* as in struct trial, for all runs but those of exam.decides */

	/* The queue; see queue.h. */
	struct exam **exams; /* in the order in which the runs have ended */
	size_t nexams;
	struct exam *current; /* the one whose turn it is, or NULL */
	bool finds_changed;   /* since the urgency of each was last computed */
};

/* Reads the pin files of -known. Returns 0, or -1 with *e. */
int triage_open(struct triage *tr, struct err *e);
/*
 * Records what triage needs from the run without faults: whether it declares its set-up, and which nodes are clients or
 * stock servers.
 */
void triage_take_profile(struct triage *tr, const struct run_result *res);
/*
 * Assigns a failed run to its finds; source.result() calls it. It sets t->dir to a copy of `dir` if the run must be
 * stored. If further runs must decide, it sets t->kept and queues the trial. Returns whether the run has a new symptom.
 */
bool triage_add(struct triage *tr, struct trial *t, const char *dir);
/*
 * Assigns a run of the queue to finds, with further runs. While it waits for one of those, the search and other
 * examinations may add groups and finds.
 */
void triage_examine(struct exam *x);
/* Repeats the stored run with another seed. Returns whether it passes. */
bool triage_passes_with_seed(struct triage *tr, const char *dir, uint64_t seed);
/* Counts a finished run, of any outcome, for the usual cost and for the finds that it avoided. */
void triage_count_run(struct triage *tr, const struct trial *t);
void triage_clear(struct triage *tr);

#endif
