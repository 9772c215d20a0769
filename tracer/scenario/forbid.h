/* Lines of output that fail a run: "forbid_output" of simrun.json. */
#ifndef TRACER_WORKLOAD_FORBID_H
#define TRACER_WORKLOAD_FORBID_H

#include "base/buf.h"

struct node;
struct sim;

void forbid_init(struct sim *s);
/* The node has printed a line. */
void forbid_line(struct sim *s, struct node *n, const char *line);
/* The forbidden line and what its node has printed since. NULL: there has been none. */
const struct buf *forbid_text(const struct sim *s);

#endif
