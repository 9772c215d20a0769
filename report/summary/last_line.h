/* The last line of a hunt, a suite, a retest or a sweep, which begins with PASS, FAIL or INCONCLUSIVE. */
#ifndef REPORT_SUMMARY_LAST_LINE_H
#define REPORT_SUMMARY_LAST_LINE_H

#include "report/document/console.h"
#include "trial/tally.h"

/*
 * The data of the last line. It owns no memory, so it outlives the reporter, whose closing may still change the exit
 * status.
 */
struct last_line {
	FILE *out;                   /* NULL: the command has no such line */
	uint64_t finds, known_finds; /* `finds` leaves out unclear failures and errors */
	uint64_t runs, failed, unclear, undecided, excused;
	uint64_t tests;          /* of a suite or a retest; otherwise 0 */
	uint64_t unlikely_tests; /* that -fail-on likely accepts */
	gap_set accepted_gaps;
	int64_t ms;
	bool lacks_effect; /* no fault had an effect */
	bool has_idle_run; /* see tally.idle */
	bool interrupted;
	char doubt[768]; /* why the command does not pass although no run failed; may be empty */
};

/*
 * Adds the counts of the tally and its accepted gaps, and notes why it is inconclusive. It leaves out the runs of
 * tally.known. The caller adds those that a pin accepts to `known_finds`, as finds, and the others to `excused`.
 */
void last_line_count(struct last_line *l, const struct tally *tally);
/* Appends the line for a command that ends with this exit status. */
void last_line_add(const struct last_line *l, int status, struct console_text *out);
/* Prints the line to l->out, if there is one, and only once. */
void last_line_print(struct last_line *l, int status);

/* Appends `before` and a phrase that names the gaps which -accept has let pass, if there are any. */
void accepted_gaps_add(struct buf *out, const char *before, gap_set gaps);
/* Returns the form of a line that begins with this verdict, in the colour of the status. `word` is static. */
struct console_form verdict_form(const char *word, enum exit_status status);
/* Appends a wall-clock time, such as "10.2s" or "2m30s". */
void elapsed_add(struct buf *out, int64_t ms);

#endif
