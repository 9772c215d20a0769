/* What `simrun run` and `simrun replay` say about runs: the lines for people, and the JSON objects. */
#ifndef TRACER_REPORT_RUN_H
#define TRACER_REPORT_RUN_H

#include "base/buf.h"
#include "base/map.h"
#include "report/availability.h"
#include "report/coverage.h"
#include "report/lines/reach.h"
#include "run/edges_seen.h"
#include "run/fault_tally.h"
#include "report/groups.h"
#include "report/summary/last_line.h"
#include "report/summary/page_files.h"
#include "report/summary/summary.h"
#include "report/text/console.h"
#include "report/value_counts.h"
#include "trial/settings.h"
#include "trial/tally.h"

#include <stdbool.h>
#include <stdio.h>

/* A warning, and in how many seeds it came up; 0 for one about the whole command. */
struct warning {
	char *text;
	uint64_t seeds;
};

enum report_style {
	REPORT_RUN,    /* one run, at length */
	REPORT_SWEEP,  /* the runs that fail, and a summary */
	REPORT_HUNT,   /* the same, with the hunt's own parts of the summary */
	REPORT_SEARCH, /* the search prints its own text with reporter_say() */
	REPORT_NONE,   /* runs are not reported; the command may still use the files and the progress line */
};

struct reporter {
	const struct run_options *o;
	FILE *raw;             /* standard output or error */
	FILE *out;             /* the same, with guests' text escaped: see printable.h */
	FILE *json;            /* NULL: none */
	bool many;             /* more than one seed */
	bool hunt;             /* the runs are those of a hunt, which supplies these parts of the summary: */
	struct buf hunt_caveat, hunt_scope;
	size_t lists_from, lists_to; /* the part of hunt_scope, or of `said`, that repeats the summary's lists */
	bool silent;           /* REPORT_NONE */
	bool own_text;         /* REPORT_SEARCH; then: */
	struct buf said;       /* what it has printed, for the page */
	struct buf totals;     /* its counts; also the line on the corpus of a hunt */
	const struct find_lines *explanation; /* of a shrunk run, which is then shown like a find; or NULL */
	const char *explanation_title;        /* the line before it */
	bool own_cases;        /* the command writes its JUnit test cases itself, in place of one for each run */
	struct buf incomplete; /* the lines on the shards that a merge lacks */
	struct coverage coverage;
	struct groups groups;  /* of failures */
	struct groups gave_up; /* of runs of the class inconclusive */
	struct fault_tally faults;
	struct fault_tally survived; /* the faults of the runs that passed */
	struct edges_seen edges; /* of instrumented programs, in all seeds */
	struct reach reach;
	struct value_counts values;
	struct buf next_command; /* that a hunt suggests if it passes */
	const char *next_reason; /* static; it follows the word "because" */
	struct strvec blocked;   /* the untested things that only a change of the test can reach */
	bool lists_all;          /* a passing hunt gets its long form */
	struct map announced;    /* the runs that reporter_announce() has named */
	struct last_line last_line; /* the caller prints it after reporter_clear() */
	struct strvec pass_notes; /* sentences that even the short form of a passing hunt shows */
	struct availability_totals availability;
	struct op_counts ops; /* of all histories */
	struct summary summary;
	struct report_file junit, finds;
	struct buf finds_text; /* the lines of -finds */
	struct page_files page;
	struct page_files live_page; /* of a hunt without -html */
	bool draft_lost;       /* one could not be written, which was reported */
	bool announces_page;   /* a stored find gets the command a page without -html too, and its path is printed */
	bool page_lost;        /* could not be written */
	struct buf verdicts;   /* the lines of the first seeds that did not pass, for the summary of a step */
	uint64_t nverdicts;
	struct warning *warnings;
	size_t nwarnings;
	struct strvec auto_nodes; /* the first that any seed had */
	bool more_auto_nodes;
	bool said_why_slow;
	bool has_culprit;      /* a seed that did not pass, or was looked for; of the one that comes first: */
	uint64_t culprit_index, culprit;
	struct buf culprit_command, culprit_hints;
	bool culprit_shrinks;  /* faults had a part in it, and it has a run folder */
};

/* Opens what has to be opened; -1 with *e. */
int reporter_init(struct reporter *r, const struct run_options *o, enum report_style style, struct err *e);
/* Whether a run is reported at length, and keeps its run directory. */
bool reporter_is_culprit(const struct reporter *r, const struct run_result *res);
/*
 * Lists the run's excused failures in the summary. If one is new and the run has no command, this stores the run and
 * sets t->command. `is_shard` says that a merge may show it, even if this command writes no page.
 */
void reporter_note_excused(struct reporter *r, struct trial *t, bool is_shard);
void reporter_trial(struct reporter *r, const struct trial *t);
/* Writes one line to the file of -json, if there is one. */
void reporter_json(struct reporter *r, const json_t *object);
/* Prints the lines after all that r->out has got, and clears `text`. */
void reporter_print(struct reporter *r, struct console_text *text);
/* Prints one line in the same way. */
void reporter_line(struct reporter *r, struct console_form form, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
/* Like reporter_print(), and keeps the lines for the page. */
void reporter_say_text(struct reporter *r, struct console_text *text);
/* Prints a search's own text, and keeps it for the page. */
void reporter_say(struct reporter *r, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* The same for the line "reproduce: COMMAND". */
void reporter_say_command(struct reporter *r, const char *command);
/* Adds to the tally which values of -vary and which properties the runs have left untested. */
void reporter_complete_tally(const struct reporter *r, struct tally *tally);
/*
 * Writes a running hunt's page, -junit and -finds, each marked as unfinished. It then removes the finds and the lists
 * from the summary. The next draft is due in `pause_ms`.
 */
void reporter_draft(struct reporter *r, const struct tally *tally, const struct reach *reach, int64_t pause_ms);
/* After the last trial: the summary, and the command that reproduces. */
void reporter_end(struct reporter *r, const struct tally *tally);
/* A message about simrun's own work, on stderr. */
void reporter_message(struct reporter *r, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Adds a warning about the whole command to its closing text and its page. */
void reporter_warn(struct reporter *r, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Names a failed run of a hunt, which has a run directory, in one line on stderr. Does nothing the second time. */
void reporter_announce(struct reporter *r, const struct trial *t);
/* Says where an interrupted run stood. It prints nothing for an empty text. */
void reporter_position(struct reporter *r, const struct buf *position);
/* Writes the file of -coverage. Returns `status`, or that of an error if a command that has passed gets no lines. */
int reporter_write_coverage(struct reporter *r, int status);
/* Closes; false when output was lost (a full disk). */
bool reporter_clear(struct reporter *r);

#endif
