#include "checker/model/completion.h"

#include "base/mem.h"

#include <string.h>

static bool is_read(const struct values *v, val f)
{
	return val_named(v, f, "r") || val_named(v, f, "read");
}

/* The first micro-operation of which the two lists say different things; the shorter length: one has more. */
static uint32_t differing_mop(const struct values *v, val in, val out)
{
	uint32_t n = MIN(val_len(v, in), val_len(v, out)), i = 0;

	for (; i < n; i++) {
		val a = val_items(v, in)[i], b = val_items(v, out)[i];
		const val *x, *y;
		if (a == b)
			continue;
		if (val_kind(v, a) != V_ARRAY || val_kind(v, b) != V_ARRAY || val_len(v, a) < 2 || val_len(v, b) < 2)
			break;
		x = val_items(v, a);
		y = val_items(v, b);
		if (x[0] != y[0] || x[1] != y[1] || !is_read(v, x[0]) ||
		    (val_len(v, a) > 2 && x[2] != VAL_NULL && x[2] != VAL_EMPTY_ARRAY))
			break;
	}
	return i;
}

bool mops_fit(const struct values *v, val in, val out)
{
	if (in == out || in == VAL_NULL || out == VAL_NULL)
		return true;
	return val_kind(v, in) == V_ARRAY && val_kind(v, out) == V_ARRAY && val_len(v, in) == val_len(v, out) &&
	       differing_mop(v, in, out) == val_len(v, in);
}

/* In simrun's own lines and in whole operations the output stands apart from the input. */
static bool apart(const struct history *h)
{
	return h->native || h->whole;
}

static bool has_lists(const struct values *v, val x)
{
	return val_kind(v, x) == V_ARRAY && (!val_len(v, x) || val_kind(v, val_items(v, x)[0]) == V_ARRAY);
}

int completion_wrong(struct history *h, const char *model, const struct op *o, enum completes with, struct err *e)
{
	const struct values *v = h->v;
	val in = o->in, out = o->out;
	struct buf a = {0}, b = {0}, where = {0};

	if (with == WITH_READS && has_lists(v, in) && has_lists(v, out)) { /* transactions are long */
		uint32_t i = differing_mop(v, in, out);
		buf_addf(&where, " in its micro-operation %u", i + 1);
		in = i < val_len(v, in) ? val_items(v, in)[i] : VAL_NONE;
		out = i < val_len(v, out) ? val_items(v, out)[i] : VAL_NONE;
	}
	if (in == VAL_NONE)
		buf_adds(&a, "none");
	else
		val_print(v, in, &a, 60);
	if (out == VAL_NONE)
		buf_adds(&b, "none");
	else
		val_print(v, out, &b, 60);
	hist_blame(h, o, "output", o->out);
	if (with == WITH_NOTHING && o->status == OP_OK && apart(h))
		err_set(e, 0, "history (model %s): operation \"%s\": output %s is not one of nothing (null or \"\"), true, and the "
		        "value again: %s", model, val_bytes(v, o->f), b.data, a.data);
	else
		err_set(e, 0, "history (model %s): operation \"%s\": its completion says %s%s, but it was invoked with %s (line %u)", model,
	        	val_is_name(v, o->f) ? val_bytes(v, o->f) : "txn", b.data, where.data ? where.data : "", a.data, o->line);
	buf_clear(&a);
	buf_clear(&b);
	buf_clear(&where);
	return -1;
}

/* Members that both objects have are equal: {"client": 1} may complete as {"client": 1, "fence": 5}. */
static bool members_fit(const struct values *v, val in, val out)
{
	uint32_t k = 0;

	for (uint32_t i = 0; i < val_len(v, in); i += 2) { /* sorted by key */
		while (k < val_len(v, out) && val_items(v, out)[k] < val_items(v, in)[i])
			k += 2;
		if (k < val_len(v, out) && val_items(v, out)[k] == val_items(v, in)[i] &&
		    val_items(v, out)[k + 1] != val_items(v, in)[i + 1])
			return false;
	}
	return true;
}

/* What a read is invoked with: nil, or a key and nil. */
static bool to_be_read(const struct values *v, val in)
{
	if (val_kind(v, in) == V_ARRAY)
		for (uint32_t i = 0; i < val_len(v, in); i++)
			if (val_items(v, in)[i] == VAL_NULL)
				return true;
	return in == VAL_NULL;
}

bool takes_nothing(const struct history *h, val in)
{
	return to_be_read(h->v, in) || in == VAL_EMPTY_STRING || !apart(h);
}

/* In files of other tools what failed, or may have, completes with the reason: :timed-out, [:negative 3 -1]. */
static bool reason(const struct history *h, const struct op *o)
{
	const struct values *v = h->v;

	return h->whole || (!h->native && val_kind(v, o->out) != val_kind(v, o->in) &&
	                    !(val_is_number(v, o->out) && val_is_number(v, o->in)));
}

static bool fits(const struct history *h, const struct op *o, enum completes with)
{
	const struct values *v = h->v;
	bool ok = o->status == OP_OK;

	if (o->out == o->in || o->out == VAL_NULL)
		return true;
	if (with == WITH_READS && mops_fit(v, o->in, o->out))
		return true;
	if (!ok && reason(h, o))
		return true;
	switch (with) {
	case WITH_RESULT:
		return ok;
	case WITH_VALUE:
		return ok ? apart(h) || to_be_read(v, o->in) : !h->native && to_be_read(v, o->in);
	case WITH_READS:
		return false;
	case WITH_FENCE:
	case WITH_LOCK:
		if (ok && (val_kind(v, o->out) == V_MAP ? val_kind(v, o->in) != V_MAP :
		           val_is_number(v, o->out) && (with == WITH_FENCE || !val_is_number(v, o->in))))
			return true;
		__attribute__((fallthrough));
	case WITH_SUCCESS:
		if (val_kind(v, o->in) == V_MAP && val_kind(v, o->out) == V_MAP)
			return members_fit(v, o->in, o->out);
		if (ok && (o->out == VAL_FALSE || o->out == VAL_TRUE))
			return true;
		break;
	case WITH_NOTHING:
		if (ok && o->out == VAL_TRUE)
			return true;
		break;
	}
	return ok && apart(h) && o->out == VAL_EMPTY_STRING;
}

/* A transaction that completed with nothing did not say what it read; that is not the same as having read nothing. */
static int reads_told(struct history *h, const char *model, struct op *o, struct err *e)
{
	const struct values *v = h->v;

	if (hist_in(h, o, e))
		return -1;
	for (uint32_t i = 0; val_kind(v, o->in) == V_ARRAY && i < val_len(v, o->in); i++) {
		val m = val_items(v, o->in)[i];
		if (val_kind(v, m) != V_ARRAY || !val_len(v, m) || !is_read(v, val_items(v, m)[0]) ||
		    (val_len(v, m) > 2 && val_items(v, m)[2] != VAL_NULL))
			continue;
		hist_blame(h, o, NULL, VAL_NONE);
		return err_set(e, 0, "history (model %s): operation \"%s\": its completion lacks the value that was read", model,
		               val_is_name(v, o->f) ? val_bytes(v, o->f) : "txn");
	}
	return 0;
}

int completion_check(struct history *h, const char *model, struct op *o, enum completes with, struct err *e)
{
	if (o->status == OP_OK && o->out == VAL_NULL && with == WITH_READS && !h->whole) /* those may have it all in one member */
		return reads_told(h, model, o, e);
	if (o->status == OP_PENDING || o->out == VAL_NULL)
		return 0;
	if (o->in == VAL_NONE && o->out == VAL_NONE && o->in_len == o->out_len &&
	    !memcmp(h->text + o->in_at, h->text + o->out_at, o->in_len))
		return 0;
	if (hist_in(h, o, e) || hist_out(h, o, e))
		return -1;
	return fits(h, o, with) ? 0 : completion_wrong(h, model, o, with, e);
}
