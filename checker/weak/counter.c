/* A counter whose reads need only lie between the least and the greatest sum that the adds allow at that time. */
#include "checker/weak/workload.h"

#include "checker/history/sort.h"
#include "checker/txn/accesses.h"

#include <inttypes.h>
#include <stdlib.h>

/* Sums of the decrements and of the increments. */
struct sums {
	int64_t of[2];
};

static int64_t amount(const struct history *h, uint32_t op)
{
	return h->v->nodes[h->ops[op].in].i;
}

static int64_t initial_of(const struct analyst *x)
{
	return x->opt->initial == VAL_NONE ? 0 : x->h->v->nodes[x->opt->initial].i;
}

static int check_types(const struct key_ops *k)
{
	const struct history *h = k->x->h;
	uint64_t room = INT64_MAX / 2; /* the initial value has the other half */

	for (uint32_t i = 0; i < k->n; i++) {
		const struct op *o = key_op(k, i);
		uint64_t size;
		if (o->reads && o->status == OP_OK && !val_is_int(h->v, o->out))
			return analyst_bad(k->x, o, o->out, "output", "an integer");
		if (o->reads)
			continue;
		if (!val_is_int(h->v, o->in))
			return analyst_bad(k->x, o, o->in, "value", "an integer");
		size = amount(h, k->op[i]) < 0 ? -(uint64_t)amount(h, k->op[i]) : (uint64_t)amount(h, k->op[i]);
		if (size > room)
			return analyst_bad(k->x, o, o->in, "value", "small enough: sums could overflow 64 bits");
		room -= size;
	}
	return 0;
}

static int by_size(const void *a, const void *b, void *h)
{
	uint32_t i = *(const uint32_t *)a, k = *(const uint32_t *)b;
	int64_t x = llabs(amount(h, i)), y = llabs(amount(h, k));

	return x != y ? (x > y ? -1 : 1) : i < k ? -1 : i > k;
}

/*
 * `sign` is 1 if the read is too low. The counterexample has every add that could have lowered it, and the fewest
 * acknowledged ones that still exceed it.
 */
static void report(const struct key_ops *k, uint32_t read, int64_t sign, int64_t low, int64_t high)
{
	struct history *h = k->x->h;
	const char *kind = sign > 0 ? "too-low" : "too-high";
	int64_t value = h->v->nodes[h->ops[read].out].i, bound = initial_of(k->x);
	numbers ops = {0}, certain = {0};

	if (counted_again(k->x->a, kind))
		return;
	for (uint32_t i = 0; i < k->n; i++) {
		uint32_t add = k->op[i];
		if (h->ops[add].reads || h->ops[add].status == OP_FAILED || returned_before(h, read, add))
			continue;
		if (sign * amount(h, add) < 0) {
			*ARRAY_ADD(ops) = add;
			bound += amount(h, add);
		} else if (returned_before(h, add, read)) {
			*ARRAY_ADD(certain) = add;
		}
	}
	if (certain.n)
		qsort_r(certain.at, certain.n, sizeof *certain.at, by_size, h);
	for (uint32_t i = 0; i < certain.n && (sign > 0 ? bound <= value : bound >= value); i++) {
		*ARRAY_ADD(ops) = certain.at[i];
		bound += amount(h, certain.at[i]);
	}
	*ARRAY_ADD(ops) = read;
	found_wrong(k->x->a, kind, ops.n, ops.at,
		    "the read on line %u returned %" PRId64 ", but the adds allow only %" PRId64 " to %" PRId64,
		    h->ops[read].ret_line, value, low, high);
	free(ops.at);
	free(certain.at);
}

/* `done`: the adds that were acknowledged before the read began. `invoked`: those that began before it returned. */
static void check_read(const struct key_ops *k, uint32_t read, struct sums done, struct sums invoked)
{
	const struct history *h = k->x->h;
	int64_t value = h->v->nodes[h->ops[read].out].i;
	int64_t low = initial_of(k->x) + done.of[1] + invoked.of[0],
		high = initial_of(k->x) + done.of[0] + invoked.of[1];

	if (value < low || value > high)
		report(k, read, value < low ? 1 : -1, low, high);
}

static int check_key(const struct key_ops *k, void *arg)
{
	const struct history *h = k->x->h;
	uint64_t *events;
	struct sums invoked = {0}, done = {0}, *done_before;
	uint32_t n = 0, reads = 0;

	if (check_types(k))
		return -1;
	events = xnewn(uint64_t, 2 * (size_t)k->n);
	done_before = xnewn(struct sums, k->n);
	for (uint32_t i = 0; i < k->n; i++) {
		const struct op *o = key_op(k, i);
		if (o->status != OP_FAILED)
			events[n++] = (uint64_t)(h->ordered ? o->call : 0) << 32 | 2ull * i;
		if (o->status == OP_OK)
			events[n++] = (uint64_t)(h->ordered ? o->ret : NEVER) << 32 | (2ull * i + 1);
	}
	sort_by_upper(events, n);
	for (uint32_t e = 0; e < n; e++) {
		uint32_t i = (uint32_t)events[e] / 2;
		bool returns = events[e] & 1;
		if (!key_op(k, i)->reads) {
			(returns ? &done : &invoked)->of[amount(h, k->op[i]) > 0] += amount(h, k->op[i]);
		} else if (!returns) {
			done_before[i] = done;
		} else {
			check_read(k, k->op[i], done_before[i], invoked);
			reads++;
		}
	}
	add_statistic(k->x->a, "reads", reads);
	if (!reads)
		cannot_decide(k->x, key_op(k, 0)->key, "no read completed");
	free(events);
	free(done_before);
	return 0;
}

static int analyse_counter(struct analyst *x)
{
	if (!x->h->ordered && x->h->n)
		cannot_decide(x, VAL_NULL, "the history has no real-time order");
	return each_key(x, check_key, NULL);
}

static const char *const fs[] = {"add", "read", NULL};
static const enum completes with[] = {WITH_NOTHING, WITH_VALUE};
const struct model model_counter_bounds = {
	.name = "counter-bounds",
	.about = "Jepsen's counter: each read lies between the acknowledged and the attempted adds",
	.fs = fs,
	.with = with,
	.flags = M_ANALYSIS | M_KEYED | M_NUMBER,
	.analyse = analyse_counter};
