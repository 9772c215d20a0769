/* A find in English, for every command and every kind of report (docs/reference/reports.md). All of it is escaped. */
#ifndef ENGINE_FIND_DESCRIBE_H
#define ENGINE_FIND_DESCRIBE_H

#include "engine/find/record.h"
#include "engine/report/text/output_excerpt.h"

/* What shrinking has shown about the faults of a plan. */
enum fault_claim { FAULTS_UNSHRUNK, FAULTS_SUFFICE, FAULTS_ALL_NEEDED };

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
/* Adds how to keep the find as a test, if it has a run directory. */
void find_say_keep(const struct find_record *f, struct find_lines *out);
/* Whether the run in this directory has the hint that its script must retry. */
bool find_lacks_retry(const char *dir);

/* Appends the lines of output that matter for the first symptom of a run that has just ended. */
void find_output_of_run(const struct run_result *res, int spool, struct buf *out);
/* Visits the same lines, for a shard's journal. */
void find_each_output(const struct run_result *res, int spool, output_excerpt_visitor *visit, void *ctx);

/* These add notes: on the faults that had an effect, on the same in the syntax of -fault, and on causes. `events` is as
 * for fault_sentence(). */
void find_say_faults(struct find_lines *out, const struct plan *plan, enum fault_claim claim, const json_t *events);
/* Rewrites the first notes of a find that is not shrunk, once its run directory has a conversation. */
void find_quote_faults(struct find_record *f);
void find_say_specs(struct find_lines *out, const struct plan *plan);
void find_say_causes(struct find_lines *out, const struct causes *causes);
/* Adds a note for each switch that fired in code. `threads` is the threads_result() of a run with `switches`. */
void find_say_switches(struct find_lines *out, const json_t *switches, const json_t *threads);

#endif
