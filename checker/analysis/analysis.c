#include "checker/analysis/analysis.h"

#include "base/array.h"
#include "base/mem.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void found_wrong(struct analysis *a, const char *kind, uint32_t nop, const uint32_t *op, const char *fmt, ...)
{
	struct finding *f;
	struct buf b = {0};
	va_list ap;

	a->verdict = NOT_LINEARIZABLE;
	for (uint32_t i = 0; i < a->n; i++)
		if (!strcmp(a->finding[i].kind, kind)) {
			a->finding[i].count++;
			return;
		}
	va_start(ap, fmt);
	buf_vaddf(&b, fmt, ap);
	va_end(ap);
	a->finding = array_grow(a->finding, a->n + 1, sizeof *a->finding);
	f = &a->finding[a->n++];
	*f = (struct finding){.kind = kind, .text = b.data, .op = xnewn(uint32_t, nop + 1), .nop = nop, .count = 1};
	for (uint32_t i = 0; i < nop; i++)
		f->op[i] = op[i];
	if (nop == 2 && op[0] == op[1])
		f->nop = 1;
}

struct shown show(const struct history *h, val x)
{
	struct buf b = {0};
	struct shown s;

	val_print(h->v, x, &b, 60);
	snprintf(s.text, sizeof s.text, "%s", b.data);
	buf_clear(&b);
	return s;
}

void cannot_decide(struct analyst *x, val key, const char *fmt, ...)
{
	va_list ap;

	if (x->a->verdict == LINEARIZABLE)
		x->a->verdict = UNDECIDED;
	if (x->a->undecided.len)
		return;
	if (key != VAL_NULL)
		buf_addf(&x->a->undecided, "key %s: ", show(x->h, key).text);
	va_start(ap, fmt);
	buf_vaddf(&x->a->undecided, fmt, ap);
	va_end(ap);
}

void analysis_clear(struct analysis *a)
{
	for (uint32_t i = 0; i < a->n; i++) {
		free(a->finding[i].text);
		free(a->finding[i].op);
	}
	buf_clear(&a->undecided);
	free(a->finding);
	buf_clear(&a->note);
	*a = (struct analysis){0};
}

int analyst_bad(struct analyst *x, const struct op *o, val v, const char *what, const char *expected)
{
	struct buf b = {0};

	val_print(x->h->v, v, &b, 60);
	err_set(x->e, 0, "history (model %s): operation \"%s\": %s %s is not %s", x->m->name,
	        val_is_name(x->h->v, o->f) ? val_bytes(x->h->v, o->f) : "?", what, b.data, expected);
	hist_blame(x->h, o, what, v);
	*x->line = x->h->bad_line;
	buf_clear(&b);
	return -1;
}

int analyst_read(struct analyst *x)
{
	for (uint32_t i = 0; i < x->h->n; i++) {
		struct op *o = &x->h->ops[i];
		int f = model_operation(x->m, x->h->v, o->f);
		if (f < 0 ? unknown_operation(x->h, x->m, o, x->e) : completion_check(x->h, x->m->name, o, x->m->with[f], x->e)) {
			*x->line = x->h->bad_line;
			return -1;
		}
		if (hist_in(x->h, o, x->e) || (o->status == OP_OK && hist_out(x->h, o, x->e)))
			return -1;
	}
	return 0;
}

/* ids: no two operations get the same one. */
static int analyse_ids(struct analyst *x)
{
	struct history *h = x->h;
	uint32_t *by = xmalloc((h->v->len + 1) * sizeof *by), ops[2];
	const uint32_t at_first = OP_NONE - 1;
	val taken = x->opt->initial;

	memset(by, 0xff, (h->v->len + 1) * sizeof *by);
	for (uint32_t i = 0; taken != VAL_NONE && i < val_len(h->v, taken); i++)
		by[val_items(h->v, taken)[i]] = at_first;
	for (uint32_t i = 0; i < h->n; i++) {
		struct op *o = &h->ops[i];
		struct buf b = {0};
		if (o->status != OP_OK)
			continue;
		if (o->out == VAL_NULL) {
			free(by);
			return analyst_bad(x, o, o->out, "output", "an id");
		}
		if (by[o->out] == OP_NONE) {
			by[o->out] = i;
			continue;
		}
		ops[0] = by[o->out];
		ops[1] = i;
		val_print(h->v, o->out, &b, 60);
		if (ops[0] == at_first)
			found_wrong(x->a, "duplicate", 1, &i, "id %s was given out on line %u, but was taken from the start (-initial)",
				b.data, o->ret_line);
		else
			WRONG(x->a, "duplicate", ops, "id %s was given out twice, on lines %u and %u", b.data,
				h->ops[ops[0]].ret_line, o->ret_line);
		buf_clear(&b);
	}
	free(by);
	return 0;
}

int analysis_check_initial(const struct model *m, const struct history *h, val initial, struct err *e)
{
	const struct values *v = h->v;

	if (initial == VAL_NONE)
		return 0;
	if (m == &model_ids && val_kind(v, initial) != V_ARRAY)
		return err_set(e, 0, "model ids: the initial value is not a list");
	if (m == &model_watch && val_kind(v, initial) != V_MAP)
		return err_set(e, 0, "model watch: the initial value is not an object");
	if (m == &model_bank && !val_is_int(v, initial))
		return err_set(e, 0, "model bank: the initial value is not an integer (the total of all balances)");
	if ((m == &model_log || m == &model_log_at_least_once) && !val_is_int(v, initial))
		return err_set(e, 0, "model log: the initial value is not an integer (the offset at which clients begin)");
	return 0;
}

int analyse(const struct model *m, struct history *h, const struct analysis_options *opt, struct analysis *a, struct err *e,
            uint32_t *line)
{
	struct analyst x = {.h = h, .m = m, .opt = opt, .a = a, .e = e, .line = line};
	int r;

	*a = (struct analysis){.verdict = LINEARIZABLE};
	*line = 0;
	r = analyst_read(&x) || order_build(&x.order, h, ORDER_EXPLICIT | (h->ordered ? ORDER_REALTIME : 0), e) ? -1 : 0;
	if (!r && m->analyse)
		r = m->analyse(&x);
	else if (!r)
		r = m == &model_bank ? analyse_bank(&x) : m == &model_long_fork ? analyse_long_fork(&x) :
		    m == &model_log ? analyse_log(&x) : m == &model_watch ? analyse_watch(&x) : analyse_ids(&x);
	order_clear(&x.order);
	return r;
}

static const char *const ids_fs[] = {"generate", NULL};
static const enum completes ids_with[] = {WITH_RESULT};
const struct model model_ids = {.name = "ids", .about = "unique ids: generate; -initial: a list of those already taken",
	.fs = ids_fs, .with = ids_with, .flags = M_ANALYSIS};
