/* The pairs of a crash point and a variant that the runs of a hunt have met so far, and how often each was tried. */
#ifndef SEARCH_HUNT_STORAGE_PAIR_LIST_H
#define SEARCH_HUNT_STORAGE_PAIR_LIST_H

#include "run/config/plan/crash_pairs.h"
#include "run/config/plan/plan.h"
#include "run/run.h"
#include "search/hunt/corpus.h"

struct pair_list {
	struct corpus *corpus; /* keeps the list for later hunts; may be NULL */
	struct listed_pair {
		uint32_t key;
		unsigned tries;    /* the runs' attempts, which decide the order */
		unsigned refunds;  /* the attempts that were not counted, because the pair deserves another */
		unsigned failures; /* the consecutive attempts in runs that did not pass */
		bool was_tested;   /* its fault has fired in some run */
	} *v;
	size_t n;
	struct map index; /* by key: the index in `v` plus one */
	/* A run has ended with an unclear failure after an error in a recovery, as when a store stops without naming
	 * it. */
	bool has_unclear_recovery;
};

/* Initialises *list with the pairs that earlier hunts have left in the corpus, which may be NULL. */
void pair_list_init(struct pair_list *list, struct corpus *corpus);
/*
 * Adds the records of a run (res->crash_pairs), whose entry of the kind crash-points had this id. Returns how
 * many pairs the run has tried for the first time.
 */
size_t pair_list_learn(struct pair_list *list, const char *id, const struct plan *applied,
		       const struct run_result *res);
/* Appends the value of tried=. With `skips_failing`, it keeps the run from the pairs whose last tries have failed.
 * After an unclear failure in a recovery, those include all errors there, because each would give a similar find. */
void pair_list_tries(const struct pair_list *list, bool skips_failing, struct buf *out);
/* Returns the number of pairs of this family that no run has attempted. */
size_t pair_list_untried(const struct pair_list *list, enum pair_family family);
void pair_list_clear(struct pair_list *list);

#endif
