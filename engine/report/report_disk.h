/* What losses of power did to files, for people. */
#ifndef TRACER_REPORT_DISK_H
#define TRACER_REPORT_DISK_H

#include "base/buf.h"

#include <stdbool.h>
#include <stdio.h>

struct json_t;

/*
 * `disks` is run_result.disks. One line for each loss, and what was lost, torn or reordered. `folder` says in words where the rest of
 * a long list is; NULL: no lists.
 */
void report_disks(FILE *out, const struct buf *disks, const char *folder);

/* The sentences of run_config.causes, which may be NULL. */
void report_causes(FILE *out, const struct json_t *causes);
/* One line that names the rules of -durable, if there are any. */
void report_durable(FILE *out, const struct json_t *rules);

#endif
