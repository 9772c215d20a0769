/* What the runs of one test have shown so far. */
#ifndef FLAKY_TEST_RECORD_H
#define FLAKY_TEST_RECORD_H

#include "engine/trial/tally.h"
#include "search/flaky/runners/listing.h"
#include "search/triage/finds.h"
#include "search/triage/likely/likelihood.h"

/* In the order of the report. */
enum test_result {
	TEST_FLAKY,
	TEST_ALWAYS_FAILS,
	TEST_DEPENDS, /* it fails alone, and passes after the other tests of its suite */
	TEST_CANNOT_RUN,
	TEST_NOT_REACHED,
	TEST_UNDECIDED, /* it has failed, and the search ended before it was clear whether that counts */
	TEST_SLOW,      /* it has failed only with stalls beyond -max-stall */
	TEST_RARE_DATE, /* it has failed only at the instant of midnight, or from some late date on */
	TEST_KNOWN,     /* it has failed only in ways that -known accepts */
	TEST_SKIPPED,
	TEST_PASSED,
	TEST_RESULTS,
};

/* -fail-on: which flaky tests fail the command. */
enum fail_on { FAIL_ON_ANY, FAIL_ON_LIKELY };

/* Each hunt repeats the plain run and a thread profile, which can cost as much as dozens of other runs. */
enum { TEST_OPENING_RUNS = 2 };

/* Why a test is to be isolated. A later one replaces an earlier one. */
enum suspicion {
	SUSPICION_NONE,
	SUSPICION_ODD_CLOCK, /* it has failed under a clock that a healthy machine may never have */
	SUSPICION_STUCK,     /* a run was abandoned in it */
	SUSPICION_FAILED,
};

/* The run that has shown the reported failure. A later value is better evidence. */
enum sighting_kind {
	SIGHTING_NONE,
	SIGHTING_LONG_STALL, /* beyond -max-stall */
	SIGHTING_ODD_CLOCK,  /* or another date */
	SIGHTING_ORDINARY,
};

/* Of a test that -failed names; see failed/reproduction.h. A subtest uses that of its test. */
struct reproduction {
	struct failure_report *report; /* NULL: there is none */
	uint64_t hunted_runs, switched_runs, stalled_runs;
	struct buf walk;             /* printable; as in struct hunt_summary */
	enum sighting_kind sighting; /* the best so far */
	struct find *seen;           /* its failure and run directory; NULL with SIGHTING_NONE */
	struct strvec announced_dirs;

	/* After the search. */
	enum report_match match; /* of its closest find */
	struct buf summary;      /* printable lines */
};

struct test_record {
	const struct listed_test *listed;
	struct batch *batch; /* NULL: it is only hunted */
	struct test_record *parent, **subtests;
	size_t nsubtests;
	struct likely_limits limits;
	struct reproduction reproduction;
	unsigned announced; /* a bit for each result that suite_report_news() has printed */
	bool is_group;      /* it stands for several tests, and is reported only for a failure that none of them has */
	bool folded;        /* it has the result of its worst subtest, and only -json lists it */

	/* test_record_settle() derives these from the evidence. */
	enum test_result result;
	enum likelihood likelihood; /* of a flaky test: that of its likeliest find, or of a failure without a find */
	struct buf reason;          /* one line: why it cannot run or always fails, or what -strict objects to */

	/* The evidence. */
	struct tally tally;       /* only its counts are kept up to date */
	struct finds finds;       /* their directories are valid where the command started */
	struct find *unisolated;  /* the one of them that has other tests in its run, and no cause; or NULL */
	struct find *unconfirmed; /* a failure under an unusual clock, until an isolation decides it; not in `finds` */
	struct buf problem;       /* why it cannot run */
	struct buf likely;        /* the likely reason of its failure; see likely_reason.h */
	struct buf doubt;         /* what -strict objects to */
	struct buf notes;         /* printable, indented lines: the warnings and hints of its first run */
	uint64_t hunts, skips;
	uint64_t costly_runs; /* run_result.too_costly */
	uint64_t passed_alone, failed_alone;
	bool passed_in_order;  /* among the other tests, in the runner's order */
	bool passed_whole;     /* with all its subtests */
	bool searched;         /* it has had a run other than the plain one */
	bool needs_host;       /* `likely` names a server of the host */
	bool matched;          /* a run printed what -until-output looks for */
	bool unreported;       /* a run that selected it has passed without a word about it */
	bool has_suite;        /* it can be run among other tests, */
	bool suite_tried;      /* and has been */
	bool pollutes;         /* another test fails after it */
	bool stuck_on_one_cpu; /* a run to which the search gave one CPU has timed out, or was abandoned */
	int64_t abandoned_ms;  /* how long a run had lasted that is yet to be repeated; 0: there is none */

	enum suspicion suspicion;
	const struct pass *suspect_in;
	bool suspect_reordered; /* the project's command does not produce the order of that pass */
	unsigned isolations;
	bool isolation_cut;              /* the last one ran out of time */
	json_t *answers;                 /* with which that one can go on (search/shrink/subject.h); or NULL */
	const struct pass *confirmed_in; /* it also fails in this pass with the usual clock; or NULL */

	/* What decides its share of the budget. */
	bool unhuntable;    /* no run of its last hunt has passed */
	bool leaves_passes; /* it ends or delays the runs of its batch, or they do not report it */
	bool failed_before; /* by -failed or the corpus */
	bool has_threads;   /* its process has, if only those of a runtime */
	bool has_timers;
	unsigned activities;                    /* of run_events.h, in its first pass */
	uint64_t turns;                         /* of threads, in that pass */
	bool was_hunted;                        /* beyond the plain run with which a hunt begins */
	bool lacks_hunt;                        /* it is a suspect, and the search has ended */
	bool may_lack_hunt;                     /* the same for another test with has_threads */
	bool has_conflicts;                     /* between accesses of its own code */
	bool learns;                            /* the second half of its last hunt showed a new behaviour */
	uint64_t passes;                        /* that have reported it */
	uint64_t earlier_passes, earlier_hunts; /* by the corpus */
	struct failing_seed {
		uint64_t seed, runs;      /* of the command, or 0; and the test's runs before the failure */
	} earlier_failure, first_failure; /* in an earlier command, and in this one */
	int64_t ms;                       /* that its runs have taken */
	int64_t run_us;                   /* the wall-clock time of one run of a hunt, after the opening ones */
	int64_t opening_us;               /* and that of those together */
	int64_t credit_us;                /* what rounds have given it, and no hunt has used */
};

/* Whether the find fails a hunt, and so this command. */
bool find_fails_command(struct find *find);
/* Whether it has a find that needs a stall beyond -max-stall. */
bool test_record_has_tolerated(const struct test_record *test);
bool test_record_has_passed(const struct test_record *test);
/* That of its likeliest find that fails a hunt; LIKELIHOODS if it has none. */
enum likelihood test_record_likeliest(const struct test_record *test);
/* Whether a failure in a pass could give it a likelier find than it has. `find` is NULL for a hang. */
bool test_record_wants_failure(const struct test_record *test, const struct find *find, bool reordered);
/* Whether the only find of the group is also one of the test, and the test is not less likely to fail. */
bool test_record_covers(const struct test_record *test, const struct test_record *group);
struct likely_search test_record_likely_search(const struct test_record *test, bool may_begin_short);
/* Whether further runs could change its result, or make it likely. */
bool test_record_is_open(const struct test_record *test);
/* Whether a further hunt could change its result, or explain its failure. */
bool test_record_wants_hunt(const struct test_record *test);

void test_record_count(struct test_record *test, enum outcome outcome, uint64_t runs);
/* Takes over the find. It may become one with an earlier find, and replaces test->unisolated if it is likely. */
void test_record_add_find(struct test_record *test, struct find *find);
/* Makes the failure in this pass the one to isolate. `find` is NULL for a hang. */
void test_record_suspect(struct test_record *test, const struct pass *pass, const struct find *find,
			 enum suspicion suspicion, bool reordered);
/* Frees test->unisolated. Returns the number of its runs. */
uint64_t test_record_drop_unisolated(struct test_record *test);
/* Takes over the find, which may be NULL, and frees the earlier one. */
void test_record_set_unconfirmed(struct test_record *test, struct find *find);
/* Takes the warnings, the hints and the likely reason from the account of a plain run. */
void test_record_add_notes(struct test_record *test, const json_t *account);
/* Adds the account of a hunt (test_hunt.h), without its finds. */
void test_record_add_hunt(struct test_record *test, const json_t *account);
/* Sets the result and the reason. */
void test_record_settle(struct test_record *test);
void test_record_clear(struct test_record *test);
/* The test has failed in a run that follows from this seed of a command. */
void test_record_note_seed(struct test_record *test, uint64_t seed);
/* In this search, itself or in a subtest. A mere suspicion, as under an odd clock, does not count. */
bool test_record_has_failed(const struct test_record *test);
/* Its earlier seed until it has failed again, so that a lucky one does not pass for a fix; otherwise `seed`. */
uint64_t test_record_seed(const struct test_record *test, uint64_t seed);

#endif
