/* A find in English, for every command and every kind of report (docs/reference/reports.md). All of it is escaped. */
#ifndef REPORT_FIND_DESCRIBE_H
#define REPORT_FIND_DESCRIBE_H

#include "report/find/cause_lines.h"
#include "report/find/record.h"
#include "report/text/output_excerpt.h"

/*
 * Appends the heading of a failure, which says what failed. With `as_stored` the text is the stored one, for JSON.
 */
void find_heading(const struct failure *f, bool as_stored, struct buf *out);
/* Appends a find's heading like find_heading(), and also names the servers that its run directory's messages show. */
void find_record_heading(const struct find_record *f, struct buf *out);
/* Appends the heading of a run's first symptom, like find_heading(). */
void find_heading_of_run(const struct run_result *res, struct buf *out);
/*
 * Adds the lines of a find's report that follow from its failure and its run directory: its counterexample, source
 * lines, timeline and hints, its page, and how to debug it. The notes that the search has stored in *f are not added.
 * `verbose` adds the faults in the syntax of -fault, and the options of the verified fix. Without it, idle threads and
 * the messages and output that are beside the point are marked as details.
 */
void find_record_lines(const struct find_record *f, bool verbose, struct find_lines *out);
/* Adds the commands that test a fix and that keep the find as a test, if it has a run directory. */
void find_say_keep(const struct find_record *f, struct find_lines *out);
/* Returns whether the driver of the stored run gave up at an unanswered request, so that its script needs a retry. */
bool find_lacks_retry(const char *dir);

/*
 * Appends the few lines of guests' output that explain the first symptom of a run that has just ended. `spool` is the
 * file with the run's output.
 */
void find_output_of_run(const struct run_result *res, int spool, struct buf *out);
/*
 * Calls visit() for each line of guests' output that explains the run's first symptom. `spool` is the file with the
 * run's output. A shard's journal stores only those lines.
 */
void find_each_output(const struct run_result *res, int spool, output_excerpt_visitor *visit, void *ctx);

/*
 * Adds lines that list the faults of a run that is not shrunk, up to `failure_ns`. Unless that is INT64_MAX, for an
 * unknown time, the faults that were still active then are marked. `events` is as for fault_sentence().
 */
void find_say_injected(struct find_lines *out, const struct plan *plan, int64_t failure_ns, const json_t *events);
/*
 * Adds lines that list the faults of a shrunk run. `are_fewest` says that shrinking has shown each of them to be
 * needed.
 */
void find_say_needed(struct find_lines *out, const struct plan *plan, bool are_fewest, const json_t *events);
/*
 * Replaces the notes on the faults of a find that is not shrunk with ones that quote the messages that were hit. Call
 * it once its run directory has a conversation.
 */
void find_quote_faults(struct find_record *f);
/* Adds a note for each fault that had an effect, in the syntax of -fault. */
void find_say_specs(struct find_lines *out, const struct plan *plan);
/*
 * Adds the counterexample of a history, with the times of its operations. The messages in the run directory `dir`,
 * which may be NULL, name their servers. Returns whether there is a counterexample.
 */
bool find_say_counterexample(struct find_lines *out, const struct failure *f, const char *dir);

#endif
