/* The text of inputs.json. docs/reference/portable-runs.md describes it. */
#ifndef RUN_INPUTS_FORMAT_H
#define RUN_INPUTS_FORMAT_H

#include "run/host_files/record.h"

#include <jansson.h>

/* Appends the file, with one line for each path. */
void inputs_format(const struct inputs *in, struct buf *out);
/*
 * The JSON is untrusted. On success every path is absolute, normalised and unique, and its parent is a directory of
 * the record. Clear *in in either case.
 */
int inputs_from_json(struct inputs *in, json_t *j, struct err *e);

#endif
