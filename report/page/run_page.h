/* The page of one run: a self-contained HTML file with its nodes, faults, operations and output on one time axis. */
#ifndef REPORT_PAGE_RUN_PAGE_H
#define REPORT_PAGE_RUN_PAGE_H

#include "base/buf.h"
#include "base/err.h"
#include "run/run.h"
#include "store/rundir/pages.h"

/*
 * Appends the page of the run directory `dir`, which the user knows as `path`. If the run has no trace, its output is
 * taken from the spool `output_fd`, unless that is -1. Returns the number of malformed lines, or -1 with *e.
 */
long run_page_build(struct buf *out, int dir, const char *path, int output_fd, struct err *e);
/* Builds the run directory's page again, and atomically replaces the old one. Returns 0, or -1 with *e. */
int run_page_replace(int dir, const char *path, struct err *e);
/*
 * Stores the conversation of `res` in the run directory `path`, which the user knows as `name`, and updates its page.
 * Returns 0, or -1 with *e.
 */
int run_page_add_conversation(const char *path, const char *name, const struct run_result *res, struct err *e);

#endif
