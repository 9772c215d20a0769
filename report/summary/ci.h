/* The summary for continuous integration: JUnit's XML (-junit), and GitHub's job summary ($GITHUB_STEP_SUMMARY). */
#ifndef REPORT_SUMMARY_CI_H
#define REPORT_SUMMARY_CI_H

#include "report/summary/summary.h"

/* Returns the summary as a JUnit XML document. The caller clears the buffer. */
struct buf summary_junit(const struct summary *s);
/* Appends a section with the closing `text` to the file $GITHUB_STEP_SUMMARY, if that variable is set. */
void summary_write_step(const struct summary *s, const struct tally *tally, const char *text);

#endif
