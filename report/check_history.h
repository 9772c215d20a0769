/* Checks one history file for `simrun check`, and prints the result. */
#ifndef REPORT_CHECK_HISTORY_H
#define REPORT_CHECK_HISTORY_H

#include "checker/check.h"

#include <stdbool.h>
#include <stdint.h>

struct check_command {
	struct check_options opt;
	const char *history, *json, *timeline, *model;
	enum hist_format format;
	int64_t deadline_ns; /* of -timeout; 0: none */
	int64_t checked_ns;  /* when the verdict was there */
	int repeat;          /* -repeat: check so often, for measurements */
	bool stats, quiet;
};

/* Returns the exit status. */
int check_history(struct check_command *cmd);
int check_usage_error(const char *fmt, ...) __attribute__((format(printf, 1, 2)));
/* Whether the path of an output is "-". */
bool is_stdout(const char *path);

#endif
