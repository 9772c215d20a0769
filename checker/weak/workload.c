#include "checker/weak/workload.h"

#include "checker/history/sort.h"

#include "base/mem.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* An operation without its key would be checked against an object of its own. */
static int check_operations(struct analyst *x)
{
	struct history *h = x->h;

	for (const struct op *o = h->ops; o < h->ops + h->n; o++) {
		if (o->reads && !takes_nothing(h, o->in))
			return analyst_bad(x, o, o->in, "value", "null: this operation takes nothing");
		if ((o->key == VAL_NULL) == (h->ops[0].key == VAL_NULL))
			continue;
		hist_blame(h, o->key == VAL_NULL ? o : h->ops, NULL, VAL_NONE);
		*x->line = h->bad_line;
		return err_set(x->e, 0, "history (model %s): an operation has no \"key\", but others do", x->m->name);
	}
	return 0;
}

int each_key(struct analyst *x, int (*check)(const struct key_ops *k, void *arg), void *arg)
{
	struct history *h = x->h;
	uint32_t *op = hist_by_time(h);
	uint64_t *sorted = xnewn(uint64_t, h->n + 1);
	int r;

	for (uint32_t i = 0; i < h->n; i++) {
		struct op *o = &h->ops[op[i]];
		o->reads = x->m->with[model_operation(x->m, h->v, o->f)] == WITH_VALUE;
		sorted[i] = (uint64_t)o->key << 32 | op[i];
	}
	sort_by_upper(sorted, h->n);
	for (uint32_t i = 0; i < h->n; i++)
		op[i] = (uint32_t)sorted[i];
	r = check_operations(x);
	for (uint32_t from = 0, to = 0; from < h->n && !r; from = to) {
		while (to < h->n && sorted[to] >> 32 == sorted[from] >> 32)
			to++;
		x->a->nkeys++;
		r = check(&(struct key_ops){x, op + from, to - from}, arg);
	}
	if (!h->nok)
		cannot_decide(x, VAL_NULL, "no operation completed");
	x->a->examples = true;
	free(op);
	free(sorted);
	return r;
}

const val *output_list(struct analyst *x, const struct op *o, uint32_t *n)
{
	const struct values *v = x->h->v;
	val list = o->out == VAL_NULL ? VAL_EMPTY_ARRAY : o->out;

	if (val_kind(v, list) != V_ARRAY && val_kind(v, list) != V_SET) {
		analyst_bad(x, o, list, "output", "a list");
		return NULL;
	}
	*n = val_len(v, list);
	return val_items(v, list);
}

bool counted_again(struct analysis *a, const char *kind)
{
	for (uint32_t i = 0; i < a->n; i++)
		if (!strcmp(a->finding[i].kind, kind)) {
			a->finding[i].count++;
			return true;
		}
	return false;
}

void add_statistic(struct analysis *a, const char *name, int64_t n)
{
	uint32_t i = 0;

	while (i < a->nstatistics && strcmp(a->statistic[i].name, name) != 0)
		i++;
	ENSURE(i < ARRAY_LEN(a->statistic));
	a->nstatistics = MAX(a->nstatistics, i + 1);
	a->statistic[i].name = name;
	a->statistic[i].value += n;
}
