#include "checker/adapt.h"

#include "checker/history/expand.h"
#include "checker/weak/workload.h"

/* Operations on different elements commute, so each element is an object of its own. */
static int key_by_element(struct history *h, struct err *e)
{
	for (struct op *o = h->ops; o < h->ops + h->n; o++) {
		if (hist_in(h, o, e))
			return -1;
		if ((o->key == VAL_NULL) != (h->ops[0].key == VAL_NULL))
			return 0; /* an error that is reported later */
	}
	for (struct op *o = h->ops; o < h->ops + h->n; o++) {
		bool alone = o->key == VAL_NULL;
		o->key = val_list(h->v, V_ARRAY, (val[]){o->key, o->in} + alone, alone ? 1 : 2);
		o->has_key = false; /* the description of the operation shows the element already */
	}
	h->expanded = true;
	return 0;
}

/* An add that reports that its element was there already. Other outputs stay unread. */
static bool has_idle_add(const struct history *h)
{
	for (const struct op *o = h->ops; o < h->ops + h->n; o++)
		if (o->status == OP_OK && (o->out == VAL_NONE ? h->text[o->out_at] == 'f' : o->out == VAL_FALSE) &&
		    val_named(h->v, o->f, "add") && o->in != VAL_FALSE && (!o->in_len || h->text[o->in_at] != 'f'))
			return true;
	return false;
}

static int adapt_set(struct check *c, struct err *e)
{
	struct history *h = c->h;

	if (!hist_has_operation(h, "remove") && !hist_has_operation(h, "contains") &&
	    !hist_has_operation(h, "contains?") && !has_idle_add(h))
		return 0;
	c->model = &model_set_members;
	return h->expanded || hist_has_operation(h, "read") ? 0 : key_by_element(h, e);
}

static int adapt_queue(struct check *c, struct err *e)
{
	if (hist_has_operation(c->h, "peek"))
		c->model = &model_queue_peek;
	if (!hist_has_operation(c->h, "drain"))
		return 0;
	buf_adds(&c->warnings, "note: a drain counts as a dequeue for each element, and one that finds nothing\n");
	return expand_drains(c->h, c->initial == VAL_NONE ? 0 : val_len(c->h->v, c->initial), e);
}

static int adapt_log(struct check *c, struct err *e)
{
	if (hist_is_kafka(c->h) && expand_kafka(c->h, e))
		return -1;
	if (!c->h->expanded)
		return 0;
	c->model = &model_log_kafka;
	if (c->initial == VAL_NONE)
		c->initial = VAL_ZERO; /* the workload's final polls start at the beginning of each key */
	return 0;
}

int check_adapt(struct check *c, struct err *e)
{
	if (c->model == &model_stack && hist_has_operation(c->h, "peek"))
		c->model = &model_stack_peek;
	if (c->model == &model_queue)
		return adapt_queue(c, e);
	if (c->model == &model_set)
		return adapt_set(c, e);
	return c->model == &model_log ? adapt_log(c, e) : 0;
}
