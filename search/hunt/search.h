/* The search of `simrun hunt`: it chooses each run and learns from its result. It starts no run itself. */
#ifndef HUNT_SEARCH_H
#define HUNT_SEARCH_H

#include "search/hunt/avoidance.h"
#include "search/hunt/corpus.h"
#include "search/hunt/hunt.h"
#include "search/hunt/memory/stored_failures.h"

struct search;

enum search_state {
	SEARCH_READY,    /* search_next() may be called */
	SEARCH_WAITS,    /* the search waits for the result of the run without faults */
	SEARCH_BASELINE, /* the run without faults did not pass, so there is nothing to search */
};

/* Returns a new search, which keeps the pointers `o` and `corpus`. The corpus may be NULL. */
struct search *search_new(const struct hunt_options *o, uint64_t seed, struct corpus *corpus);
enum search_state search_state(const struct search *s);
/*
 * Makes four of five runs avoid the known causes of failures, by the remedies and omitted faults that *avoidance has
 * when they start. The search keeps the pointer.
 */
void search_avoid(struct search *s, const struct avoidance *avoidance);
/* Marks the search as one of the many short ones that have unusual values of -vary. It keeps `usual`, the search with
 * the usual values. */
void search_take_other_values(struct search *s, struct search *usual);
/* Makes the search repeat its run without faults with this seed, after that run has failed. */
void search_retry(struct search *s, uint64_t seed);
/* Tells the search how many finds the hunt has. After a new find, runs have few faults again (draw.c). */
void search_count_finds(struct search *s, size_t finds);
/* Returns whether the first run is still to come, or a generator has something to try. */
bool search_has_work(const struct search *s);
/* Chooses the next run, changes *cfg to it, and returns its recipe. That stays valid until search_release(). */
struct recipe *search_next(struct search *s, struct run_config *cfg);
/* Sets the job of -j, from 0, that gets the next trials. Each job has its own snapshots, and so its own start-ups. */
void search_use_job(struct search *s, unsigned job);
/* Gives a run's result to all generators. `applied` has its faults' outcomes. Returns the number of new behaviours. */
size_t search_learn(struct search *s, struct recipe *t, const struct run_result *res, const struct plan *applied);
/*
 * Gives the final result of a run to its main generator, if search_learn() saw the run when it was stopped as too
 * costly, and the run has been finished since. It ignores other runs.
 */
void search_learn_end(struct search *s, struct recipe *t, const struct run_result *res, const struct plan *applied);
struct stored_failures *search_stored_failures(struct search *s);
/* Loads the records that other hunts have added to the corpus in the meantime, except for their failures. */
void search_refresh(struct search *s);
void search_release(struct search *s, struct recipe *t);
uint64_t search_behaviours(const struct search *s);
/* Returns the profile of the run without faults, or NULL until such a run has passed. */
const struct profile *search_profile(const struct search *s);
/* Returns whether any fault can affect a node. That is known after the run without faults. */
bool search_has_targets(const struct search *s);
/* Returns whether the run without faults has started a JVM without the options for a cheap start. */
bool search_has_untuned_jvm(const struct search *s);
/* Returns whether most runs will skip start-up. That is known after the run without faults. */
bool search_shares_startup(const struct search *s);
void search_describe(const struct search *s, struct hunt_scope *scope);
void search_free(struct search *s);

#endif
