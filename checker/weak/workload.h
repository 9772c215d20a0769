/* The checks of Jepsen's workloads that do not demand linearizability. `simrun help check` defines them. */
#ifndef CHECKER_WORKLOAD_H
#define CHECKER_WORKLOAD_H

#include "checker/analysis/analysis.h"

extern const struct model model_set_full, model_set_final, model_counter_bounds, model_total_queue,
	model_causal_register, model_leased_lock;
extern const struct model model_log_kafka; /* the variant of `log` for a history that expand_kafka() has rewritten */

/* The operations of one key, in order of invocation. */
struct key_ops {
	struct analyst *x;
	const uint32_t *op;
	uint32_t n;
};

/* Calls check() for each key, until one returns -1. */
int each_key(struct analyst *x, int (*check)(const struct key_ops *k, void *arg), void *arg);

static inline const struct op *key_op(const struct key_ops *k, uint32_t i)
{
	return &k->x->h->ops[k->op[i]];
}

/* Is it known that a had returned when b was invoked? */
static inline bool returned_before(const struct history *h, uint32_t a, uint32_t b)
{
	return h->ordered && h->ops[a].ret < h->ops[b].call;
}

/* The output of an operation as a list. Returns NULL, with the error set, if it is none. */
const val *output_list(struct analyst *x, const struct op *o, uint32_t *n);
/* Counts one more finding of this kind if there is one already, which saves building its example. */
bool counted_again(struct analysis *a, const char *kind);
/* Adds n to the statistic of this name. */
void add_statistic(struct analysis *a, const char *name, int64_t n);

#endif
