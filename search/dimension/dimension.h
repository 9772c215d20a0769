/*
 * The dimensions of a search: all the ways in which its runs differ, besides their seeds. Hunts and the passes of a
 * suite vary them, shrinking resets them, and a retest searches those that its find needs.
 *
 * dimensions_cover() keeps a search from changing an option that is in no row. tests/search/dimensions/ fails until a
 * new row has a bug that is found, explained, pinned and retested.
 */
#ifndef SEARCH_DIMENSION_DIMENSION_H
#define SEARCH_DIMENSION_DIMENSION_H

#include "base/rng.h"
#include "engine/trial/settings.h"
#include "run/result/cause.h"
#include "search/clock/clock.h"

/* Sets of dimensions are sums of these. */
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

/* The costs of a healthy machine, with which a correct system has to cope. */
enum { HEALTHY_SYSCALL_MIN_NS = 250, HEALTHY_SYSCALL_MAX_NS = 5000, HEALTHY_DISK_MAX_NS = 1000000 };

/* The tests of a run. Only `simrun flaky` knows what a test is; other searches leave this zero. */
struct test_order {
	const struct listed_test **tests;
	size_t n;
	const struct listed_test **victim; /* a list of one: the test that a reset leaves; may be NULL */
	uint32_t shuffle;                  /* the seed with which the runner reorders them; 0: it does not */
	bool serial;                       /* no two run at once */
};

/* A run with a value in each dimension. It owns nothing. */
struct candidate {
	struct run_config cfg; /* the members below replace its faults, and the bounds of its scenario */
	struct plan *plan;
	int64_t ops;           /* 0: as many as the workload asks for */
	int64_t clients, keys; /* of `simrun workload`; 0: the same */
	struct test_order order;
};

/* *plan stands for cfg->faults. */
struct candidate candidate_of(const struct run_config *cfg, struct plan *plan);
/* Gives *cfg the seed and all dimensions. It then points to *faults, which is overwritten, and to *scenario. */
void candidate_configure(const struct candidate *c, struct run_config *cfg, struct fault_config *faults,
			 struct scenario *scenario);

/* What a search knows when it chooses other values. */
struct variation {
	struct rng *rng;
	bool is_near;                     /* the values are to stay close to the present ones */
	uint64_t number;                  /* otherwise this selects the ticks and the date, with: */
	const struct clock_search *clock; /* what earlier runs have shown of the clock */
	bool can_order, can_shuffle;      /* the runner takes a list of tests in any order, or a seed */

	/* Of a run without faults. Each may be zero. */
	int64_t length_ns;
	uint64_t calls;
	const struct plan *occurrences; /* how often each trigger occurs */
	const int64_t *timeouts;        /* that faults may outlast */
	unsigned ntimeouts;
};

/* These two change the candidate's plan, switches and list of tests in place, if the set has their dimensions. */
void dimensions_vary(unsigned set, const struct variation *v, struct candidate *c);
void dimensions_reset(unsigned set, struct candidate *c);
/* Appends the values as a list: "crash, a tick, -cpus 8". */
void dimensions_describe(unsigned set, const struct candidate *c, struct buf *out);
/* The dimensions without which the failure of this run may not occur. */
unsigned dimensions_needed(const struct candidate *c, const struct causes *causes);
/* Those with an option that the command line has set. A search leaves them alone. */
unsigned dimensions_given(const struct run_options *o);
/* Marks their options as set by the command line. */
void dimensions_fix(unsigned set, struct run_options *o);
/* Copies their options. */
void dimensions_copy(unsigned set, struct run_config *to, const struct run_config *from);
/* Whether all recorded options in which the two differ belong to a dimension. */
bool dimensions_cover(const struct run_config *a, const struct run_config *b);
/* The options of one dimension, in turn: the row after `row`, the first for NULL, and NULL after the last. */
const struct config_row *dimension_next_option(enum dimension d, const struct config_row *row);
/* "faults", "cpus". It is also the kind of a cause that only this dimension explains. */
const char *dimension_name(enum dimension d);

#endif
