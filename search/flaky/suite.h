/* The tests that a command searches, and the batches in which they run together. */
#ifndef FLAKY_SUITE_H
#define FLAKY_SUITE_H

#include "base/map.h"
#include "engine/engine.h"
#include "search/dimension/dimension.h"
#include "search/flaky/test_record.h"
#include "search/hunt/hunt.h"

/* The tests of one unit that the command runs. With -failed, some are only predecessors, and have no record. */
struct batch {
	const struct test_unit *unit;
	struct test_list tests;       /* in the order of a plain run */
	struct test_list parallel;    /* those that have run at the same time as another */
	struct test_record *outside;  /* a group for the failures outside any test; may be NULL */
	struct test_record *together; /* a group for the hunts of `parallel`; may be NULL */
	struct test_list grouped;     /* the tests of that group */
	struct clock_search clock;
	const json_t *loop;      /* noise_for_loop(), while its passes are those of the loop */
	int64_t epoch_s;         /* of a plain run; 0 before the first */
	int64_t usual_ms;        /* that it has taken */
	uint64_t passes;         /* that were planned */
	uint64_t other_passes;   /* those of the loop, or while that is under way all others; both count the first */
	uint64_t earlier_passes; /* by the corpus */
	uint64_t clean_runs;     /* without a failure outside the tests */
	bool first_was_cut;      /* a time limit has ended its first pass */
	bool shares_loading;     /* its passes gain by a snapshot after loading */
	bool wants_hunts;        /* a test has failed, or has had threads, timers or sockets */
};

/* One run of a batch. */
struct pass {
	struct batch *batch;
	struct test_list tests;
	uint64_t number;             /* selects the clock and the schedule; 0: a plain run */
	const json_t *loop;          /* as in the batch; the pass then has the usual clock and order */
	uint64_t command_seed, seed; /* the second follows from the first */
	uint64_t pass_seed;          /* as in run_config; 0: the runner gets its order at its start */
	uint64_t followers;          /* the next numbers are reserved for so many passes that share its loading */
	uint32_t shuffle;
	bool is_planned; /* by pass_next(), so its number is its own */
	bool serial;
	bool unfiltered; /* it only shows whether the tests, which fail alone, pass among all those of their unit */
	struct clock_search clock; /* these two as in the batch, when the pass was planned */
	int64_t epoch_s;

	/* After the run. */
	struct test_list started; /* in that order */
	int64_t ms;
	bool is_evidence; /* a test is suspect because of it */
};

struct suite {
	struct engine *en;           /* makes no run; it has the reports and the tally */
	struct hunt_options *o;      /* with absolute paths */
	struct likely_limits limits; /* of all tests */
	enum fail_on fail_on;
	uint64_t seed;
	struct test_record **tests; /* grows as runs reveal subtests */
	size_t n;
	struct batch **batches;
	size_t nbatches;

	/* Private. */
	struct map records, batch_of; /* by the address of a listed test, and of a unit */
	struct listing groups;
	struct pass **evidence;
	size_t nevidence;
	struct strvec dirs; /* that finds have had */
};

/* Adds a record, unless the test has one. Returns the record. */
struct test_record *suite_add(struct suite *s, const struct listed_test *listed);
/* Appends the test to the batch of its unit. */
void suite_enlist(struct suite *s, const struct listed_test *listed);
/* NULL if the command does not report the test. */
struct test_record *suite_record(const struct suite *s, const struct listed_test *listed);
/* Adds the record if it is new. */
struct test_record *suite_subtest(struct suite *s, struct test_record *parent, const char *id);
/* The same for batch->outside. */
struct test_record *suite_outside(struct suite *s, struct batch *batch);
/* Adds batch->together, if at least two of its parallel tests are healthy. */
void suite_group_parallel(struct suite *s, struct batch *batch);
/* Whether a run of the batch shows nothing about more than one test. */
bool batch_is_lone(const struct suite *s, const struct batch *batch);

/* Reads a find from the account of a task that ran in `cwd`. NULL if `j` is no find. */
struct find *suite_read_find(struct suite *s, const char *cwd, const json_t *j);
/* Sets find->pin if a pin file of -known accepts this failure of the test. */
void suite_apply_known(const struct suite *s, const struct test_record *test, struct find *find);
/* Adds the account of a hunt. A find goes to the test or subtest that its symptom names. */
void suite_add_hunt(struct suite *s, struct test_record *test, const json_t *account);
/* Settles the test after new evidence, and reports a change. */
void suite_update(struct suite *s, struct test_record *test);
/* Frees a finished pass, now or with the suite. */
void suite_release_pass(struct suite *s, struct pass *pass);

/* Reports all tests, and removes the run directories that no find has any more. */
void suite_conclude(struct suite *s);
void suite_clear(struct suite *s);

#endif
