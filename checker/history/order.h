/* The order between the operations of a history, as a graph. */
#ifndef CHECKER_ORDER_H
#define CHECKER_ORDER_H

#include "checker/history/history.h"

enum order { ORDER_REALTIME = 1, ORDER_PROCESS = 2, ORDER_EXPLICIT = 4 };

struct order_graph {
	struct edge *edges;
	size_t n;
	uint32_t *call, *ret; /* positions by operation, narrowed by the edges */
	uint32_t *finished;   /* with edges: operations, each behind those that come after it */
};
int order_build(struct order_graph *g, struct history *h, unsigned order, struct err *e);
/* Into the empty `left`: the edges between those of n operations whose number is not OP_NONE, also those that lead
 * through others. From each the nearest `reach` others are passed, and fewer edges added. False: that was not all, and
 * edges may be missing. */
bool order_among(struct order_graph *left, const struct order_graph *g, const uint32_t *number, uint32_t n,
		 size_t reach);
void order_clear(struct order_graph *g);

#endif
