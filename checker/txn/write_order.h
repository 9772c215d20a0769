/* The search for an order of writes, and the explanation when there is none. */
#ifndef CHECKER_TXN_WRITE_ORDER_H
#define CHECKER_TXN_WRITE_ORDER_H

#include "checker/txn/choices.h"
#include "checker/txn/polygraph.h"

enum order_outcome { ORDER_FOUND, ORDER_IMPOSSIBLE, ORDER_UNDECIDED };

struct order_budget {
	uint64_t steps; /* what is left; a step is about one edge followed */
	const struct limits *limits;
	const char *exhausted; /* after ORDER_UNDECIDED: "budget", "memory" or "timeout" */
};

/* After ORDER_IMPOSSIBLE, c holds the forced choices, and p->closing or else c->cause the contradiction. */
enum order_outcome find_write_order(struct polygraph *p, struct choices *c, struct order_budget *budget);

/* refutation.c */
/* The levels that are ruled out if no order of writes satisfies a rule. */
uint32_t levels_of_rule(enum rule rule, uint8_t orders);
/* The anomaly for ORDER_IMPOSSIBLE. */
struct anomaly explain_refutation(struct polygraph *p, const struct choices *c);
const char *refutation_name(uint8_t orders);

#endif
