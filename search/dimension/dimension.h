/*
 * The dimensions of a search: all the ways in which its runs differ, besides their seeds. Hunts and suite runs vary
 * them, shrinking resets them, and a retest searches those that its find needs.
 *
 * dimensions_cover() keeps a search from changing an option that belongs to no dimension. tests/search/dimensions/
 * fails until a new dimension has a bug that is found, explained, pinned and retested.
 */
#ifndef SEARCH_DIMENSION_DIMENSION_H
#define SEARCH_DIMENSION_DIMENSION_H

#include "base/rng.h"
#include "run/result/cause.h"
#include "search/clock/clock.h"
#include "trial/settings.h"

/* A set of dimensions is a bitwise OR of these. */
enum dimension {
	DIMENSION_FAULTS = 1 << 0,
	DIMENSION_SWITCHES = 1 << 1,
	DIMENSION_STALLS = 1 << 2,
	DIMENSION_TICKS = 1 << 3,
	DIMENSION_DATES = 1 << 4,
	DIMENSION_COSTS = 1 << 5,
	DIMENSION_CPUS = 1 << 6,
	DIMENSION_POLICY = 1 << 7,
	DIMENSION_ORDER = 1 << 8,
	DIMENSION_WORKLOAD = 1 << 9,
	DIMENSIONS_ALL = (1 << 10) - 1,
	DIMENSIONS_OF_CLOCK = DIMENSION_TICKS | DIMENSION_DATES,
};

/* The range of syscall and disk latencies of a healthy machine, with which a correct system has to cope. */
enum { HEALTHY_SYSCALL_MIN_NS = 250, HEALTHY_SYSCALL_MAX_NS = 5000, HEALTHY_DISK_MAX_NS = 1000000 };

/* The tests of a run, in their order. Only `simrun flaky` has tests; other searches leave this zero. */
struct test_order {
	const struct listed_test **tests;
	size_t n;
	/* points to the one test that remains when the order is reset; may be NULL */
	const struct listed_test **victim;
	uint32_t shuffle; /* the seed with which the runner shuffles the tests; 0: no shuffle */
	bool serial;      /* no two tests run at once */
};

/* The description of a run, with a value in each dimension. It owns no memory. */
struct candidate {
	struct run_config cfg; /* the members below override its faults and the limits of its scenario */
	struct plan *plan;
	int64_t ops;           /* 0: as many as the workload asks for */
	int64_t clients, keys; /* limits for `simrun workload`; 0: as many as the workload asks for */
	struct test_order order;
};

/* Returns a description of the run *cfg that a search can vary, with `plan` in place of cfg->faults. */
struct candidate candidate_of(const struct run_config *cfg, struct plan *plan);
/*
 * Copies the seed of *c, and all its options that a search can vary, into *cfg. Afterwards *cfg points to *faults,
 * which is overwritten, and to *scenario, which gets the workload limits of *c.
 */
void candidate_configure(const struct candidate *c, struct run_config *cfg, struct fault_config *faults,
			 struct scenario *scenario);

/* The inputs from which dimensions_vary() chooses new values. */
struct variation {
	struct rng *rng;
	bool is_near;                     /* new values must stay close to the current ones */
	uint64_t number;                  /* without is_near, selects the ticks, date and test order */
	const struct clock_search *clock; /* what earlier runs have shown about the clock */
	bool can_order, can_shuffle;      /* the runner accepts an explicit order, or a shuffle seed */

	/* Measurements of a run without faults. Each may be zero. */
	int64_t length_ns;
	uint64_t calls;
	const struct plan *occurrences; /* how often each trigger occurs */
	const int64_t *timeouts;        /* the program's timeouts, which faults may be made to outlast */
	unsigned ntimeouts;
};

/* Chooses new values for the dimensions in `set`. Changes the candidate's plan, switches and tests in place. */
void dimensions_vary(unsigned set, const struct variation *v, struct candidate *c);
/* Resets the dimensions in `set` to their defaults. Changes the candidate's plan and switches in place. */
void dimensions_reset(unsigned set, struct candidate *c);
/* Appends the candidate's values in the dimensions of `set` as a list, such as "crash, a tick, -cpus 8". */
void dimensions_describe(unsigned set, const struct candidate *c, struct buf *out);
/* Returns the set of dimensions that a shrunk failure may need, judged by its remaining values and its causes. */
unsigned dimensions_needed(const struct candidate *c, const struct causes *causes);
/* Returns the set of dimensions for which the command line has set an option. A search does not vary them. */
unsigned dimensions_given(const struct run_options *o);
/* Marks the options of the dimensions in `set` as given on the command line, so that a search does not vary them. */
void dimensions_fix(unsigned set, struct run_options *o);
/* Copies the options that belong to the dimensions in `set` from one configuration to another. */
void dimensions_copy(unsigned set, struct run_config *to, const struct run_config *from);
/* Returns whether `a` and `b` differ only in options that a search may vary, or that run.json does not record. */
bool dimensions_cover(const struct run_config *a, const struct run_config *b);
/* Iterates over the options of a dimension. Returns the one after `row`, the first for NULL, or NULL at the end. */
const struct config_row *dimension_next_option(enum dimension d, const struct config_row *row);
/* Returns a dimension's name, such as "cpus". A cause that only this dimension explains has that name as its kind. */
const char *dimension_name(enum dimension d);

#endif
