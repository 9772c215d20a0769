/* The reporter of a command. It sums up the runs, prints what cannot wait for the end, and fills the command's document. */
#ifndef TRACER_REPORT_RUN_H
#define TRACER_REPORT_RUN_H

#include "base/buf.h"
#include "base/map.h"
#include "report/availability.h"
#include "report/lines/reach.h"
#include "report/summary/last_line.h"
#include "report/summary/page_files.h"
#include "report/summary/summary.h"
#include "report/value_counts.h"
#include "run/edges_seen.h"
#include "run/fault_tally.h"
#include "trial/settings.h"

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
	REPORT_HUNT,   /* the finds, and a summary */
	REPORT_SEARCH, /* the search writes its own text */
	REPORT_NONE,   /* runs are not reported; the command may still use the files and the progress line */
};

/* What only the report of a hunt that passes needs. The hunt supplies all but the faults. */
struct pass_facts {
	struct fault_tally survived; /* the faults of the runs that passed */
	struct explored explored;    /* struct reach has the row of the source lines */
	const char *outage;          /* the entry of the document's `tested` with the longest outage; or NULL */
	uint64_t switch_runs;        /* that had thread switches */
	uint64_t aged_runs;          /* that had an aged store */
	struct strvec blocked;       /* the untested things that only a change of the test can reach */
	struct strvec notes;         /* sentences that even the short form shows */
	struct buf next_command;
	const char *next_reason; /* static; it follows the word "because" */
	bool has_untried; /* that command has faults that this hunt has not tried, and is not just a larger sample */
};

struct reporter {
	const struct run_options *o;
	enum report_style style;
	bool many;      /* the style is not REPORT_RUN */
	bool lists_all; /* -v or -fault-counts: a passing hunt gets its long form */
	bool own_cases; /* the command writes its JUnit test cases itself, in place of one for each run */
	const struct find_lines *explanation; /* of a shrunk run, which is then shown like a find; or NULL */
	const char *explanation_title;        /* the line before it */
	int64_t start_ms;

	struct document document;
	struct last_line last_line; /* the caller prints it after reporter_clear() */

	/* Where the report goes. */
	FILE *raw;  /* standard output or error */
	FILE *json; /* NULL: none */
	struct report_file junit, finds, unreached;
	struct page_files page;
	struct page_files live_page; /* of a hunt without -html */
	bool announces_page;         /* a stored find gets the command a page without -html too, and its path is printed */
	bool draft_lost, page_lost;  /* one could not be written */

	/* The totals of the runs. */
	struct coverage coverage;
	struct groups groups;  /* of failures */
	struct groups gave_up; /* of runs of the class inconclusive */
	struct fault_tally faults;
	struct edges_seen edges; /* of instrumented programs, in all seeds */
	struct reach reach;
	struct value_counts values;
	struct availability_totals availability;
	struct op_counts ops;     /* of all histories */
	struct unnoticed excused; /* the distinct failures that do not fail the command */
	struct pass_facts pass;
	struct warning *warnings;
	size_t nwarnings;
	struct strvec auto_nodes; /* the first that any seed had */
	bool more_auto_nodes;
	struct {
		uint64_t index;
		struct console_text hints, commands;
	} culprit; /* the first run that did not pass, or was looked for; if there is none, it has no commands */

	/* What has been printed. */
	uint64_t nverdicts;   /* of a sweep's runs */
	bool said_why_slow;
};

/* Opens what has to be opened; -1 with *e. */
int reporter_init(struct reporter *r, const struct run_options *o, enum report_style style, struct err *e);
/* Whether a run is reported at length, and keeps its run directory. */
bool reporter_is_culprit(const struct reporter *r, const struct run_result *res);
/*
 * Lists the run's excused failures for the report. If one is new and the run has no command, this stores the run and
 * sets t->command. `is_shard` says that a merge may show it, even if this command writes no page.
 */
void reporter_note_excused(struct reporter *r, struct trial *t, bool is_shard);
void reporter_trial(struct reporter *r, const struct trial *t);
/* Writes one line to the file of -json, if there is one. */
void reporter_json(struct reporter *r, const json_t *object);
/* Prints the lines at once, and clears `text`. */
void reporter_print(struct reporter *r, struct console_text *text);
/* Like reporter_print(), and keeps the lines for the page. */
void reporter_say_text(struct reporter *r, struct console_text *text);
/* Prints whole lines of a search's own text, and keeps them for the page. */
void reporter_say(struct reporter *r, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* The same for the line "reproduce: COMMAND". */
void reporter_say_command(struct reporter *r, const char *command);
/* Adds to the tally which values of -vary and which properties the runs have left untested. */
void reporter_complete_tally(const struct reporter *r, struct tally *tally);
/*
 * Writes a running hunt's page, -junit and -finds, each marked as unfinished. It then removes the finds and the lists
 * from the document. The next draft is due in `pause_ms`.
 */
void reporter_draft(struct reporter *r, const struct tally *tally, const struct reach *reach, int64_t pause_ms);
/* Completes the document after the last trial, prints its text, and writes its page and its job summary. */
void reporter_end(struct reporter *r, const struct tally *tally);
/* A message about simrun's own work, on stderr. */
void reporter_message(struct reporter *r, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Adds a warning about the whole command to its closing text and its page. */
void reporter_warn(struct reporter *r, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Names a failed run of a hunt, which has a run directory, in one line on stderr. */
void reporter_announce(struct reporter *r, const struct trial *t);
/* Says where an interrupted run stood. It prints nothing for an empty text. */
void reporter_position(struct reporter *r, const struct buf *position);
/* Writes the file of -coverage. Returns `status`, or that of an error if a command that has passed gets no lines. */
int reporter_write_coverage(struct reporter *r, int status);
/* Writes the files of -junit, -finds and -unreached, for reporter_clear(). Returns false if one of them, or the page, was lost. */
bool reporter_end_files(struct reporter *r);
/* Closes; false when output was lost (a full disk). */
bool reporter_clear(struct reporter *r);

#endif
