/* Logs like Kafka's: send(key, value) = offset, poll(key) = [[offset, value], …]. */
#include "checker/analysis/analysis_log.h"

#include "base/mem.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static int by_place(const void *a, const void *b)
{
	const struct entry *x = a, *y = b;

	if (x->key != y->key)
		return x->key < y->key ? -1 : 1;
	if (x->offset != y->offset)
		return x->offset < y->offset ? -1 : 1;
	return x->op != y->op ? (x->op < y->op ? -1 : 1) : x->batch < y->batch ? -1 : x->batch > y->batch;
}

static int poll_entries(struct analyst *x, uint32_t i, struct table *t, uint32_t batch)
{
	const struct values *v = x->h->v;
	const struct op *o = &x->h->ops[i];
	int64_t last = 0;
	uint32_t one[1] = {i};

	if (val_kind(v, o->out) != V_ARRAY)
		return o->out == VAL_NULL ? 0 : analyst_bad(x, o, o->out, "output", "a list of [offset, value]");
	for (uint32_t k = 0; k < val_len(v, o->out); k++) {
		val m = val_items(v, o->out)[k];
		if (val_kind(v, m) != V_ARRAY || val_len(v, m) != 2 || !val_is_int(v, val_items(v, m)[0]))
			return analyst_bad(x, o, m, "output's element", "[offset, value]");
		int64_t offset = v->nodes[val_items(v, m)[0]].i;
		if (k && offset <= last)
			WRONG(x->a, "out-of-order", one,
				"the poll on line %u returned offset %" PRId64 " after offset %" PRId64, o->ret_line,
			      offset, last);
		last = offset;
		log_tell(t, offset, o->key, val_items(v, m)[1], i, batch);
	}
	return 0;
}

/* Sends with their offsets; a map from (key, value) to the send. */
static int collect_log(struct analyst *x, struct table *t, struct writers *writers)
{
	struct history *h = x->h;
	uint32_t batch = 0;

	for (uint32_t i = 0; i < h->n; i++) {
		const struct op *o = &h->ops[i];
		if (val_named(h->v, o->f, "poll")) {
			if (!takes_nothing(h, o->in)) /* it would count as one that returned nothing */
				return analyst_bad(x, o, o->in, "value", "null: a poll takes nothing");
			if (o->status == OP_OK && poll_entries(x, i, t, batch++))
				return -1;
			continue;
		}
		add_writer(x, writers, o->key, o->in, i);
		if (o->status != OP_OK)
			continue;
		if (!val_is_int(h->v, o->out))
			return analyst_bad(x, o, o->out, "output", "an integer (the offset)");
		log_tell(t, h->v->nodes[o->out].i, o->key, o->in, i, NIL);
	}
	return 0;
}

/* One place, one value, one send. */
static void conflicts(struct analyst *x, struct table *t)
{
	struct history *h = x->h;
	const struct entry *sent = NULL;
	struct buf a = {0}, b = {0};
	uint32_t ops[2];

	qsort(t->e, t->n, sizeof *t->e, by_place);
	for (size_t i = 0; i < t->n; i++) {
		const struct entry *q = &t->e[i];
		if (q->batch != NIL)
			continue;
		if (sent && sent->key == q->key && sent->offset == q->offset) {
			ops[0] = sent->op;
			ops[1] = q->op;
			WRONG(x->a, "inconsistent-offset", ops, "offset %" PRId64 " was given to the sends on lines %u and %u", q->offset,
			      h->ops[sent->op].line, h->ops[q->op].line);
		}
		sent = q;
	}
	for (size_t i = 1; i < t->n; i++) {
		const struct entry *p = &t->e[i - 1], *q = &t->e[i];
		if (p->key != q->key || p->offset != q->offset || p->value == q->value)
			continue;
		ops[0] = p->op;
		ops[1] = q->op;
		buf_reset(&a);
		buf_reset(&b);
		val_print(h->v, p->value, &a, 60);
		val_print(h->v, q->value, &b, 60);
		WRONG(x->a, "inconsistent-offset", ops, "offset %" PRId64 " holds %s (line %u) and %s (line %u)", p->offset, a.data,
		      h->ops[p->op].ret_line, b.data, h->ops[q->op].ret_line);
	}
	buf_clear(&a);
	buf_clear(&b);
}

/* What was polled must have been sent, by a send that did not fail. */
static void origins(struct analyst *x, const struct table *t, const struct writers *writers)
{
	struct history *h = x->h;
	struct buf a = {0};
	uint32_t ops[2];

	for (size_t i = 0; i < t->n; i++) {
		const struct entry *p = &t->e[i];
		uint32_t w = writer_of(writers, p->key, p->value);
		if (p->batch == NIL)
			continue;
		ops[0] = p->op;
		ops[1] = w == NIL ? p->op : w;
		buf_reset(&a);
		val_print(h->v, p->value, &a, 60);
		if (w == NIL)
			WRONG(x->a, "phantom", ops, "the poll on line %u returned %s, which no operation sent",
			      h->ops[p->op].ret_line, a.data);
		else if (h->ops[w].status == OP_FAILED)
			WRONG(x->a, "aborted", ops, "the poll on line %u returned %s, whose send (line %u) failed", h->ops[p->op].ret_line,
			      a.data, h->ops[w].line);
		else if (was_before(x, p->op, w))
			WRONG(x->a, "phantom", ops, "the poll on line %u returned %s, which was sent only afterwards (line %u)",
			      h->ops[p->op].ret_line, a.data, h->ops[w].line);
	}
	buf_clear(&a);
}

/* A poll that shows places on both sides of an acknowledged one must show that one as well: it is lost otherwise. */
static void gaps(struct analyst *x, struct table *t)
{
	struct history *h = x->h;
	struct buf a = {0};
	size_t *first_of = xnewn(size_t, t->n + 1), n = 0;
	uint32_t ops[2];

	/* Distinct places in order (t is sorted by place); each poll's entries as a run of place numbers. */
	for (size_t i = 0; i < t->n; i++)
		if (!i || t->e[i].key != t->e[i - 1].key || t->e[i].offset != t->e[i - 1].offset)
			first_of[n++] = i;
	uint32_t *last = xmalloc((h->n + 1) * sizeof *last);
	memset(last, 0xff, (h->n + 1) * sizeof *last);
	for (size_t k = 0; k < n; k++)
		for (size_t i = first_of[k]; i < (k + 1 < n ? first_of[k + 1] : t->n); i++) {
			uint32_t op = t->e[i].op, before = last[op];
			if (t->e[i].batch == NIL)
				continue;
			last[op] = (uint32_t)k;
			if (before == NIL || before + 1 >= k || t->e[first_of[before]].key != t->e[i].key)
				continue;
			const struct entry *miss = &t->e[first_of[before + 1]];
			ops[0] = op;
			ops[1] = miss->op;
			buf_reset(&a);
			val_print(h->v, miss->value, &a, 60);
			WRONG(x->a, "lost", ops,
				"the poll on line %u skips offset %" PRId64 ", which holds %s (line %u)", h->ops[op].ret_line,
			      miss->offset, a.data, h->ops[miss->op].ret_line);
		}
	free(first_of);
	free(last);
	buf_clear(&a);
}

int analyse_log(struct analyst *x)
{
	struct table t = {0};
	struct writers writers = {0};
	int r = collect_log(x, &t, &writers);

	if (!r && t.n) {
		log_repeats(x, &t, &writers, "offset");
		conflicts(x, &t);
		origins(x, &t, &writers);
		gaps(x, &t);
		places_grow(x, &t, &writers, &(struct places){"out-of-order", "offset", true});
		consumers(x, &t);
	}
	free(t.e);
	writers_clear(&writers);
	return r;
}

static const char *const log_fs[] = {"poll", "send", NULL};
static const enum completes log_with[] = {WITH_RESULT, WITH_RESULT};
const struct model model_log = {
	.name = "log", .about = "a log like Kafka's: send = offset, poll = [[offset, value], …]; -initial: where clients begin",
	.fs = log_fs, .with = log_with, .flags = M_ANALYSIS};
