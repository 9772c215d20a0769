/*
 * The default date of a run: 2027-01-01, or the first full hour after the newest file of the host that the run depends
 * on, if that is later. It is a function of the files' times, never of the day on which the run is made.
 *
 * The command makes a first estimate (epoch_estimate). A run that meets a newer file starts again (follow.h).
 */
#ifndef RUN_HOST_FILES_EPOCH_H
#define RUN_HOST_FILES_EPOCH_H

#include "base/buf.h"

#include <stdint.h>

#define EPOCH_EARLIEST_DEFAULT INT64_C(1798761600) /* 2027-01-01T00:00:00Z */
/* That of `simrun flaky`, 2027-01-13T10:00:00Z. Tests take New Year's midnight for a time at which they never run. */
#define EPOCH_EARLIEST_OF_TESTS INT64_C(1799834400)
/* A later modification time is not followed. */
#define EPOCH_LATEST_FILE INT64_C(4102444800) /* 2100-01-01T00:00:00Z */

struct run_config;

/* The first full hour after a time. */
int64_t epoch_after(int64_t seconds);
/* The host's date, rounded up to a second. */
int64_t epoch_now(void);
/* cfg->epoch_s, or the hour after the newest of the likely inputs. `config_file` may be NULL. */
int64_t epoch_estimate(const struct run_config *cfg, const char *const *hidden, const char *config_file);
/* Appends "2027-01-01T00:00:00Z". */
void epoch_format(struct buf *out, int64_t seconds);

#endif
