/* A find in English, for every command and every kind of report (docs/reference/reports.md). All of it is escaped. */
#ifndef ENGINE_FIND_DESCRIBE_H
#define ENGINE_FIND_DESCRIBE_H

#include "engine/find/record.h"
#include "engine/report/text/output_excerpt.h"

/* Appends what failed. `as_stored`: for JSON, whose values do not follow run/result/wording.h. */
void find_heading(const struct failure *f, bool as_stored, struct buf *out);
/* The same, with the servers that the run directory's messages show. */
void find_record_heading(const struct find_record *f, struct buf *out);
/* The same for the first symptom of a run. */
void find_heading_of_run(const struct run_result *res, struct buf *out);
/*
 * Adds what follows the record's notes: its output, its messages, its page, and how to debug it.
 * `verbose` adds the specifications of the faults.
 */
void find_record_lines(const struct find_record *f, bool verbose, struct find_lines *out);
/* Adds the commands that test a fix and that keep the find as a test, if it has a run directory. */
void find_say_keep(const struct find_record *f, struct find_lines *out);
/* Whether the run in this directory has the hint that its script must retry. */
bool find_lacks_retry(const char *dir);

/* Appends the lines of output that matter for the first symptom of a run that has just ended. */
void find_output_of_run(const struct run_result *res, int spool, struct buf *out);
/* Visits the same lines, for a shard's journal. */
void find_each_output(const struct run_result *res, int spool, output_excerpt_visitor *visit, void *ctx);

/*
 * Adds the faults of a run that is not shrunk, up to the time of its failure. If that is known, and not INT64_MAX, it
 * marks those that were still active. `events` is as for fault_sentence().
 */
void find_say_injected(struct find_lines *out, const struct plan *plan, int64_t failure_ns, const json_t *events);
/* Adds the faults of a shrunk run. `are_fewest`: shrinking has shown that it needs each of them. */
void find_say_needed(struct find_lines *out, const struct plan *plan, bool are_fewest, const json_t *events);
/* Rewrites the first notes of a find that is not shrunk, once its run directory has a conversation. */
void find_quote_faults(struct find_record *f);
/* Adds the faults that had an effect in the syntax of -fault. */
void find_say_specs(struct find_lines *out, const struct plan *plan);
/* Adds the minimal counterexample of a history, with the times of its operations. Returns whether there is one. */
bool find_say_counterexample(struct find_lines *out, const struct failure *f);
/* Adds the causes, with their fixes and scopes. */
void find_say_causes(struct find_lines *out, const struct causes *causes);
/* Appends the same as plain text. */
void find_causes_text(const struct causes *causes, struct buf *out);
/* Adds a note for each switch that fired in code. `threads` is the threads_result() of a run with `switches`. */
void find_say_switches(struct find_lines *out, const json_t *switches, const json_t *threads);

#endif
