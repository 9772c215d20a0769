/*
 * A queue that delivers at least once, in any order. An acknowledged element is lost if no operation returned it,
 * although one that began later found the queue empty. Equal elements are counted.
 */
#include "checker/weak/workload.h"

#include "base/err.h"
#include "checker/txn/accesses.h"

#include <stdlib.h>

struct element {
	val x;
	uint32_t enqueue; /* the first one that did not fail, or else one that did; NIL: none */
	uint32_t initial, attempted, acknowledged, delivered;
	uint32_t due;   /* copies that were inside before the queue was last found empty */
	uint32_t shown; /* copies that the counterexample still needs */
};

struct queue {
	ARRAY_OF(struct element) elements; /* of one key */
	uint32_t *number;                  /* by value: its element, or NIL */
	uint32_t emptied;                  /* the last operation that found the queue empty; NIL: none */
	uint32_t unknown_dequeues;
	bool unknown_drain;
};

static struct element *element_of(struct queue *q, val x)
{
	if (q->number[x] == NIL) {
		q->number[x] = q->elements.n;
		*ARRAY_ADD(q->elements) = (struct element){.x = x, .enqueue = NIL};
	}
	return &q->elements.at[q->number[x]];
}

static bool is_nothing(val x)
{
	return x == VAL_NULL || x == VAL_EMPTY_STRING;
}

/* Jepsen's clients report an empty queue as a failed dequeue. */
static bool found_empty(const struct history *h, const struct op *o)
{
	if (val_named(h->v, o->f, "drain"))
		return o->status == OP_OK;
	return o->reads && (o->status == OP_OK ? is_nothing(o->out) : o->status == OP_FAILED && !h->native);
}

/* The elements that an operation returned. NULL: its output is invalid. */
static const val *returned(struct analyst *x, const struct op *o, uint32_t *n)
{
	bool ok = o->reads && o->status == OP_OK;

	if (ok && val_named(x->h->v, o->f, "drain"))
		return output_list(x, o, n);
	*n = ok && !is_nothing(o->out);
	return &o->out;
}

static bool is_due(const struct history *h, const struct queue *q, uint32_t enqueue)
{
	return h->ops[enqueue].status == OP_OK && q->emptied != NIL && returned_before(h, enqueue, q->emptied);
}

static int count_enqueues(const struct key_ops *k, struct queue *q)
{
	const struct history *h = k->x->h;
	val initial = k->x->opt->initial;

	for (uint32_t i = 0; initial != VAL_NONE && i < val_len(h->v, initial); i++) {
		struct element *e = element_of(q, val_items(h->v, initial)[i]);
		e->initial++;
		e->due += q->emptied != NIL;
	}
	for (uint32_t i = k->n; i-- > 0;) {
		const struct op *o = key_op(k, i);
		struct element *e;
		if (o->reads)
			continue;
		if (is_nothing(o->in))
			return analyst_bad(k->x, o, o->in, "value",
					   "an item: that value means that the queue is empty");
		e = element_of(q, o->in);
		if (e->enqueue == NIL || o->status != OP_FAILED)
			e->enqueue = k->op[i];
		e->attempted += o->status != OP_FAILED;
		e->acknowledged += o->status == OP_OK;
		e->due += is_due(h, q, k->op[i]);
	}
	return 0;
}

static void deliver(struct analyst *x, struct element *e, uint32_t op)
{
	const struct history *h = x->h;
	const char *f = val_bytes(h->v, h->ops[op].f);
	uint32_t ops[] = {e->enqueue, op}, line = h->ops[op].ret_line;

	e->delivered++;
	if (e->initial)
		return;
	if (e->enqueue == NIL)
		found_wrong(x->a, "unexpected", 1, &op, "the %s on line %u returned %s, which no operation enqueued", f,
			    line, show(h, e->x).text);
	else if (!e->attempted)
		WRONG(x->a, "aborted", ops, "the %s on line %u returned %s, whose enqueue (line %u) failed", f, line,
		      show(h, e->x).text, h->ops[e->enqueue].line);
	else if (returned_before(h, op, e->enqueue))
		WRONG(x->a, "unexpected", ops,
		      "the %s on line %u returned %s, which was enqueued only afterwards (line %u)", f, line,
		      show(h, e->x).text, h->ops[e->enqueue].line);
}

static uint32_t excess(uint32_t a, uint32_t b)
{
	return a > b ? a - b : 0;
}

static bool is_unknown_dequeue(const struct op *o)
{
	return o->reads && o->status != OP_OK && o->status != OP_FAILED;
}

/* The counterexample has one more lost element than the dequeues with an unknown outcome can have taken. */
static void report_lost(const struct key_ops *k, struct queue *q)
{
	const struct history *h = k->x->h;
	uint32_t needed = q->unknown_dequeues + 1, n;
	const struct element *first = NULL;
	numbers ops = {0};

	for (struct element *e = q->elements.at; needed; e++) {
		uint32_t lost = MIN(excess(e->due, e->delivered), needed);
		e->shown = lost ? e->delivered + lost : 0;
		first = first || !lost ? first : e;
		needed -= lost;
	}
	ENSURE(first);
	for (uint32_t i = 0; i < k->n; i++) {
		const struct op *o = key_op(k, i);
		const val *items = returned(k->x, o, &n);
		bool shown = k->op[i] == q->emptied || is_unknown_dequeue(o);
		for (uint32_t j = 0; j < n; j++)
			shown |= element_of(q, items[j])->shown > 0;
		if (!o->reads && is_due(h, q, k->op[i])) {
			struct element *e = element_of(q, o->in);
			shown = e->shown > e->initial;
			e->initial += shown; /* the counts are final; this one now counts the copies in the example */
		}
		if (shown)
			*ARRAY_ADD(ops) = k->op[i];
	}
	found_wrong(k->x->a, "lost", ops.n, ops.at,
		    "%s was %s, although the %s on line %u found the queue empty afterwards%s", show(h, first->x).text,
		    first->delivered ? "enqueued more often than it was returned" : "enqueued and never returned",
		    val_bytes(h->v, h->ops[q->emptied].f), h->ops[q->emptied].ret_line,
		    q->unknown_dequeues ? "; more elements are missing than dequeues have an unknown outcome" : "");
	free(ops.at);
}

static void conclude(const struct key_ops *k, struct queue *q)
{
	struct analysis *a = k->x->a;
	uint32_t lost = 0, missing = 0;
	val example = VAL_NULL;

	for (const struct element *e = q->elements.at; e < q->elements.at + q->elements.n; e++) {
		uint32_t certain = e->initial + e->acknowledged, possible = e->initial + e->attempted;
		lost += excess(e->due, e->delivered);
		missing += excess(certain, e->delivered);
		example = certain > e->delivered ? e->x : example;
		add_statistic(a, "attempted", possible);
		add_statistic(a, "acknowledged", certain);
		add_statistic(a, "missing", excess(certain, e->delivered));
		add_statistic(a, "recovered", excess(MIN(e->delivered, possible), certain));
		add_statistic(a, "duplicated", possible ? excess(e->delivered, possible) : 0);
	}
	if (lost > q->unknown_dequeues && !q->unknown_drain) {
		if (!counted_again(a, "lost"))
			report_lost(k, q);
		for (uint32_t i = 1; i < lost - q->unknown_dequeues; i++)
			counted_again(a, "lost");
	} else if (missing) {
		cannot_decide(k->x, key_op(k, 0)->key, "%u element%s never returned, such as %s, but %s", missing,
			      missing == 1 ? " was" : "s were", show(k->x->h, example).text,
			      lost ? "operations with an unknown outcome may have taken them"
				   : "no later operation found the queue empty");
	}
}

static int check_key(const struct key_ops *k, void *arg)
{
	const struct history *h = k->x->h;
	struct queue *q = arg;

	for (uint32_t i = 0; i < q->elements.n; i++)
		q->number[q->elements.at[i].x] = NIL;
	*q = (struct queue){.elements = q->elements, .number = q->number, .emptied = NIL};
	q->elements.n = 0;
	for (uint32_t i = 0; i < k->n; i++) {
		const struct op *o = key_op(k, i);
		if (found_empty(h, o))
			q->emptied = k->op[i];
		q->unknown_dequeues += is_unknown_dequeue(o);
		q->unknown_drain |= is_unknown_dequeue(o) && val_named(h->v, o->f, "drain");
	}
	if (count_enqueues(k, q))
		return -1;
	for (uint32_t i = 0, n; i < k->n; i++) {
		const val *items = returned(k->x, key_op(k, i), &n);
		if (!items)
			return -1;
		for (uint32_t j = 0; j < n; j++)
			deliver(k->x, element_of(q, items[j]), k->op[i]);
	}
	conclude(k, q);
	return 0;
}

static int analyse_queue(struct analyst *x)
{
	struct queue q = {.number = nil_array(x->h->v->len)};
	int r = each_key(x, check_key, &q);

	free(q.number);
	free(q.elements.at);
	return r;
}

static const char *const fs[] = {"dequeue", "drain", "enqueue", NULL};
static const enum completes with[] = {WITH_VALUE, WITH_VALUE, WITH_NOTHING};
const struct model model_total_queue = {
	.name = "total-queue",
	.about = "Jepsen's total-queue: every acknowledged element comes out, in any order, at least once",
	.fs = fs,
	.with = with,
	.flags = M_ANALYSIS | M_KEYED | M_LIST,
	.analyse = analyse_queue};
