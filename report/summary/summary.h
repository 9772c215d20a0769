/* Adds finds, runs and test cases to a command's document. */
#ifndef REPORT_SUMMARY_SUMMARY_H
#define REPORT_SUMMARY_SUMMARY_H

#include "report/coverage.h"
#include "report/document/document.h"
#include "report/find/describe.h"
#include "report/groups.h"
#include "trial/tally.h"

/*
 * Adds a find with the record's heading, directory and command; the caller adds its body and counts. Returns the new
 * entry, which is valid until the next find is added.
 */
struct document_find *summary_add_find(struct document *d, enum find_status status, const struct find_record *record);
/* Adds a test case, and returns it. The pointer is valid until the next test is added. */
struct document_test *summary_add_test(struct document *d, const char *name, enum outcome outcome, const char *type,
				       const char *message);
/* Adds a run as a test case, and returns that. `command` reproduces the run. */
struct document_test *summary_add_run_as_test(struct document *d, const struct trial *t, const char *command);
/*
 * Adds a run that has ended `ms` after the start to the page: to its plots of progress, its grid of runs and perhaps
 * its example runs. `groups`, the failed runs grouped by their failure, must already include the run. In a sweep, each
 * new group becomes a find.
 */
void summary_add_run(struct document *d, const struct groups *groups, const struct trial *t, const char *command,
		     int64_t ms);
/* Gives a sweep's finds their counts and seeds from `groups`, and sorts them with the most frequent first. */
void summary_end_sweep(struct document *d, const struct groups *groups);
/*
 * Adds what the tally lists as not tested, and a failed test case for each reason other than a run why the command does
 * not pass.
 */
void summary_add_verdict(struct document *d, const struct tally *tally, const struct coverage *c);
/*
 * Adds each of the `lines` to d->gaps, the things that the command could not test. Each gets the prefix "SUBJECT: "
 * unless `subject` is NULL.
 */
void summary_add_gaps(struct document *d, const char *subject, const struct buf *lines);
/* What every search leaves out without ARCH_X86_CODE. */
#define UNTESTED_SWITCHES "switches in native code, which are not supported on " ARCH_NAME

#endif
