/* The page of one run: a self-contained HTML file with its nodes, faults, operations and output on one time axis. */
#ifndef REPORT_PAGE_RUN_PAGE_H
#define REPORT_PAGE_RUN_PAGE_H

#include "base/buf.h"
#include "base/err.h"

#define RUN_PAGE_NAME "report.html"
#define SUMMARY_PAGE_NAME "summary.html" /* the page of the whole command, in the directory of its first find */
#define RUN_WHY_NAME "why.json"          /* written by simrun why; the page plots it */

/*
 * Appends the page of the run directory `dir`, which the user knows as `path`. If the run has no trace, its output is
 * taken from the spool `output_fd`, unless that is -1. Returns the number of malformed lines, or -1 with *e.
 */
long run_page_build(struct buf *out, int dir, const char *path, int output_fd, struct err *e);
/* Builds the run directory's page again, and atomically replaces the old one. Returns 0, or -1 with *e. */
int run_page_replace(int dir, const char *path, struct err *e);

#endif
