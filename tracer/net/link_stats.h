/* What links did to packets without any fault: losses and the like that simrun.json gives them. */
#ifndef TRACER_NET_LINK_STATS_H
#define TRACER_NET_LINK_STATS_H

#include "base/buf.h"

struct sim;

/* One JSON object a line. */
void links_summary(struct sim *s, struct buf *out);
/* A line for each name in the file's links that no node had: most likely a slip of the pen. */
void links_of_nobody(struct sim *s, struct buf *warnings);

#endif
