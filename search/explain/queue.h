/*
 * The failed runs that need further runs before they belong to a find. Each is examined by a side job of the engine, so
 * an examination can wait before any of its runs, while the search or a more urgent one goes on.
 */
#ifndef SEARCH_EXPLAIN_QUEUE_H
#define SEARCH_EXPLAIN_QUEUE_H

#include "search/explain/triage.h"

/* One failed run, from its result until each of its symptoms has a find. */
struct exam {
	struct triage *tr;
	struct trial *t;
	size_t *groups, ngroups; /* its symptoms, as indexes into finds.groups */
	struct side_job *job;    /* NULL until its first turn */
	enum urgency urgency;    /* as of the last change of the finds */
	bool has_pin;            /* a pin of -known has one of its symptoms, and no other find has that */

	/* These describe the symptom that is being examined. */
	size_t group;
	bool may_shrink;
	bool decides;                 /* its runs decide whether the failure is accepted, so they have no deadline */
	bool seeks_simpler;           /* the run is shrunk in the hope of replacing a find's long chain */
	bool dir_in_use;              /* a find refers to the run's directory, so that must not be changed or removed */
	const struct find *shrinking; /* the find that is being shrunk, or NULL */
	struct shrink_progress progress;
	size_t compared_finds; /* the shrink has tried the remedies of this many finds; SIZE_MAX: it tries none */
	struct find *joined;   /* the earlier find with which the shrink has ended early, or NULL */
};

/* Appends a failed run, which triage_add() has counted in its groups. */
void queue_add(struct triage *tr, struct trial *t);
/* Removes a run that has been examined, and frees `x`. It leaves the trial to the caller. */
void queue_remove(struct exam *x);
/* Returns whether a run in the queue has this symptom, and has been reported as a failure. */
bool queue_has_announced(const struct triage *tr, size_t group);
/* Returns the number of runs whose examination has not begun. */
size_t queue_count_waiting(const struct triage *tr);
/*
 * Returns whether explaining gets every run that it asks for. It does if the search has ended, if too many runs wait,
 * if the user wants only the first failures, and under `simrun flaky`, which gives each hunt only a slice of its time.
 */
bool queue_ignores_account(const struct triage *tr);
/* Implements source.side_job(): returns the job of the run that is to be examined now, or NULL if the search goes on.
 */
struct side_job *queue_choose(struct triage *tr, bool is_last);
/* Returns whether the search must leave the free lanes unused, until queue_choose() has been asked again. */
bool queue_holds_search(const struct triage *tr);

#endif
