/*
 * Histories of several keys as jepsen.independent writes them: each value is [key value], a read is invoked with [key nil]. In the
 * file they look like any other vectors, so they are only taken for keys when all inputs and results are such pairs and some
 * operation is invoked with nothing but its key, or some cas, whose own value is a pair, too, with [key [old new]].
 */
#include "checker/history/reader.h"

static bool is_tuple(const struct values *v, val x)
{
	enum val_kind k;

	if (x == VAL_NONE || val_kind(v, x) != V_ARRAY || val_len(v, x) != 2)
		return false;
	k = val_kind(v, val_items(v, x)[0]);
	return k != V_NULL && k != V_ARRAY && k != V_MAP; /* else micro-operations */
}

static bool same_key(const struct values *v, val in, val out)
{
	return is_tuple(v, out) && val_items(v, out)[0] == val_items(v, in)[0];
}

/* What took effect with another key than it was invoked with. */
static int other_key(struct history *h, const struct op *o, struct err *e)
{
	struct buf in = {0}, out = {0};

	val_print(h->v, val_items(h->v, o->in)[0], &in, 60);
	val_print(h->v, val_items(h->v, o->out)[0], &out, 60);
	hist_blame(h, o, "output", o->out);
	err_set(e, 0, "%s:%u:%u: operation \"%s\": its completion is of key %s, but it was invoked with key %s (line %u)", h->name,
	        h->bad_line, h->bad_column, val_bytes(h->v, o->f), out.data, in.data, o->line);
	buf_clear(&in);
	buf_clear(&out);
	return -1;
}

/* What only an operation with a key is invoked with. */
static bool tells(const struct values *v, const struct op *o)
{
	val rest = val_items(v, o->in)[1];

	return val_named(v, o->f, "cas") ? val_kind(v, rest) == V_ARRAY && val_len(v, rest) == 2 : rest == VAL_NULL;
}

/* *other: an operation that is of two keys, if some is. */
static bool are_tuples(struct history *h, const struct op **other)
{
	struct err e = {0};
	bool told = false;

	for (uint32_t i = 0; i < h->n; i++) {
		struct op *o = &h->ops[i];
		if (hist_in(h, o, &e) || !is_tuple(h->v, o->in)) /* what cannot be read is an error later on */
			return false;
		if (hist_out(h, o, &e) || (o->status == OP_OK && o->out != VAL_NULL && !is_tuple(h->v, o->out)))
			return false;
		if (!*other && o->status == OP_OK && o->out != VAL_NULL && !same_key(h->v, o->in, o->out))
			*other = o;
		told |= tells(h->v, o);
	}
	return told;
}

int reader_tuples(struct history *h, struct err *e)
{
	const struct values *v = h->v;
	const struct op *other = NULL;

	if (h->native || h->whole || !are_tuples(h, &other))
		return 0;
	if (other)
		return other_key(h, other, e);
	h->tuples = true;
	for (uint32_t i = 0; i < h->n; i++) {
		struct op *o = &h->ops[i];
		if (same_key(v, o->in, o->out)) /* else nothing, or the reason of a failure */
			o->out = val_items(v, o->out)[1];
		o->key = val_items(v, o->in)[0];
		o->has_key = true;
		o->in = val_items(v, o->in)[1];
	}
	return 0;
}
