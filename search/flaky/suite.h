/* The tests that a command searches, and the batches in which they run together. */
#ifndef FLAKY_SUITE_H
#define FLAKY_SUITE_H

#include "base/map.h"
#include "engine/engine.h"
#include "search/dimension/dimension.h"
#include "search/flaky/test_record.h"
#include "search/hunt/hunt.h"

/*
 * The tests of one unit that the command runs together. With -failed, some run only because they preceded a failed
 * test, and have no record.
 */
struct batch {
	const struct test_unit *unit;
	struct test_list tests;       /* in the order of a plain run */
	struct test_list parallel;    /* the tests that have run at the same time as another */
	struct test_record *outside;  /* the record for failures outside any test; may be NULL */
	struct test_record *together; /* the record for hunts of the parallel tests; may be NULL */
	struct test_list grouped;     /* the tests that `together` stands for */
	struct clock_search clock;
	const json_t *loop;      /* noise_for_loop() while the batch is in the loop, or NULL */
	int64_t epoch_s;         /* the date of a plain run; 0 before the first */
	int64_t usual_ms;        /* the wall-clock time of the plain run */
	uint64_t passes;         /* suite runs planned in the current mode: the loop, or outside it */
	uint64_t other_passes;   /* the count of the other mode; both include the first suite run */
	uint64_t earlier_passes; /* suite runs of earlier commands, from the corpus */
	uint64_t clean_runs;     /* suite runs that ended without any failure */
	bool first_was_cut;      /* a time limit ended the first suite run */
	bool shares_loading;     /* suite runs gain from a snapshot after loading */
	bool wants_hunts;        /* a test has failed, or has had threads, timers or sockets */
};

/* A suite run: one run of the tests of a batch. */
struct pass {
	struct batch *batch;
	struct test_list tests;
	uint64_t number;             /* selects the clock and the schedule; 0: a plain run */
	const json_t *loop;          /* as in the batch; if set, the clock and order are not varied */
	uint64_t command_seed, seed; /* the command's seed, and the run's seed derived from it */
	uint64_t pass_seed;          /* as in run_config; 0: the runner gets its order at its start */
	uint64_t followers;          /* this many next numbers are reserved for followers (pass.h) */
	uint32_t shuffle;
	bool is_planned; /* pass_next() created it, and reserved its number */
	bool serial;
	bool unfiltered;           /* run the whole unit, only to see whether tests that fail alone pass there */
	struct clock_search clock; /* `clock` and `epoch_s` are copied from the batch by pass_next() */
	int64_t epoch_s;

	/* After the run. */
	struct test_list started; /* the tests that started, in that order */
	int64_t ms;
	bool is_evidence; /* a test's record refers to this run for its isolation */
};

struct suite {
	struct engine *en;           /* only holds the reports and the tally; tasks make the runs */
	struct hunt_options *o;      /* with absolute paths */
	struct likely_limits limits; /* the limits for rating finds, which all tests share */
	enum fail_on fail_on;
	uint64_t seed;
	struct test_record **tests; /* grows as runs reveal subtests */
	size_t n;
	struct batch **batches;
	size_t nbatches;

	/* Private. */
	struct map records, batch_of; /* keyed by the address of a listed test, and of a unit */
	struct listing groups;
	struct pass **evidence;
	size_t nevidence;
	struct strvec dirs; /* the run directories of all finds so far, for the clean-up */
};

/* Returns the test's record, and creates it first if there is none. */
struct test_record *suite_add(struct suite *s, const struct listed_test *listed);
/* Appends the test to the batch of tests that share its runner process (its unit). Creates that batch if needed. */
void suite_enlist(struct suite *s, const struct listed_test *listed);
/* Returns the test's record, or NULL if the command does not report this test. */
struct test_record *suite_record(const struct suite *s, const struct listed_test *listed);
/* Returns the record of the parent's subtest `id`, and creates it first if there is none. */
struct test_record *suite_subtest(struct suite *s, struct test_record *parent, const char *id);
/* Returns batch->outside, the record for failures outside any test, and creates it first if there is none. */
struct test_record *suite_outside(struct suite *s, struct batch *batch);
/* Creates batch->together, the record for hunting parallel tests together, if at least two of those have passed. */
void suite_group_parallel(struct suite *s, struct batch *batch);
/* Returns whether the batch has only one test, of a known runner and without subtests. */
bool batch_is_lone(const struct suite *s, const struct batch *batch);

/*
 * Parses `j` into a new find, or returns NULL if it is not a find. `j` comes from a child process that ran in `cwd`, so
 * `cwd` is prefixed to the path of the find's run directory.
 */
struct find *suite_read_find(struct suite *s, const char *cwd, const json_t *j);
/* Sets find->pin if a pin file of -known accepts this failure of the test. */
void suite_apply_known(const struct suite *s, const struct test_record *test, struct find *find);
/* Adds a hunt's JSON result to the tests' records. Each find goes to the test or subtest that its symptom names. */
void suite_add_hunt(struct suite *s, struct test_record *test, const json_t *account);
/*
 * Recomputes the test's result after further runs. If it has changed, records it in the shard's journal file, and
 * prints a line if the test has turned out not to pass.
 */
void suite_update(struct suite *s, struct test_record *test);
/* Frees a finished suite run, or keeps it until suite_clear() if a test's record refers to it. */
void suite_release_pass(struct suite *s, struct pass *pass);

/* Reports all tests, and removes the run directories that no find has any more. */
void suite_conclude(struct suite *s);
void suite_clear(struct suite *s);

#endif
