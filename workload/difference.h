/* Compares what the targets of a workload have returned to its final reads. */
#ifndef WORKLOAD_DIFFERENCE_H
#define WORKLOAD_DIFFERENCE_H

#include "workload/state.h"

/* Sets `difference` and `only_writes_lack` from the results of a complete round. */
void compare_targets(struct workload *w);
/* Appends a result as JSON, cut to a length that suits a message. */
void add_shortened_result(struct buf *out, const json_t *result);

#endif
