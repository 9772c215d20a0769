/* Completes a command's document from the reporter's totals, and masks its secrets. It prints and writes nothing. */
#ifndef REPORT_SUMMARY_CLOSING_H
#define REPORT_SUMMARY_CLOSING_H

#include "report/report_run.h"

/* Completes the document after the last run. */
void closing_end(struct reporter *r, const struct tally *tally);
/* Completes the document for an interim report of a hunt. The next one is due in `pause_ms`. */
void closing_draft(struct reporter *r, const struct tally *tally, const struct reach *reach, int64_t pause_ms);
/* Overwrites the secrets in all texts of the document. The two functions above end with this. */
void closing_mask(struct document *d);
bool closing_is_passed_hunt(const struct reporter *r, const struct tally *tally);
/* Appends why the command is inconclusive, or which gaps its pass has; or nothing. */
void closing_doubt(const struct tally *tally, struct buf *out);

#endif
