/*
 * Decides which find a failed run belongs to. Often its symptom and its faults are enough. Otherwise the run is
 * repeated with the remedies of earlier finds, and is shrunk if none of them helps.
 */
#ifndef SEARCH_TRIAGE_TRIAGE_H
#define SEARCH_TRIAGE_TRIAGE_H

#include "engine/engine.h"
#include "search/triage/finds.h"
#include "search/hunt/hunt.h"
#include "search/shrink/shrink_run.h"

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
	uint64_t runs;              /* the number of runs that triage has made */
	int64_t ms;                 /* the wall-clock time of those runs */
	uint64_t resuming_run;      /* expensive chains are not shrunk until the hunt has started this many runs */
	unsigned *samples;          /* for each group, the number of its runs that were shrunk */

	struct trial **queue; /* failed runs that wait for triage_examine() */
	size_t nqueued;
	struct trial *examined;  /* the run that triage_examine() is working on, or NULL */
	size_t further_symptoms; /* the number of that run's symptoms that are still to be examined */
	bool decides;            /* the current runs decide whether the failure is accepted, so they have no deadline */
	int64_t deadline_ms;     /* as in struct trial, for all other runs */

	const struct find *shrinking; /* the find that is being shrunk, or NULL */
	struct shrink_progress progress;
};

/* Reads the pin files of -known. Returns 0, or -1 with *e. */
int triage_open(struct triage *tr, struct err *e);
/*
 * Records what triage needs from the run without faults: whether it declares its set-up, and which nodes are clients or
 * stock servers.
 */
void triage_take_profile(struct triage *tr, const struct run_result *res);
/* Returns whether the search may start runs during triage_examine(). */
bool triage_is_beside_search(const struct triage *tr);
/*
 * Implements source.defers(). Returns whether the run has no new symptom, and an earlier run with one of its symptoms
 * is not yet explained.
 */
bool triage_defers(const struct triage *tr, const struct trial *t);
/*
 * Implements source.confirms_later(). Returns whether triage is certain to shrink this failed run, which also confirms
 * it.
 */
bool triage_would_shrink(const struct triage *tr, const struct trial *t);
/*
 * Assigns a failed run to its finds; source.result() calls it. It sets t->dir to a copy of `dir` if the run must be
 * stored. If further runs must decide, it sets t->kept and queues the trial. Returns whether the run has a new symptom.
 */
bool triage_add(struct triage *tr, struct trial *t, const char *dir);
/*
 * Takes a run from the queue, assigns it to finds with further runs, and returns it. Returns NULL if the queue is
 * empty. Runs with new symptoms go first. triage_add() may be called meanwhile; it adds groups and counts runs, but
 * adds no find.
 */
struct trial *triage_examine(struct triage *tr);
/* Resumes the shrinking of one find that was cut short. Returns false if there is none, or no time for it. */
bool triage_resume(struct triage *tr);
/* Repeats the stored run with another seed. Returns whether it passes. */
bool triage_passes_with_seed(struct triage *tr, const char *dir, uint64_t seed);
/* Counts a finished run, of any outcome, for the finds that it avoided. */
void triage_count_avoided(struct triage *tr, const struct trial *t);
void triage_clear(struct triage *tr);

#endif
