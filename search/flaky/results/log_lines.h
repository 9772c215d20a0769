/* Restores the lines that a runner has printed from a log that a CI system, a shell or an issue has changed. */
#ifndef FLAKY_RESULTS_LOG_LINES_H
#define FLAKY_RESULTS_LOG_LINES_H

#include "run/result/symptom/printed.h"

/* Removes timestamps, colours and the JSON of go test. The text is UTF-8, or UTF-16 with a byte order mark. */
void log_lines_split(struct printed *out, const char *text, size_t len);
/* The lines that have the prefix of a Compose service, without it, one service after the other. */
void log_lines_of_services(struct printed *out, const struct printed *log);
/* The indentation or quotation that all lines with text have in common. */
size_t log_lines_margin(const struct printed *log);
/* A cheap test: whether a line about a failure begins at about that column. */
bool log_lines_may_have_margin(const struct printed *log, size_t width);
/* The lines that have so many characters of indentation or quotation, without those. */
void log_lines_unindent(struct printed *out, const struct printed *log, size_t width);

#endif
