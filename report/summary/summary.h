/*
 * The summary of a command: one list of its finds, its tests and what it has not tested. Searches fill it. The closing
 * text (text.h), JUnit and the job summary (ci.h) and the page (page.h) only render it.
 */
#ifndef REPORT_SUMMARY_SUMMARY_H
#define REPORT_SUMMARY_SUMMARY_H

#include "report/coverage.h"
#include "report/find/describe.h"
#include "report/groups.h"
#include "report/pass/explored.h"
#include "report/pass/unnoticed.h"
#include "report/report_progress.h"
#include "run/fault_tally.h"
#include "trial/settings.h"
#include "trial/tally.h"

enum summary_kind { SUMMARY_SWEEP, SUMMARY_HUNT, SUMMARY_SUITE };

/* The states of a find, in the order in which the page shows them. */
enum find_status {
	FIND_NEW,
	FIND_MATCH,     /* the run that -until-output looks for */
	FIND_TOLERATED, /* it needs more than the command's bounds allow */
	FIND_KNOWN,     /* a pin accepts it */
	FIND_STATUSES,
};

/* One run, described at length. Any text may be NULL. */
struct summary_run {
	uint64_t number;
	char *verdict, *facts, *faults, *also, *details, *command, *dir;
};

struct summary_runs {
	struct summary_run *v;
	size_t n;
};

struct summary_find {
	enum find_status status;
	const char *label;  /* static; why it is tolerated, or a sweep's class of failure; or NULL */
	struct buf heading; /* printable */
	struct find_lines body;
	struct find_lines remark; /* further lines; for a known find, the console shows only these */
	char *location;           /* the symptom's source line; this and the next three may be NULL */
	char *pin, *dir, *command;
	bool is_unclear;             /* it is an unclear failure or an error, so it does not give status 1 */
	bool lacks_retry;            /* in a hunt, it only shows that the script does not retry */
	uint64_t count, run;         /* of the runs that showed it, and the first of them */
	size_t test;                 /* in a suite, its index in `tests` */
	struct summary_runs samples; /* in a sweep, its first runs */
};

/* A test of a suite, a run, or another thing that JUnit has a test case for. */
struct summary_test {
	char *name;
	char *group; /* NULL: the program */
	enum outcome outcome;
	const char *type;     /* static */
	char *message, *text; /* may be NULL */
	int64_t ms;

	uint64_t run;  /* of a hunt; this or the command leads to its find */
	char *command; /* that reproduces a run that did not pass, */
	uint64_t hash; /* and its determinism hash */

	const char *result;   /* static; NULL unless it is a test of a suite */
	const char *untested; /* static; what it did not get; or NULL */
	char *reason;         /* for its result; or NULL */
	uint64_t runs, failed_runs, hunts;
	size_t first_find, nfinds;
};

struct summary {
	enum summary_kind kind;
	const char *program;
	struct summary_find *finds;
	struct summary_test *tests;
	size_t nfinds, ntests;
	struct strvec tested, untested; /* phrases */
	struct strvec gaps;             /* further untested things, which the closing text has as warnings or counts */
	struct explored explored;       /* by a hunt; struct reach has the row of the source lines */
	const char *outage;             /* the entry of `tested` with the longest outage; or NULL */
	uint64_t switch_runs;           /* of a hunt, that had thread switches */
	struct buf counts;              /* "5 runs: 4 passed, 1 failed" */
	struct buf alerts;              /* lines that qualify the verdict */
	struct unnoticed excused;       /* the distinct failures that tally_excused() counts */
	int64_t elapsed_ms;

	/* summary_add_run() fills these. */
	struct summary_runs others; /* that neither passed nor failed, or that were looked for */
	struct summary_cell {
		uint64_t index, number; /* runs do not end in their order */
		enum outcome outcome;
		bool is_sample;
		char *verdict;
	} * cells;
	size_t ncells;
	bool numbers_runs; /* their numbers are not seeds, as with -explore */
	struct progress progress;
	int64_t start_ms;
};

/*
 * Adds a find with the record's heading, directory and command; the caller adds its body and counts. Returns the new
 * entry, which is valid until the next find is added.
 */
struct summary_find *summary_add_find(struct summary *s, enum find_status status, const struct find_record *record);
/* Adds a test case, and returns it. The pointer is valid until the next test is added. */
struct summary_test *summary_add_test(struct summary *s, const char *name, enum outcome outcome, const char *type,
				      const char *message);
/* Adds a run as a test case, and returns that. `command` reproduces the run. */
struct summary_test *summary_add_run_as_test(struct summary *s, const struct trial *t, const char *command);

/*
 * Adds a finished run to the summary page: to its plots of progress, its grid of runs and perhaps its example runs.
 * `groups`, the failed runs grouped by their failure, must already include the run. In a sweep, each new group becomes
 * a find.
 */
void summary_add_run(struct summary *s, const struct groups *groups, const struct trial *t, const char *command);
/* Gives a sweep's finds their counts and seeds from `groups`, and sorts them with the most frequent first. */
void summary_end_sweep(struct summary *s, const struct groups *groups);
/* Adds what a sweep with these faults has not tested. */
void summary_add_sweep_limits(struct summary *s, const struct run_options *o, const struct fault_tally *faults,
			      const struct tally *tally);
/*
 * Adds to the summary what the tally lists as not tested, and a failed test case for each reason other than a run why
 * the command does not pass.
 */
void summary_add_verdict(struct summary *s, const struct tally *tally, const struct coverage *c);
/*
 * Adds each of the `lines` to s->gaps, the things that the command could not test. Each gets the prefix "SUBJECT: "
 * unless `subject` is NULL.
 */
void summary_add_gaps(struct summary *s, const char *subject, const struct buf *lines);
/* What every search leaves out without ARCH_X86_CODE. */
#define UNTESTED_SWITCHES "switches in native code, which are not supported on " ARCH_NAME

/* Returns the word by which the summary counts runs: "run" or "seed". */
const char *summary_unit(const struct summary *s);
/* Returns the number of finds with this status. Known finds that no run has shown are not counted. */
size_t summary_count(const struct summary *s, enum find_status status);
/*
 * Returns whether the find is not shown by itself, but in the one entry that reports have for all finds in which the
 * test's script merely gave up at a failed request. If there is no other new find, the first of them is shown whole.
 */
bool summary_folds(const struct summary *s, const struct summary_find *find);
/* Returns the run directory of the most important find that has one, or NULL. */
const char *summary_first_dir(const struct summary *s);
/*
 * Removes what was added to the summary for an interim report: the finds, the lists of what was and was not tested, the
 * counts, and all tests but the first `ntests`.
 */
void summary_rewind(struct summary *s, size_t ntests);
void summary_clear(struct summary *s);

#endif
