#include "judge/expiry.h"

#include "base/map.h"

/* Returns whether the operation is a read that has found no value. The model kv has "" for none. */
static bool reads_nothing(const struct op *o)
{
	return o->reads && (o->out == VAL_NULL || o->out == VAL_EMPTY_STRING);
}

static bool reads_value(const struct op *o)
{
	return o->reads && o->status == OP_OK && o->out != VAL_NONE && !reads_nothing(o);
}

/* Returns whether a read after `missing` has found a value that was written before `lost`. */
static bool keeps_older_value(const struct history *h, const struct op *lost, const struct op *missing)
{
	struct map first_newer = {0}; /* for each key, its first change that is not older than the lost one */
	bool keeps = false;

	for (struct op *o = h->ops; o < h->ops + h->n; o++)
		if (!o->reads && o->status != OP_FAILED && o->ret >= lost->call && !map_get(&first_newer, o->key))
			map_put(&first_newer, o->key, o);
	for (const struct op *o = h->ops; o < h->ops + h->n && !keeps; o++) {
		const struct op *newer = map_get(&first_newer, o->key);

		keeps = reads_value(o) && o->call > missing->ret && (!newer || newer->call > o->ret);
	}
	map_clear(&first_newer);
	return keeps;
}

/* Returns whether a dequeue has passed an element of a queue that never comes out. */
static bool skips_element(const struct part_result *p)
{
	constexpr uint32_t two_enqueues_and_one_dequeue = 3;

	return p->why.why == WHY_ORDER && p->why.nop == two_enqueues_and_one_dequeue;
}

bool expiry_is_ruled_out(const struct part_result *p)
{
	const struct op *lost = NULL, *missing = NULL;

	if (skips_element(p))
		return false;
	for (uint32_t k = 0; k < p->ncore; k++) {
		const struct op *o = op_of_lop(p->part, p->core[k]);

		if (reads_nothing(o) && (!missing || o->ret > missing->ret))
			missing = o;
		if (!o->reads && (!lost || o->call < lost->call))
			lost = o;
	}
	return !missing || (lost && keeps_older_value(p->part->h, lost, missing));
}
