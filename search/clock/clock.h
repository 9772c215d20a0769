/*
 * Varies the clock between the runs of a test suite, and finds the part of it that a failure needs. The clock of a run
 * is its date and its ticks (run/ticks.h). Both are plain members of struct run_config.
 */
#ifndef SEARCH_CLOCK_CLOCK_H
#define SEARCH_CLOCK_CLOCK_H

#include "base/rng.h"
#include "run/result/cause.h"
#include "run/run.h"

/* A hunt lets a test of this virtual length cross the boundaries of the calendar. */
enum { CLOCK_LONG_RUN_S = 120 };

/* One for each test program. It starts as zeros. */
struct clock_search {
	int64_t usual_ns;   /* the virtual duration of a plain run, if the caller knows it */
	unsigned dismissed; /* failures under -ticks seconds that no real clock has shown */
};

/* The ticks and the date of the program's run number n, from 0, which has the usual ones. *cfg has the usual date. */
enum tick_mode clock_ticks_of(const struct clock_search *cs, uint64_t n);
void clock_vary_date(const struct clock_search *cs, uint64_t n, struct run_config *cfg);
/* Starts a run of this length at another fraction of the second. One that starts just before midnight crosses it. */
void clock_shift_start(struct rng *r, int64_t length_ns, struct run_config *cfg);
struct run_config clock_with_usual_date(struct run_config cfg);

enum clock_need {
	CLOCK_NOT_NEEDED, /* the failure has another cause */
	CLOCK_NEEDED,     /* a tick or a date: the test is flaky */
	CLOCK_LISTED,     /* the instant of midnight, or any late date: report it, but do not fail the command */
	CLOCK_DISMISSED,  /* no run with the clock of a healthy machine has shown it: it is no failure */
};

enum clock_answer { CLOCK_PASSES, CLOCK_FAILS, CLOCK_NO_BUDGET };

struct clock_prober {
	void *ctx;
	/* Makes a run and says whether the test fails in the same way. It moves the result into *res. */
	enum clock_answer (*run)(void *ctx, const struct run_config *cfg, struct run_result *res);
};

/*
 * The run of *cfg has failed, and `ticks` is its run_result.ticks. Changes *cfg to the plainest clock with which it has
 * failed, and appends the causes. It takes no run if the clock is the usual one, one if the clock is not needed, about
 * 5 for a date, and up to about 18 for a tick.
 */
enum clock_need clock_explain(struct clock_search *cs, const struct clock_prober *prober, struct run_config *cfg,
			      const struct buf *ticks, struct causes *out);

/* Whether clock_explain() has blamed the date; and whether any late date would do. */
bool clock_blames_date(const struct causes *causes);
bool clock_blames_expiry(const struct causes *causes);
/* Whether it has blamed an expiry, but shown that only for later dates than this. */
bool clock_precedes_expiry(const struct causes *causes, int64_t epoch_s);

/* Whether a failure of this run counts even without clock_explain(), because a healthy machine has such a clock. */
bool clock_is_ordinary(const struct run_config *cfg, const struct buf *ticks);
/* The same for its ticks alone. */
bool clock_has_healthy_ticks(const struct run_config *cfg, const struct buf *ticks);

/*
 * Whether the failure of a test that took so long says nothing, because it probably measures a duration with a wall
 * clock that steps. `failures` counts the run's failed tests that have passed before.
 */
bool clock_excuses(const struct run_config *cfg, int64_t test_ns, size_t failures);

/* The epoch_fraction_ns with which this tick of the wall clock also turns a second. */
int64_t clock_fraction_for(struct tick tick);

#endif
