/* What links did to packets without any fault: losses and the like that simrun.json gives them. */
#ifndef TRACER_REPORT_LINKS_H
#define TRACER_REPORT_LINKS_H

#include "base/buf.h"

#include <stdio.h>

struct sim;

/* One JSON object a line. */
void links_summary(struct sim *s, struct buf *out);
/* The same for people. */
void report_links(FILE *out, const struct buf *links);
/* A line for each name in the file's links that no node had: most likely a slip of the pen. */
void links_of_nobody(struct sim *s, struct buf *warnings);

#endif
