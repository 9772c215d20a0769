/*
 * Decides which find a failed run belongs to. Often its symptom and its faults are enough. Otherwise the run is
 * repeated with the remedies of earlier finds, and is shrunk if none of them helps.
 */
#ifndef HUNT_TRIAGE_H
#define HUNT_TRIAGE_H

#include "engine/engine.h"
#include "search/hunt/finds.h"
#include "search/hunt/hunt.h"

struct triage {
	/* Set by the caller. */
	const struct hunt_options *o;
	struct engine *en;
	struct finds finds;
	uint64_t started; /* the runs of the hunt so far */

	bool declares_setup; /* the run without faults has reported setup-complete */
	struct strvec stock; /* the nodes that may be dependencies; see triage_take_profile() */

	struct avoidance avoidance; /* of all finds */
	uint64_t runs;              /* that shrinking and remedies have taken, */
	int64_t ms;                 /* and their time */
	unsigned *samples;          /* for each group, the number of its runs that were shrunk */
};

/* Reads the pin files of -known. Returns 0, or -1 with *e. */
int triage_open(struct triage *tr, struct err *e);
/* Takes what it needs from the run without faults. */
void triage_take_profile(struct triage *tr, const struct run_result *res);
/* The time that shrinking may take in a hunt with -for, and that is part of it. */
int64_t triage_share_ms(const struct triage *tr);
/*
 * For source.result() of a bad run. It sets t->dir to a copy of `dir` if the run must be stored. If further runs must
 * decide, it sets t->kept, and the caller passes the trial to triage_examine() when the engine is idle.
 * Returns whether the run is the first with one of its symptoms.
 */
bool triage_add(struct triage *tr, struct trial *t, const char *dir);
/* `may_shrink` is false for a run that fails whatever a search does. */
void triage_examine(struct triage *tr, struct trial *t, bool may_shrink);
/* Repeats the stored run with another seed. Returns whether it passes. */
bool triage_passes_with_seed(struct triage *tr, const char *dir, uint64_t seed);
/* Counts a finished run, of any outcome, for the finds that it avoided. */
void triage_count_avoided(struct triage *tr, const struct trial *t);
void triage_clear(struct triage *tr);

#endif
