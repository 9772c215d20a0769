/*
 * The report of one command. Searches and report/summary/ fill it, and mask its secrets once. The renderers of
 * report/render/ see nothing else. Its texts are on the heap and may be NULL, unless a comment says "static".
 */
#ifndef REPORT_DOCUMENT_DOCUMENT_H
#define REPORT_DOCUMENT_DOCUMENT_H

#include "base/strvec.h"
#include "report/document/lines.h"
#include "report/document/progress.h"

enum document_kind { DOCUMENT_SWEEP, DOCUMENT_HUNT, DOCUMENT_SUITE };

/* The parts of a command's text, in the order in which they are shown. The finds of a hunt follow PART_NEXT. */
enum document_part {
	PART_RUNS,    /* the verdicts of a sweep's first failures, which were printed as they came */
	PART_SAID,    /* what a search has printed while it ran; the page has it among its notes */
	PART_LISTS,   /* what the page shows in its own way, such as a suite's tests or the report of a single run */
	PART_NOTES,   /* totals, warnings and hints */
	PART_ALERTS,  /* what qualifies the verdict; the page has it in its header */
	PART_NEXT,    /* the commands to run next */
	PART_BRIEF,   /* of a hunt that has passed; on the console it replaces the lists, the notes and PART_NEXT */
	PART_VERDICT, /* one line, which is the last of the text and the heading of the page */
	PARTS,
};

/* The states of a find, in the order in which the page shows them. */
enum find_status {
	FIND_NEW,
	FIND_MATCH,     /* the run that -until-output looks for */
	FIND_TOLERATED, /* it needs more than the command's bounds allow */
	FIND_KNOWN,     /* a pin accepts it */
	FIND_STATUSES,
};

/* The result of a test case, as JUnit has it. */
enum case_status { CASE_PASSED, CASE_FAILED, CASE_SKIPPED, CASE_ERROR, CASE_STATUSES };

/* A run directory. */
struct document_folder {
	char *path;
	char *unmasked;                /* the same path, for finding its files; no renderer shows it */
	char *page_url, *timeline_url; /* as seen from the page that is being written */
	bool exists;
};

/* One run, described at length. */
struct document_run {
	uint64_t number;
	char *verdict, *facts, *faults, *also, *details, *command;
	struct document_folder folder;
};

struct document_runs {
	struct document_run *v;
	size_t n;
};

/* Some lines of a source file, from line `first`. */
struct document_source {
	char *path;
	unsigned first;
	struct strvec lines;
	uint64_t named; /* has a bit for each of `lines` that the find names */
};

struct document_find {
	enum find_status status;
	const char *label; /* static; why it is tolerated, or a sweep's class of failure; or NULL */
	char *heading;     /* printable */
	struct find_lines body;
	struct find_lines remark; /* further lines; for a known find, the console shows only these */
	char *location;           /* the symptom's source line */
	char *pin, *command;
	struct document_folder folder;
	bool is_unclear;              /* it is an unclear failure or an error, so it does not give status 1 */
	bool lacks_retry;             /* in a hunt, it only shows that the script does not retry */
	uint64_t count, run;          /* of the runs that showed it, and the first of them */
	size_t test;                  /* in a suite, its index in `tests` */
	struct document_runs samples; /* in a sweep, its first runs */
	struct document_source *sources;
	size_t nsources;
};

/* A test of a suite, a run, or another thing that JUnit has a test case for. */
struct document_test {
	char *name;
	char *group; /* NULL: the program */
	enum case_status status;
	const char *type; /* static */
	char *message, *text;
	int64_t ms;

	uint64_t run;  /* of a hunt; this or the command leads to its find */
	char *command; /* that reproduces a run that did not pass, */
	uint64_t hash; /* and its determinism hash */

	const char *result;   /* static; NULL unless it is a test of a suite */
	const char *untested; /* static; what it did not get; or NULL */
	char *reason;         /* for its result */
	uint64_t runs, failed_runs, hunts;
	size_t first_find, nfinds;
};

/* A run in the page's grid. */
struct document_cell {
	uint64_t index, number; /* runs do not end in their order */
	enum case_status status;
	bool is_sample;
	char *verdict;
};

struct document_property {
	const char *kind, *missing; /* static; `missing` is "never reached", "never true" or NULL */
	char *message, *location, *margin;
	uint64_t reached, held; /* numbers of runs */
};

struct document_fault {
	const char *kind; /* static */
	uint64_t runs, applied, effective;
};

/* What only the page shows, apart from its runs. */
struct document_page {
	char *title, *command_line;
	uint64_t search_us, explaining_us; /* how a hunt has divided the cost of its runs; otherwise 0 */
	int64_t written_s;                 /* since the epoch */
	int64_t next_draft_ms;             /* from then; 0: the page is final */
	struct document_property *properties;
	struct document_fault *faults;
	size_t nproperties, nfaults, nunnoticed;
	bool has_excused;
	struct buf explored, reached; /* sections in HTML: how far a hunt has got, and what its runs have met */
};

struct document {
	enum document_kind kind;
	bool is_verbose;
	bool numbers_runs; /* the runs' numbers are not seeds, as with -explore */
	char *program;
	char *error; /* that has ended the command; standard error has had it */
	uint64_t runs;
	int64_t elapsed_ms;
	struct console_text part[PARTS];
	struct document_find *finds;
	struct document_test *tests;
	struct document_cell *cells;
	size_t nfinds, ntests, ncells;
	struct strvec tested, untested; /* phrases */
	struct strvec gaps;             /* further untested things, which the text has as warnings or counts */
	struct document_runs others;    /* that neither passed nor failed, or that were looked for */
	struct progress progress;
	struct document_page page;
	struct buf finds_json;     /* the lines of -finds */
	struct buf unreached_json; /* the line of -unreached */
};

/* Returns the search's share of these two costs, of which at least one is positive. */
unsigned document_search_percent(uint64_t search_us, uint64_t explaining_us);
/* Returns the word by which the document counts runs: "run" or "seed". */
const char *document_unit(const struct document *d);
/* Returns the number of finds with this status. Known finds that no run has shown are not counted. */
size_t document_count(const struct document *d, enum find_status status);
/*
 * Returns whether the find is not shown by itself, but in the one entry that reports have for all finds in which the
 * test's script merely gave up at a failed request. If there is no other new find, the first of them is shown whole.
 */
bool document_folds(const struct document *d, const struct document_find *find);

typedef void text_visitor(void *ctx, char *text);
/*
 * Visits each plain text of the document that is neither NULL nor static. That leaves out the HTML and the JSON.
 * The same walk frees the texts, so a new member that it lacks shows as a leak, and does not just stay unmasked.
 */
void document_each_text(struct document *d, text_visitor *visit, void *ctx);
/*
 * Removes what was added for an interim report: the finds, the lists of what was and was not tested, the verdict, the
 * page, and all tests but the first `ntests`.
 */
void document_rewind(struct document *d, size_t ntests);
void document_clear(struct document *d);

#endif
