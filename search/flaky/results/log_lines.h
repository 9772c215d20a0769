/* Restores the lines that a runner has printed from a log that a CI system, a shell or an issue has changed. */
#ifndef FLAKY_RESULTS_LOG_LINES_H
#define FLAKY_RESULTS_LOG_LINES_H

#include "symptom/printed.h"

/*
 * Splits a log into lines, and removes timestamps, colours and the JSON of go test. The text is UTF-8, or UTF-16 with a
 * byte order mark.
 */
void log_lines_split(struct printed *out, const char *text, size_t len);
/* Fills *out with the lines that have the prefix of a Compose service, without that prefix and grouped by service. */
void log_lines_of_services(struct printed *out, const struct printed *log);
/*
 * Returns the width of the indentation, or of the quoting marks such as "> ", that all non-blank lines have in common.
 */
size_t log_lines_margin(const struct printed *log);
/*
 * Returns whether a line that looks like a failure is indented by about `width` columns. This is only a cheap filter
 * before the log is parsed with that indentation removed.
 */
bool log_lines_may_have_margin(const struct printed *log, size_t width);
/* Fills *out with the lines that begin with `width` characters of indentation or quotation marks, without those. */
void log_lines_unindent(struct printed *out, const struct printed *log, size_t width);

#endif
