/*
 * bank: every read shows the same total, every account, and no balance below zero. Each read is judged alone, so that a history
 * may also come in pieces (stream.c).
 */
#include "checker/analysis/analysis.h"

static const char *decimal(__int128 n, char text[48])
{
	unsigned __int128 rest = n < 0 ? -(unsigned __int128)n : (unsigned __int128)n;
	char *p = text + 47;

	*p = 0;
	do
		*--p = (char)('0' + (int)(rest % 10));
	while (rest /= 10);
	if (n < 0)
		*--p = '-';
	return p;
}

static int balance_sum(struct analyst *x, const struct op *o, __int128 *sum, val *negative, val *missing)
{
	const struct values *v = x->h->v;

	*sum = 0;
	*negative = *missing = VAL_NONE;
	if (val_kind(v, o->out) != V_MAP)
		return analyst_bad(x, o, o->out, "output", "an object of balances");
	for (uint32_t i = 1; i < val_len(v, o->out); i += 2) {
		val b = val_items(v, o->out)[i];
		if (b == VAL_NULL) {
			*missing = val_items(v, o->out)[i - 1];
			continue;
		}
		if (!val_is_int(v, b))
			return analyst_bad(x, o, b, "balance", "an integer");
		*sum += v->nodes[b].i;
		if (v->nodes[b].i < 0)
			*negative = val_items(v, o->out)[i - 1];
	}
	return 0;
}

/* The total is that of the read that ended first. */
static int first_total(struct analyst *x, struct bank *bank)
{
	const struct history *h = x->h;
	val negative, missing;
	char text[48];

	for (uint32_t i = 0; i < h->n; i++) {
		const struct op *o = &h->ops[i];
		if (o->status != OP_OK || !val_named(h->v, o->f, "read") || (bank->known && o->ret >= h->ops[bank->first].ret))
			continue;
		if (balance_sum(x, o, &bank->total, &negative, &missing))
			return -1;
		bank->known = true;
		bank->first = i;
	}
	if (bank->known)
		buf_addf(&x->a->note, "the total is taken from the first read: %s (give it with -initial)", decimal(bank->total, text));
	return 0;
}

static int judge_read(struct analyst *x, const struct bank *bank, uint32_t i)
{
	const struct history *h = x->h;
	const struct op *o = &h->ops[i];
	uint32_t two[2] = {bank->first, i}, one[1] = {i};
	val negative, missing;
	struct buf b = {0};
	char is[48], was[48];
	__int128 sum;

	if (balance_sum(x, o, &sum, &negative, &missing))
		return -1;
	if (sum != bank->total)
		WRONG(x->a, "wrong-total", two, "the read on line %u shows a total of %s, not %s", o->ret_line, decimal(sum, is),
		      decimal(bank->total, was));
	if (missing != VAL_NONE) {
		val_print(h->v, missing, &b, 40);
		WRONG(x->a, "nil-balance", one, "the read on line %u shows no balance of account %s", o->ret_line, b.data);
		buf_reset(&b);
	}
	if (negative != VAL_NONE && !x->opt->negative_balances) {
		val_print(h->v, negative, &b, 40);
		WRONG(x->a, "negative-value", one, "the read on line %u shows account %s below zero", o->ret_line, b.data);
	}
	buf_clear(&b);
	return 0;
}

int bank_reads(struct analyst *x, struct bank *bank)
{
	const struct history *h = x->h;

	if (!bank->known && x->opt->initial != VAL_NONE) { /* an integer */
		bank->total = h->v->nodes[x->opt->initial].i;
		bank->known = true;
	}
	if (!bank->known && first_total(x, bank))
		return -1;
	for (uint32_t i = 0; i < h->n; i++) {
		if (h->ops[i].status != OP_OK || !val_named(h->v, h->ops[i].f, "read"))
			continue;
		if (judge_read(x, bank, i))
			return -1;
		bank->reads++;
	}
	return 0;
}

int analyse_bank(struct analyst *x)
{
	return bank_reads(x, &(struct bank){0});
}

static const char *const bank_fs[] = {"read", "transfer", NULL};
static const enum completes bank_with[] = {WITH_VALUE, WITH_NOTHING};
const struct model model_bank = {
	.name = "bank", .about = "transfers between accounts: reads show one total (-initial), no balance below zero",
	.fs = bank_fs, .with = bank_with, .flags = M_ANALYSIS};
