/* Several keys as one object: the state is the array of the keys' states. */
#include "checker/model/persist.h"

#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

static state_t initial(struct machine *m)
{
	const struct part *p = m->part;
	uint32_t *w = xnewn(uint32_t, p->nsubs + 1), *at = xnewn(uint32_t, p->nsubs + 1);
	state_t s;

	if (!m->subs) { /* a caller may ask one machine for its initial state again */
		m->subs = xnewn(struct machine, p->nsubs);
		for (uint32_t i = 0; i < p->nsubs; i++)
			machine_init(&m->subs[i], p->subs[i]);
	}
	for (uint32_t i = 0; i < p->nsubs; i++) {
		w[i] = p->subs[i]->model->initial(&m->subs[i]);
		at[i] = i;
	}
	s = array_from(&m->st, p->nsubs, at, w, p->nsubs);
	free(w);
	free(at);
	return s;
}

static state_t step(struct machine *m, state_t s, const struct lop *l)
{
	const struct part *p = m->part, *sub = p->subs[l->list];
	state_t old = array_get(&m->st, s, p->nsubs, l->list);
	state_t next = sub->model->step(&m->subs[l->list], old, &sub->ops[l->nlist]);

	if (next == old || next == STATE_BAD)
		return next == old ? s : STATE_BAD;
	return array_set(&m->st, s, p->nsubs, l->list, next);
}

static void print(struct machine *m, state_t s, struct buf *b)
{
	const struct part *p = m->part;

	for (uint32_t i = 0; i < p->nsubs && i < 8; i++) {
		buf_adds(b, i ? "  " : "");
		val_print(p->h->v, p->subs[i]->key, b, 20);
		buf_adds(b, ": ");
		p->subs[i]->model->print(&m->subs[i], array_get(&m->st, s, p->nsubs, i), b);
	}
}

state_t state_of_key(struct machine *m, state_t s, uint32_t i)
{
	const struct part *p = m->part;

	return p->subs ? array_get(&m->st, s, p->nsubs, p->ops[i].list) : s;
}

static const char *const fs[] = {NULL};
const struct model model_product = {
	.name = "all keys", .about = "", .fs = fs, .initial = initial, .step = step, .print = print};
