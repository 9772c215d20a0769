/* Reasons in words. */
#include "checker/linear/words.h"

#include "checker/linear/plain.h"

#include "base/mem.h"

#include <inttypes.h>
#include <string.h>

void describe_lop(const struct part *p, uint32_t l, struct buf *b)
{
	hist_describe(p->h, op_of_lop(p, l), b);
	buf_adds(b, "  [");
	hist_place(p->h, op_of_lop(p, l), b);
	buf_addc(b, ']');
}

/* "B's get (line 16)", or "process 3's get (line 16)" if the process is a number. */
static void op_name(const struct part *p, const struct op *o, struct buf *b)
{
	const struct values *v = p->h->v;

	if (o->process != VAL_NULL) {
		struct buf name = {0};

		if (val_is_name(v, o->process))
			val_print_name(v, o->process, &name);
		else
			val_print(v, o->process, &name, 20);
		if (name.len && strspn(name.data, "0123456789") == name.len)
			buf_adds(b, "process ");
		buf_add(b, name.data, name.len);
		buf_adds(b, "'s ");
		buf_clear(&name);
	}
	if (val_is_name(v, o->f))
		val_print_name(v, o->f, b);
	else
		buf_adds(b, "txn");
	buf_addf(b, " (line %u)", o->line);
}

void lop_name(const struct part *p, uint32_t l, struct buf *b)
{
	op_name(p, op_of_lop(p, l), b);
}

bool lop_deletes(const struct part *p, uint32_t l)
{
	return p->model == &model_register && val_named(p->h->v, op_of_lop(p, l)->f, "delete");
}

static void value(const struct part *p, val x, struct buf *b)
{
	val_print(p->h->v, x, b, 60);
}

static void list(const struct part *p, const struct lop *l, struct buf *b)
{
	buf_addc(b, '[');
	for (uint32_t i = 0; i < l->nlist && i < 8; i++) {
		buf_adds(b, i ? " " : "");
		val_print(p->h->v, p->words[l->list + i], b, 20);
	}
	buf_adds(b, l->nlist > 8 ? " …]" : "]");
}

static void with(const struct part *p, const char *verb, val x, struct buf *b)
{
	buf_adds(b, verb);
	val_print(p->h->v, x, b, 60);
}

static void swap(const struct part *p, const struct lop *l, struct buf *b)
{
	if (l->out == VAL_FALSE)
		return with(p, "did not find ", l->a, b);
	with(p, "replaced ", l->a, b);
	with(p, " by ", l->b, b);
}

/* Locks and the like; transactions and whatever else: what they returned is in the history. */
static void other_deed(const struct part *p, const struct lop *l, struct buf *b)
{
	static const char *const words[3][2] = {{"succeeded", "failed"}, {"released it", "failed"}, {"renewed it", "failed"}};
	const struct op *o = &p->h->ops[l->op];

	if (l->code >= C_ACQUIRE && l->code <= C_RENEW && l->out != VAL_NONE)
		buf_adds(b, words[l->code - C_ACQUIRE][l->out == VAL_FALSE]);
	else if (o->status == OP_OK && o->out != VAL_NONE && o->out != VAL_NULL)
		with(p, "returned ", o->out, b);
	else
		buf_adds(b, "took effect");
}

/* What an operation tells about the state: "returned 4", "wrote 4". */
static void deed(const struct part *p, uint32_t i, struct buf *b)
{
	const struct lop *l = &p->ops[i];

	if (p->subs) /* of several keys at once: the key's own operation has its list */
		return deed(p->subs[l->list], l->nlist, b);
	switch (l->code) {
	case C_READ:
		return with(p, "returned ", l->out, b);
	case C_READ_LIST:
	case C_READ_SET:
		buf_adds(b, "returned ");
		return list(p, l, b);
	case C_READ_SUM:
		buf_addf(b, "returned %" PRId64, l->n);
		return;
	case C_DEQ: case C_POP: case C_POP_FRONT: case C_POP_BACK: case C_DELETE_MIN: case C_PEEK:
		if (l->out == VAL_NULL)
			buf_adds(b, "found nothing");
		else
			with(p, "returned ", l->out, b);
		return;
	case C_WRITE:
		return lop_deletes(p, i) ? buf_adds(b, "removed the key") : with(p, "wrote ", l->a, b);
	case C_CAS:
		return swap(p, l, b);
	case C_APPEND: case C_CONCAT:
		return with(p, "appended ", l->a, b);
	case C_ENQ: case C_PUSH: case C_PUSH_FRONT: case C_PUSH_BACK: case C_INSERT:
		return with(p, "put in ", l->a, b);
	case C_ADD:
		return with(p, "added ", l->a, b);
	case C_INCLUDE:
		return with(p, l->out == VAL_FALSE ? "found " : "added ", l->a, b);
	case C_EXCLUDE: case C_CONTAINS:
		return with(p, l->out == VAL_FALSE ? "did not find " : l->code == C_EXCLUDE ? "removed " : "found ", l->a, b);
	default:
		other_deed(p, l, b);
	}
}

void lop_clause(const struct part *p, uint32_t i, struct buf *b)
{
	lop_name(p, i, b);
	buf_addc(b, ' ');
	deed(p, i, b);
}

/* How one operation is known to be before another: by time, or else it is "after" that says so. */
static bool by_time(const struct part *p, uint32_t earlier, uint32_t later)
{
	return op_of_lop(p, earlier)->ret < op_of_lop(p, later)->call;
}

static const char *started(const struct part *p, uint32_t earlier, uint32_t later)
{
	return by_time(p, earlier, later) ? " started" : " in the given order";
}

/* A read of a list or string that lacks an element appended before. */
static bool lost_append(const struct part *p, uint32_t read, uint32_t append, struct buf *b)
{
	uint8_t code = p->ops[append].code;

	if (!p->ops[read].readonly || (code != C_APPEND && code != C_CONCAT))
		return false;
	buf_adds(b, "lost element: ");
	lop_clause(p, read, b);
	buf_adds(b, ", without ");
	value(p, p->ops[append].a, b);
	buf_adds(b, ", which ");
	lop_name(p, append, b);
	buf_addf(b, " had appended before it%s", started(p, append, read));
	return true;
}

/* Two appends that some read shows the other way round. */
static bool reversed(const struct part *p, uint32_t earlier, uint32_t later, struct buf *b)
{
	uint32_t read = shown_reversed(p, earlier, later);

	if (read == NEVER)
		return false;
	buf_adds(b, "out of order: ");
	lop_clause(p, read, b);
	buf_adds(b, ", but ");
	lop_name(p, earlier, b);
	with(p, " had appended ", p->ops[earlier].a, b);
	buf_adds(b, " before ");
	lop_name(p, later, b);
	with(p, ", which appended ", p->ops[later].a, b);
	buf_addf(b, ",%s", started(p, earlier, later));
	return true;
}

/* What to call a read that misses `newer`. */
static const char *stale_read(const struct part *p, uint32_t newer)
{
	return lop_deletes(p, newer) ? "deleted key: " : "stale read: ";
}

static void stale(const struct part *p, const struct reason *w, struct buf *b)
{
	bool read = p->ops[w->op[1]].readonly, timed = by_time(p, w->op[0], w->op[1]);

	if (lost_append(p, w->op[1], w->op[0], b) || reversed(p, w->op[0], w->op[1], b))
		return;
	buf_adds(b, read ? stale_read(p, w->op[0]) : "out of order: ");
	lop_clause(p, w->op[1], b);
	buf_adds(b, timed ? ", but it started after " : ", but in the given order it comes after ");
	lop_name(p, w->op[0], b);
	buf_adds(b, timed ? " had ended, which " : ", which ");
	deed(p, w->op[0], b);
	if (!lop_deletes(p, w->op[0]))
		buf_addf(b, ": a newer value was already %s, and nothing brings the older one back",
			 p->ops[w->op[0]].readonly ? "observed" : "there");
}

static void interleaved(const struct part *p, const struct reason *w, struct buf *b)
{
	bool read = p->ops[w->op[3]].readonly;

	if (lost_append(p, w->op[3], w->op[2], b)) {
		buf_adds(b, " and after ");
		lop_clause(p, w->op[0], b);
		return;
	}
	buf_adds(b, read ? stale_read(p, w->op[2]) : "two values interleave: ");
	lop_clause(p, w->op[3], b);
	buf_adds(b, " although ");
	lop_clause(p, w->op[2], b);
	buf_addf(b, " before it%s; and ", started(p, w->op[2], w->op[3]));
	lop_clause(p, w->op[0], b);
	buf_adds(b, " before ");
	lop_name(p, w->op[1], b);
	buf_addf(b, "%s, so the older value came first and nothing brings it back", started(p, w->op[0], w->op[1]));
}

/* Bounds of a counter at a read: increments that had ended before, that had started before its end. */
static void sum(const struct part *p, const struct reason *w, struct buf *b)
{
	const struct lop *r = &p->ops[w->op[0]];
	int64_t lo, hi;

	counter_bounds(p, w->op[0], &lo, &hi);
	buf_adds(b, "wrong sum: ");
	lop_clause(p, w->op[0], b);
	if (r->n < lo || r->n > hi)
		buf_addf(b, ", but the additions that can have taken effect make at least %" PRId64 " and at most %" PRId64,
		         lo, hi);
	else
		buf_adds(b, ", which does not fit the additions together with the other reads");
}

static void not_empty(const struct part *p, const struct reason *w, struct buf *b)
{
	buf_adds(b, "lost element: ");
	lop_name(p, w->op[0], b);
	buf_adds(b, " found nothing, but ");
	value(p, w->value, b);
	buf_adds(b, " was present all that time: ");
	lop_name(p, w->op[1], b);
	buf_adds(b, " had put it there before, and no operation took it before the end");
}

static void smaller_inside(const struct part *p, const struct reason *w, struct buf *b)
{
	buf_adds(b, "out of order: ");
	lop_clause(p, w->op[0], b);
	buf_adds(b, ", but a smaller value was present whenever it could take effect: ");
	lop_name(p, w->op[1], b);
	buf_adds(b, " had put ");
	value(p, w->value, b);
	buf_adds(b, " in, and it had not been taken yet");
}

static void fifo_order(const struct part *p, const struct reason *w, struct buf *b)
{
	buf_adds(b, "out of order: ");
	lop_name(p, w->op[0], b);
	buf_adds(b, " put ");
	value(p, p->ops[w->op[0]].a, b);
	buf_adds(b, " in before ");
	lop_name(p, w->op[1], b);
	buf_adds(b, " put ");
	value(p, p->ops[w->op[1]].a, b);
	buf_adds(b, " in, but ");
	lop_name(p, w->op[2], b);
	buf_adds(b, " took the later one out ");
	if (w->nop > 3) {
		buf_adds(b, "before ");
		lop_name(p, w->op[3], b);
		buf_adds(b, " took the first");
	} else {
		buf_adds(b, "and no operation took the first: it is lost");
	}
}

static void by_search(const struct part *p, const struct reason *w, struct buf *b)
{
	bool all = p->n == 1;

	if (all && w->nop) {
		lop_name(p, w->op[0], b);
		buf_adds(b, " is impossible: no sequence of earlier operations explains its result");
		return;
	}
	buf_addf(b, "no order of these %u operations that respects the given order explains their results", p->n);
	if (w->nop) {
		buf_adds(b, "; the longest attempt stops before ");
		lop_clause(p, w->op[0], b);
	}
}

/* An operation on the same key that was to write the value, and is said to have failed. */
static const struct op *failed_writer(const struct part *p, const struct op *reader, val x)
{
	const struct values *v = p->h->v;

	for (uint32_t i = 0; i < p->h->n; i++) {
		const struct op *o = &p->h->ops[i];
		if (o->status != OP_FAILED || o->key != reader->key)
			continue;
		if (o->in == x || (val_kind(v, o->in) == V_ARRAY && val_len(v, o->in) == 2 && val_items(v, o->in)[1] == x))
			return o;
	}
	return NULL;
}

static void never_written(const struct part *p, const struct reason *w, struct buf *b)
{
	const struct op *failed = failed_writer(p, op_of_lop(p, w->op[0]), w->value);

	buf_adds(b, "value never written: ");
	lop_name(p, w->op[0], b);
	buf_adds(b, p->ops[w->op[0]].code == C_CAS ? " replaced " : " returned ");
	value(p, w->value, b);
	if (failed) {
		buf_adds(b, ", which only ");
		op_name(p, failed, b);
		buf_adds(b, " was to write, and that failed");
	} else {
		buf_adds(b, ", which no operation wrote");
	}
}

static void too_early(const struct part *p, const struct reason *w, struct buf *b)
{
	buf_adds(b, "value not written yet: ");
	lop_name(p, w->op[0], b);
	buf_adds(b, " returned ");
	value(p, w->value, b);
	buf_adds(b, by_time(p, w->op[0], w->op[1]) ? " and ended before " : " before ");
	lop_name(p, w->op[1], b);
	buf_addf(b, ", which wrote it,%s", started(p, w->op[0], w->op[1]));
}

static void twice(const struct part *p, const struct reason *w, struct buf *b)
{
	buf_adds(b, w->nop == 2 ? "delivered twice: " : "duplicate element: ");
	lop_name(p, w->op[0], b);
	if (w->nop == 2) {
		buf_adds(b, " and ");
		lop_name(p, w->op[1], b);
		buf_adds(b, " both returned ");
	} else {
		buf_adds(b, p->ops[w->op[0]].code == C_READ_SET ? " shows twice " : " shows more often than it was written ");
	}
	value(p, w->value, b);
}

static void two_clauses(const struct part *p, const struct reason *w, const char *what, struct buf *b)
{
	buf_adds(b, what);
	lop_clause(p, w->op[0], b);
	buf_adds(b, " and ");
	lop_clause(p, w->op[1], b);
}

static void two_cas(const struct part *p, const struct reason *w, struct buf *b)
{
	buf_adds(b, "lost update: ");
	lop_name(p, w->op[0], b);
	buf_adds(b, " and ");
	lop_name(p, w->op[1], b);
	buf_adds(b, " both replaced ");
	value(p, w->value, b);
	buf_adds(b, ", which was there only once");
}

/* A read of the same set, anywhere in the history, that began after `read` and shows x; NULL: none. */
static const struct op *shown_later(const struct history *h, const struct op *read, val x)
{
	for (const struct op *o = h->ops; o < h->ops + h->n && h->ordered; o++) {
		if (!o->reads || o->status != OP_OK || o->key != read->key || o->call <= read->call || o->out == VAL_NONE)
			continue;
		for (uint32_t i = 0; i < val_len(h->v, o->out); i++)
			if (val_items(h->v, o->out)[i] == x)
				return o;
	}
	return NULL;
}

static void lost(const struct part *p, const struct reason *w, struct buf *b)
{
	const struct op *later = p->ops[w->op[0]].code == C_READ_SET ? shown_later(p->h, op_of_lop(p, w->op[0]), w->value) : NULL;

	buf_adds(b, later ? "stale read: " : "lost element: ");
	lop_clause(p, w->op[0], b);
	buf_adds(b, ", without ");
	value(p, w->value, b);
	buf_adds(b, ", which ");
	lop_name(p, w->op[1], b);
	if (lop_finish(p, w->op[1]) < lop_start(p, w->op[0]))
		buf_addf(b, " had added before it%s", started(p, w->op[1], w->op[0]));
	else
		buf_adds(b, " had added before an element that it shows was added");
	if (later)
		buf_addf(b, "; the read on line %u shows it", later->line);
}

static void lifo(const struct part *p, const struct reason *w, struct buf *b)
{
	buf_adds(b, "not last in, first out: ");
	if (w->nop < 3) {
		buf_adds(b, "none of these elements can have gone in first and come out last");
		return;
	}
	lop_name(p, w->op[0], b);
	buf_adds(b, " returned ");
	value(p, p->ops[w->op[0]].out, b);
	buf_adds(b, " while ");
	value(p, w->value, b);
	buf_adds(b, " lay on top of it, which ");
	lop_name(p, w->op[1], b);
	buf_adds(b, " had pushed later");
}

void put_in_words(const struct part *p, const struct reason *w, struct buf *b)
{
	switch (w->why) {
	case WHY_COUNTED: case WHY_BLOCKED: case WHY_NOT_BOTH: case WHY_DEAD_END: break; /* they are */
	case WHY_SEARCH: by_search(p, w, b); break;
	case WHY_NEVER_WRITTEN: never_written(p, w, b); break;
	case WHY_TOO_EARLY: too_early(p, w, b); break;
	case WHY_TWICE: twice(p, w, b); break;
	case WHY_INCOMPATIBLE:
		two_clauses(p, w, "incompatible order: neither is a prefix of the other: ", b);
		break;
	case WHY_STALE: stale(p, w, b); break;
	case WHY_INTERLEAVED: interleaved(p, w, b); break;
	case WHY_TWO_CAS: two_cas(p, w, b); break;
	case WHY_CAS_CIRCLE:
		buf_adds(b, "circle: ");
		lop_name(p, w->op[0], b);
		buf_adds(b, " needs a value that can only come after its own");
		break;
	case WHY_ORDER: fifo_order(p, w, b); break;
	case WHY_NOT_EMPTY: not_empty(p, w, b); break;
	case WHY_SMALLER: smaller_inside(p, w, b); break;
	case WHY_LOST: lost(p, w, b); break;
	case WHY_LIFO: lifo(p, w, b); break;
	case WHY_SUM: sum(p, w, b); break;
	case WHY_BOTH:
		two_clauses(p, w, "incompatible reads: neither contains the other: ", b);
		break;
	}
}
