/*
 * Shrinks the failure of one test among others. Such a shrinker has no run directory: each order of tests needs another
 * command, and the run's verdict may be that of another test. A subject therefore makes and judges the runs.
 *
 * Runs are deterministic. A shrink that was cut short goes on if it is repeated with the answers that it has got.
 */
#ifndef SEARCH_EXPLAIN_SHRINK_SUBJECT_H
#define SEARCH_EXPLAIN_SHRINK_SUBJECT_H

#include "search/explain/shrink/shrinker.h"

struct shrink_subject {
	void *ctx;
	/* Runs a candidate and returns its answer. It fills in only `ticks` and `tick_location` of *res. */
	enum answer (*run)(void *ctx, const struct candidate *c, struct run_result *res);
	json_t *answers; /* the caller's cache of answers, which gains a member with each run */
	bool is_cut;     /* an answer was ANSWER_CUT, and so are all later ones */
};

/*
 * Opens a shrinker for a subject, in place of shrinker_open(). `failed` and `order` describe the failed run. The caller
 * has set s->o, and perhaps s->started_ms and s->max_ms.
 */
void subject_open(struct shrinker *s, struct shrink_subject *subject, const struct run_config *failed,
		  struct test_order order);
/*
 * Runs a candidate and returns how the run ended, without making it the best. No candidate runs twice. Candidates are
 * plain copies of s->best, and the caller keeps their lists of tests.
 */
enum answer subject_probe(struct shrinker *s, const struct candidate *c);
/* Runs a candidate, returns how the run ended, and makes it the best if it fails. */
enum answer subject_try(struct shrinker *s, const struct candidate *c);
/*
 * Tries the candidate with up to `seeds` consecutive seeds, starting with its own, and returns whether one fails. It
 * also stops at a run without a result.
 */
bool subject_try_seeds(struct shrinker *s, struct candidate c, unsigned seeds);
/*
 * Runs clock_explain() for the best candidate, and returns what the failure needs of the clock. A candidate must have
 * been accepted first.
 */
enum clock_need subject_explain_clock(struct shrinker *s, struct clock_search *search);
/*
 * Removes the other tests that the failure does not need, but never the last. Each candidate gets `seeds` tries, and
 * none starts after `max_runs`.
 */
void pass_other_tests(struct shrinker *s, unsigned seeds, uint64_t max_runs);

#endif
