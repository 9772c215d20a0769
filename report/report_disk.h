/* What losses of power did to files, for people. */
#ifndef TRACER_REPORT_DISK_H
#define TRACER_REPORT_DISK_H

#include "report/document/lines.h"

struct json_t;

/*
 * Adds a line for each of the last `most` power losses in `disks`, which is run_result.disks. Unless `folder` is NULL,
 * it also lists what was lost, torn or reordered; `folder` says in words where the rest of a long list is.
 */
void report_disks(const struct buf *disks, const char *folder, size_t most, struct find_lines *out);
/* Appends a line that names the rules of -durable, if there are any. */
void report_durable(const struct json_t *rules, struct buf *out);

#endif
