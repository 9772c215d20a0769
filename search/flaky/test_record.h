/* What the runs of one test have shown so far. */
#ifndef FLAKY_TEST_RECORD_H
#define FLAKY_TEST_RECORD_H

#include "search/flaky/runners/listing.h"
#include "search/explain/finds/finds.h"
#include "search/explain/likely/likelihood.h"
#include "trial/tally.h"

/* The result of a test. The report lists them in this order. */
enum test_result {
	TEST_FLAKY,
	TEST_ALWAYS_FAILS,
	TEST_DEPENDS, /* it fails alone, and passes after the other tests of its suite */
	TEST_CANNOT_RUN,
	TEST_NOT_REACHED,
	TEST_UNDECIDED, /* it has failed, and the search ended before it was clear whether that counts */
	TEST_SLOW,      /* it has failed only with stalls beyond -max-stall */
	TEST_RARE_DATE, /* it has failed only from some late date on */
	TEST_KNOWN,     /* it has failed only in ways that -known accepts */
	TEST_SKIPPED,
	TEST_PASSED,
	TEST_RESULTS,
};

/* -fail-on: which flaky tests fail the command. */
enum fail_on { FAIL_ON_ANY, FAIL_ON_LIKELY };

/* Each hunt opens with a plain run and a thread profile, which can cost as much as dozens of other runs. */
enum { TEST_OPENING_RUNS = 2 };

/* Why a test needs an isolation. A higher value replaces a lower one. */
enum suspicion {
	SUSPICION_NONE,
	SUSPICION_ODD_CLOCK, /* it has failed under a clock that a healthy machine may never have */
	SUSPICION_STUCK,     /* a suite run was abandoned during this test */
	SUSPICION_FAILED,
};

/* The kind of run that has shown the failure that -failed reports. A higher value is better evidence. */
enum sighting_kind {
	SIGHTING_NONE,
	SIGHTING_LONG_STALL, /* it had a stall beyond -max-stall */
	SIGHTING_ODD_CLOCK,  /* it had an unusual clock or another date */
	SIGHTING_ORDINARY,
};

/* The progress in reproducing a failure that -failed reports (failed/reproduction.h). A subtest uses its parent's. */
struct reproduction {
	struct failure_report *report; /* NULL if -failed does not name the test */
	uint64_t hunted_runs, switched_runs, stalled_runs;
	struct buf walk;             /* printable text, as in struct hunt_summary */
	enum sighting_kind sighting; /* the best so far */
	struct find *seen;           /* that sighting's failure and run directory; NULL with SIGHTING_NONE */
	struct strvec announced_dirs;

	/* After the search. */
	enum report_match match; /* how well the closest find matches the report */
	struct buf summary;      /* printable lines */
};

struct test_record {
	const struct listed_test *listed;
	struct batch *batch; /* NULL if the test is in no suite run */
	struct test_record *parent, **subtests;
	size_t nsubtests;
	struct likely_limits limits;
	struct reproduction reproduction;
	unsigned announced; /* a bit for each result that suite_report_news() has printed */
	bool is_group;      /* the record stands for several tests, and is shown only for a failure that none has */
	bool folded;        /* the test has the result of its worst subtest, and only -json lists it */

	/* test_record_settle() derives these from the evidence. */
	enum test_result result;
	enum likelihood likelihood; /* for a flaky test, that of its likeliest find or of a failure without a find */
	struct buf reason;          /* one line: why it cannot run or always fails, or what was not tested */
	bool is_doubted;            /* set for the report: it has not failed, but `doubts` keep it from passing */

	/* The evidence. */
	struct tally tally;       /* only its counts are kept up to date */
	struct finds finds;       /* their paths are valid in the directory where the command started */
	struct find *unisolated;  /* the find that still has other tests in its run and no cause, or NULL */
	struct find *unconfirmed; /* a failure under an unusual clock that awaits isolation; not in `finds` */
	struct buf problem;       /* why the test cannot run */
	struct buf likely;        /* the likely reason for its failure; see likely_reason.h */
	struct tally doubts;      /* its gaps and its runs without a verdict; see tally_add_doubts() */
	struct buf notes;         /* printable, indented lines: the warnings and hints of its first run */
	uint64_t hunts, skips;
	uint64_t costly_runs; /* runs that were stopped with run_result.too_costly */
	uint64_t passed_alone, failed_alone;
	bool passed_in_order;  /* it has passed among the other tests, in the runner's order */
	bool passed_whole;     /* it has passed with all its subtests */
	bool searched;         /* it has had a run other than the plain one */
	bool needs_host;       /* `likely` names a server of the host */
	bool matched;          /* a run printed what -until-output looks for */
	bool unreported;       /* a run that selected it has passed without mentioning it */
	bool has_suite;        /* it can be run among all tests of its unit */
	bool suite_tried;      /* it has been run among them */
	bool pollutes;         /* another test fails after it */
	bool stuck_on_one_cpu; /* a run to which the search gave one CPU has timed out, or was abandoned */
	int64_t abandoned_ms;  /* the duration of an abandoned run that awaits repetition, or 0 */

	enum suspicion suspicion;
	const struct pass *suspect_in;
	bool suspect_reordered; /* the project's command never has the order of `suspect_in` */
	unsigned isolations;
	bool isolation_cut;              /* the last isolation ran out of time */
	json_t *answers;                 /* lets that isolation resume (search/explain/shrink/subject.h), or NULL */
	const struct pass *confirmed_in; /* a suite run in which it also fails with the default clock, or NULL */

	/* These members decide the test's share of the budget. */
	bool unhuntable;    /* further hunts are useless, as when no run of the last one passed */
	bool leaves_passes; /* suite runs omit it, because it ends or delays them, or they do not report it */
	bool failed_before; /* -failed or the corpus says that it has failed */
	bool has_threads;   /* its process has threads, if only those of a runtime */
	bool has_timers;
	unsigned activities;                    /* its enum activity flags in its first suite run */
	uint64_t turns;                         /* its thread switches in that run */
	bool was_hunted;                        /* a hunt has made more than its first, plain run */
	bool lacks_hunt;                        /* the search ended without the hunt that its activities call for */
	bool may_lack_hunt;                     /* the search ended without a hunt, and only has_threads is set */
	bool has_conflicts;                     /* its own code makes conflicting memory accesses */
	bool learns;                            /* the second half of its last hunt showed a new behaviour */
	uint64_t passes;                        /* the suite runs that have reported it */
	uint64_t earlier_passes, earlier_hunts; /* the suite runs and hunts of earlier commands, from the corpus */
	struct failing_seed {
		uint64_t seed, runs;      /* the command's seed, or 0; the test's runs before the failure */
	} earlier_failure, first_failure; /* in an earlier command, and in this one */
	int64_t ms;                       /* the wall-clock time of all its runs */
	int64_t run_us;                   /* the wall-clock time of one run of a hunt, after the opening runs */
	int64_t opening_us;               /* the wall-clock time of the opening runs together */
	int64_t credit_us;                /* the time that rounds have given it, and no hunt has used yet */
};

/* Returns whether the test has a find that is tolerated because it needs a stall beyond -max-stall. */
bool test_record_has_tolerated(const struct test_record *test);
bool test_record_has_passed(const struct test_record *test);
/*
 * Returns how likely real runs are to show the test's failure: the highest rating among its finds that fail the
 * command. Returns LIKELIHOODS if it has no such find.
 */
enum likelihood test_record_likeliest(const struct test_record *test);
/*
 * Returns whether to search for the cause of a failure in a suite run (to isolate it). That is worthwhile if the test
 * has no find yet, or could get one that is more likely to occur in real runs. `find` is NULL for a hang.
 */
bool test_record_wants_failure(const struct test_record *test, const struct find *find, bool reordered);
/*
 * Returns whether the test's own finds make it unnecessary to report `group`, a record for several tests. That holds if
 * the test has the group's only failure too, and is not rated less likely to fail than the group.
 */
bool test_record_covers(const struct test_record *test, const struct test_record *group);
/* Returns the settings with which the test's next hunt looks for a failure that is likely to occur in real runs too. */
struct likely_search test_record_likely_search(const struct test_record *test, bool may_begin_short);
/*
 * Returns whether further runs could change the test's result, or show that its failure is likely to occur in real
 * runs.
 */
bool test_record_is_open(const struct test_record *test);
/* Returns whether a further hunt could change the test's result, or explain its failure. */
bool test_record_wants_hunt(const struct test_record *test);

void test_record_count(struct test_record *test, enum outcome outcome, uint64_t runs);
/*
 * Adds a find to the test, and takes it over. It may be merged with an earlier find. A find that is likely to occur in
 * real runs replaces the still unexplained one, test->unisolated.
 */
void test_record_add_find(struct test_record *test, struct find *find);
/*
 * Marks the test's failure in this suite run as the one whose cause is to be searched for next. `find` is NULL for a
 * hang.
 */
void test_record_suspect(struct test_record *test, const struct pass *pass, const struct find *find,
			 enum suspicion suspicion, bool reordered);
/*
 * Removes and frees the test's still unexplained find, test->unisolated. Returns how many runs had that failure, or 0
 * if there is no such find.
 */
uint64_t test_record_drop_unisolated(struct test_record *test);
/* Replaces test->unconfirmed by `find`, which may be NULL. Takes over the find, and frees the earlier one. */
void test_record_set_unconfirmed(struct test_record *test, struct find *find);
/*
 * Copies the warnings, the hints and the guessed reason for a failure (likely_reason.h) from a task's JSON result into
 * the record.
 */
void test_record_add_notes(struct test_record *test, const json_t *account);
/* Adds the run counts and durations in a hunt's JSON result (test_hunt.h) to the record, but not its finds. */
void test_record_add_hunt(struct test_record *test, const json_t *account);
/*
 * Sets the test's result, the reason for it, and the likelihood of its failure in real runs, from its runs and finds so
 * far.
 */
void test_record_settle(struct test_record *test);
void test_record_clear(struct test_record *test);
/* Records the command's seed that led to the test's first failure. Later calls change nothing. */
void test_record_note_seed(struct test_record *test, uint64_t seed);
/*
 * Returns whether the test or a subtest has failed in this search. A failure under an unusual clock does not count
 * until it has been examined.
 */
bool test_record_has_failed(const struct test_record *test);
/*
 * Returns the seed for the test's runs. That is the seed with which it failed in an earlier command, until it has
 * failed again, so that a lucky seed is not mistaken for a fix. Otherwise it is `seed`.
 */
uint64_t test_record_seed(const struct test_record *test, uint64_t seed);

#endif
