/* The search of `simrun hunt`: it chooses each run and learns from its result. It starts no run itself. */
#ifndef HUNT_SEARCH_H
#define HUNT_SEARCH_H

#include "search/hunt/avoidance.h"
#include "search/hunt/corpus.h"
#include "search/hunt/hunt.h"
#include "search/hunt/memory/retries.h"

struct search;

enum search_state {
	SEARCH_READY,    /* search_next() may be called */
	SEARCH_WAITS,    /* for the result of the run without faults */
	SEARCH_BASELINE, /* that run did not pass, so there is nothing to search */
};

/* `corpus` may be NULL. The search keeps both pointers. */
struct search *search_new(const struct hunt_options *o, uint64_t seed, struct corpus *corpus);
enum search_state search_state(const struct search *s);
/* Four of five runs then avoid what *avoidance holds when they start. The search keeps the pointer. */
void search_avoid(struct search *s, const struct avoidance *avoidance);
/* It is one of many short searches beside that of the usual values of -vary. */
void search_take_other_values(struct search *s);
/* Before there is a profile: the run without faults is made again, with a seed under which it passes. */
void search_retry(struct search *s, uint64_t seed);
/* Gives it the number of the hunt's finds. A new one makes its runs small again (draw.c). */
void search_count_finds(struct search *s, size_t finds);
/* Whether a generator has something to try. */
bool search_has_work(const struct search *s);
/* Chooses the next run and changes *cfg to it. The trial must outlive the run, until search_release(). */
struct recipe *search_next(struct search *s, struct run_config *cfg);
/* The next trials are for this job of -j, from 0. Each job has its own snapshots, and so its own starts. */
void search_use_job(struct search *s, unsigned job);
/* Returns the number of new behaviours. */
size_t search_learn(struct search *s, struct recipe *t, const struct run_result *res, const struct plan *applied);
/* For a further result of a trial. It matters only if search_learn() saw a run that was stopped for its cost. */
void search_learn_end(struct search *s, struct recipe *t, const struct run_result *res, const struct plan *applied);
struct retries *search_retries(struct search *s);
/* Learns what other hunts have added to the corpus in the meantime. It leaves their failures to them. */
void search_refresh(struct search *s);
void search_release(struct search *s, struct recipe *t);
uint64_t search_behaviours(const struct search *s);
/* Of the run without faults; NULL until one has passed. */
const struct profile *search_profile(const struct search *s);
/* These two are known after the run without faults. */
bool search_has_targets(const struct search *s);
bool search_shares_startup(const struct search *s);
void search_describe(const struct search *s, struct hunt_scope *scope);
void search_free(struct search *s);

#endif
