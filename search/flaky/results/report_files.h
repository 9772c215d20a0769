/* Reads the JUnit reports and logs that the user names by files, directories and patterns. */
#ifndef FLAKY_RESULTS_REPORT_FILES_H
#define FLAKY_RESULTS_REPORT_FILES_H

#include "base/strvec.h"
#include "run/result/junit_report.h"
#include "search/flaky/runners/runner.h"

/*
 * Reads each report once. A directory or a zip archive stands for the *.xml in it, outside hidden directories; if none
 * is a report, it stands for its *.txt and *.log. A name that does not exist is a pattern of glob(3), in which **
 * stands for any directories. Each name must give a report or a failure. Any other file that is no XML is a log of
 * `runner`. Returns 0, or -1 with *e. The caller clears *out in both cases.
 */
int report_files_read(struct reported_tests *out, const struct strvec *names, const struct runner *runner,
		      struct err *e);

#endif
