/*
 * Varies the clock between the runs of a test suite, and finds which property of the clock a failure needs. A run's
 * clock is its start date and its ticks, the small advances of time at clock reads and I/O (run/ticks.h). Both are
 * members of struct run_config.
 */
#ifndef SEARCH_CLOCK_CLOCK_H
#define SEARCH_CLOCK_CLOCK_H

#include "base/rng.h"
#include "run/result/cause.h"
#include "run/run.h"

/* A hunt runs a test across calendar boundaries if the test lasts at least this many virtual seconds. */
enum { CLOCK_LONG_RUN_S = 120 };

/* The state of the clock variations for one test program. Initialize it with zeros. */
struct clock_search {
	int64_t usual_ns;   /* the virtual duration of a plain run, if the caller knows it */
	unsigned dismissed; /* failures under -ticks seconds that did not recur with a realistic clock */
};

/* Returns the tick mode for the program's run number n. Run 0 has the default clock. */
enum tick_mode clock_ticks_of(const struct clock_search *cs, uint64_t n);
/*
 * Gives the program's run number n another start date, if that run is one of those that vary the date. For the other
 * runs, and if the date is already EPOCH_LATEST_FILE or later, it leaves *cfg unchanged. *cfg must have the default
 * date.
 */
void clock_vary_date(const struct clock_search *cs, uint64_t n, struct run_config *cfg);
/*
 * Makes the run start at a random fraction of a second. A run that starts just before midnight is instead timed so that
 * midnight falls within its first `length_ns`.
 */
void clock_shift_start(struct rng *r, int64_t length_ns, struct run_config *cfg);
/* Returns `cfg` with the start date that it had before the date was varied. */
struct run_config clock_with_usual_date(struct run_config cfg);

enum clock_need {
	CLOCK_NOT_NEEDED, /* the failure has another cause */
	CLOCK_NEEDED,     /* the failure needs a tick or a date, so the test is flaky */
	CLOCK_LISTED,     /* it needs any late date; this is reported, but does not fail the command */
	CLOCK_DISMISSED,  /* it never occurred with the clock of a healthy machine, so it does not count */
};

enum clock_answer { CLOCK_PASSES, CLOCK_FAILS, CLOCK_NO_BUDGET };

struct clock_prober {
	void *ctx;
	/* Makes a run with *cfg, moves its result into *res, and returns whether the test fails in the same way. */
	enum clock_answer (*run)(void *ctx, const struct run_config *cfg, struct run_result *res);
};

/*
 * Finds which property of the clock the failed run of *cfg needs, appends that to *out as causes, and returns how the
 * failure counts. `ticks` is the run's run_result.ticks. Changes *cfg to the simplest clock that still fails. This
 * takes no run if the clock is the default, one if the clock is not needed, about 5 for a date, and up to about 18 for
 * a tick.
 */
enum clock_need clock_explain(struct clock_search *cs, const struct clock_prober *prober, struct run_config *cfg,
			      const struct buf *ticks, struct causes *out);

/* Returns whether the causes from clock_explain() blame the start date. */
bool clock_blames_date(const struct causes *causes);
/* Returns whether the causes say that any late date makes the test fail, as an expired certificate does. */
bool clock_blames_expiry(const struct causes *causes);
/* Returns whether the causes say that the test fails only while the date changes. */
bool clock_blames_midnight(const struct causes *causes);
/* Returns whether the causes blame an expiry that was observed only more than a day after `epoch_s`. */
bool clock_precedes_expiry(const struct causes *causes, int64_t epoch_s);

/*
 * Returns whether the run's ticks pass clock_has_healthy_ticks(), and its start was not moved close to midnight. An
 * ordinary machine can have such a clock, so a failure of the run counts even without clock_explain().
 */
bool clock_is_ordinary(const struct run_config *cfg, const struct buf *ticks);
/* Returns whether a healthy machine could have the run's ticks: no step of the wall clock, and no dense burst. */
bool clock_has_healthy_ticks(const struct run_config *cfg, const struct buf *ticks);

/*
 * Returns whether to ignore a test's failure under -ticks seconds, because the test probably measures a duration with
 * the stepping wall clock. That is assumed if the test took long (`test_ns`) or if many tests failed. `failures` counts
 * the run's failed tests that have passed before.
 */
bool clock_excuses(const struct run_config *cfg, int64_t test_ns, size_t failures);

/* Returns the epoch_fraction_ns with which the wall clock reaches a new second during this tick. */
int64_t clock_fraction_for(struct tick tick);

#endif
