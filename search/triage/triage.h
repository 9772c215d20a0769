/*
 * Decides which find a failed run belongs to. Often its symptom and its faults are enough. Otherwise the run is
 * repeated with the remedies of earlier finds, and is shrunk if none of them helps.
 */
#ifndef HUNT_TRIAGE_H
#define HUNT_TRIAGE_H

#include "engine/engine.h"
#include "search/triage/finds.h"
#include "search/hunt/hunt.h"
#include "search/shrink/shrink_run.h"

struct triage {
	/* Set by the caller. */
	const struct hunt_options *o;
	struct engine *en;
	struct finds finds;
	uint64_t started;  /* the runs of the hunt so far */
	int64_t usual_ms;  /* what its first run took */
	bool search_ended; /* there is no run without faults to go on from */

	struct passing_run passing; /* the last probe with another seed that has passed; owns its switches */

	bool declares_setup;    /* the run without faults has reported setup-complete */
	bool has_other_clients; /* nodes send requests too, so the driver's may be mere checks */
	struct strvec stock;    /* the nodes that may be dependencies; see triage_take_profile() */

	struct avoidance avoidance; /* of all finds */
	uint64_t runs;              /* that shrinking and remedies have taken, */
	int64_t ms;                 /* and their time */
	uint64_t resuming_run;      /* until which the shrinking of costly chains is postponed */
	unsigned *samples;          /* for each group, the number of its runs that were shrunk */

	struct trial **queue; /* failed runs that wait for triage_examine() */
	size_t nqueued;
	struct trial *examined;  /* the one that it has taken; or NULL */
	size_t further_symptoms; /* of that run, after the present one */
	bool decides;            /* further runs may show that it is known or tolerated, so they have no deadline */
	int64_t deadline_ms;     /* as in struct trial, for all other runs */

	const struct find *shrinking; /* the find that is being shrunk, or NULL */
	struct shrink_progress progress;
};

/* Reads the pin files of -known. Returns 0, or -1 with *e. */
int triage_open(struct triage *tr, struct err *e);
/* Takes what it needs from the run without faults. */
void triage_take_profile(struct triage *tr, const struct run_result *res);
/* Whether the search may start runs during triage_examine(). */
bool triage_is_beside_search(const struct triage *tr);
/* For source.defers(): the run has no new symptom, and an earlier run with one of its symptoms is not yet explained. */
bool triage_defers(const struct triage *tr, const struct trial *t);
/* For source.confirms_later(). */
bool triage_would_shrink(const struct triage *tr, const struct trial *t);
/*
 * For source.result() of a bad run. It sets t->dir to a copy of `dir` if the run must be stored. If further runs must
 * decide, it sets t->kept, and queues the trial.
 * Returns whether the run is the first with one of its symptoms.
 */
bool triage_add(struct triage *tr, struct trial *t, const char *dir);
/*
 * For source.explain(): decides on a queued run and returns it, or NULL. New symptoms go first.
 * triage_add() may be called meanwhile. It adds groups and counts runs, but adds no find.
 */
struct trial *triage_examine(struct triage *tr);
/* Goes on with a find whose shrinking had to yield to another. Returns whether there was one, and time for it. */
bool triage_resume(struct triage *tr);
/* Repeats the stored run with another seed. Returns whether it passes. */
bool triage_passes_with_seed(struct triage *tr, const char *dir, uint64_t seed);
/* Counts a finished run, of any outcome, for the finds that it avoided. */
void triage_count_avoided(struct triage *tr, const struct trial *t);
void triage_clear(struct triage *tr);

#endif
