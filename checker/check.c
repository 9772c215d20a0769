#include "checker/check.h"

#include "checker/adapt.h"
#include "checker/history/sort.h"

#include "base/mem.h"
#include "base/printable.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static int read_initial(struct check *c, struct err *e)
{
	struct scan s;
	int r;

	c->initial = VAL_NONE;
	if (!c->opt->initial)
		return 0;
	s = (struct scan){.p = c->opt->initial, .end = c->opt->initial + strlen(c->opt->initial), .text = c->opt->initial,
	                  .name = "-initial", .e = e};
	r = c->h->format == FMT_JSON ? json_read(&s, c->h->v, &c->initial) : edn_read(&s, c->h->v, &c->initial);
	if (r)
		return -1;
	edn_space(&s);
	return s.p < s.end ? scan_fail(&s, s.p, "one value") : 0;
}

/* How many completed operations of a part overlap at most; and how many are unknown. */
static uint32_t part_concurrency(const struct part *p, uint32_t *unknown)
{
	uint64_t *ends = xnewn(uint64_t, p->n + 1);
	uint32_t n = 0, begun = 0, ended = 0, max = 0;

	for (uint32_t i = 0; i < p->n; i++) {
		*unknown += p->ops[i].unknown;
		if (p->ops[i].unknown)
			continue;
		ends[n++] = (uint64_t)p->ops[i].ret << 32;
	}
	sort_by_upper(ends, n);
	for (uint32_t i = 0; i < p->n; i++) { /* in order of call */
		if (p->ops[i].unknown)
			continue;
		while (ended < begun && ends[ended] >> 32 < p->ops[i].call)
			ended++;
		begun++;
		max = MAX(max, begun - ended);
	}
	free(ends);
	return max;
}

static void useless(struct check *c, const char *option)
{
	buf_addf(&c->warnings, "note: %s has no effect with model %s\n", option, c->model->name);
}

/* Whole operations of which nothing says which came first, where that matters. */
static void warn_order(struct check *c)
{
	const struct history *h = c->h;
	bool matters = c->model->flags & M_TXN ? c->opt->consistency == LEVEL_STRICT_SERIALIZABLE :
	               !c->opt->order && !(c->order & ORDER_PROCESS);

	if (h->completions && matters)
		buf_addf(&c->warnings, "warning: '%s' has no invocations: the real-time order of its operations is unknown\n",
		         c->name.data);
	else if (h->n > 1 && h->whole && !h->timed && !h->nedges && matters)
		buf_addf(&c->warnings, "warning: the operations of '%s' have no times (start, end) and no \"after\": all of them are "
		         "treated as concurrent\n", c->name.data);
}

/* Where an output is optional (locks, a user's model), only a member of an unknown name gives a reason to miss it. */
static bool lacks_output(const struct check *c, const struct op *o)
{
	const struct model *m = c->model;
	int f;

	if (o->told == OUT_TOLD || o->status != OP_OK)
		return false;
	f = m->with ? model_operation(m, c->h->v, o->f) : -1;
	if (f >= 0 && m->with[f] == WITH_NOTHING)
		return false;
	return o->told == OUT_MAYBE_MISSPELT || (f >= 0 && (m->with[f] == WITH_VALUE || m->with[f] == WITH_RESULT));
}

/* No error: some encoders leave out members that are null. */
static void warn_outputs(struct check *c)
{
	const struct history *h = c->h;
	const struct op *first = NULL;
	uint32_t n = 0;

	for (uint32_t i = 0; i < h->n; i++)
		if (lacks_output(c, &h->ops[i]) && !n++)
			first = &h->ops[i];
	if (!first)
		return;
	buf_addf(&c->warnings, "warning: %s:%u: operation ", c->name.data, first->ret_line);
	val_print(h->v, first->f, &c->warnings, 40);
	buf_addf(&c->warnings, " is ok but has no \"%s\"%s: it counts as having returned null",
	         h->whole && !h->completions ? "output" : "value", first->told == OUT_MAYBE_MISSPELT ? " (misspelt?)" : "");
	if (n > 1)
		buf_addf(&c->warnings, " (and %u more)", n - 1);
	buf_addc(&c->warnings, '\n');
}

static void warn(struct check *c)
{
	uint32_t most = 0, unknown = 0;

	if (!c->h->n)
		buf_addf(&c->warnings, "warning: '%s' has no operations: nothing was checked\n", c->name.data);
	else if (!c->h->nok)
		buf_addf(&c->warnings, "warning: no operation of '%s' completed: nothing was checked\n", c->name.data);
	warn_order(c);
	warn_outputs(c);
	if (c->h->unsorted && c->order & ORDER_REALTIME)
		buf_addf(&c->warnings, "warning: the events of '%s' are not sorted by time: the order of its lines is used\n",
		         c->name.data);
	if (c->h->tuples)
		buf_adds(&c->warnings, "note: all values are [key value], as jepsen.independent writes them: each key is checked "
		         "on its own\n");
	if (c->opt->order && c->model->flags & (M_TXN | M_ANALYSIS))
		buf_addf(&c->warnings, "note: -order has no effect with model %s%s\n", c->model->name,
		         c->model->flags & M_TXN ? "; use -consistency" : "");
	if (c->opt->consistency != LEVEL_SERIALIZABLE && !(c->model->flags & M_TXN))
		buf_addf(&c->warnings, "note: -consistency has no effect with model %s%s\n", c->model->name,
		         c->opt->consistency == LEVEL_CAUSAL && !strcmp(c->model->name, "register") ?
		                 "; use -model causal-register" : "");
	if (c->opt->keys != KEYS_ANY && c->model != &model_rw_register)
		useless(c, "-keys");
	else if (c->opt->keys == KEYS_LINEARIZABLE && !c->h->ordered)
		buf_addf(&c->warnings, "warning: '%s' has no times: -keys linearizable is the same as sequential\n", c->name.data);
	if (c->opt->group && c->model != &model_long_fork)
		useless(c, "-group");
	if (c->opt->negative_balances && c->model != &model_bank)
		useless(c, "-negative-balances");
	if (c->initial != VAL_NONE && c->model->flags & M_NO_INITIAL)
		useless(c, "-initial");
	if (c->model->flags & (M_TXN | M_ANALYSIS))
		return;
	for (uint32_t i = 0; i < c->parts.n && (c->h->max_concurrency > 24 || c->h->nunknown + c->h->npending > 24); i++) {
		uint32_t u = 0, open = part_concurrency(&c->parts.part[i], &u);
		most = MAX(most, open);
		unknown = MAX(unknown, u);
	}
	/* What makes a search hard is how many operations can be next: those that overlap and the unknown ones. Models with a
	 * monitor are mostly decided without a search. */
	if (most > 24 || unknown > 24) {
		buf_addf(&c->warnings, "warning: up to %u operations at once", most);
		if (unknown)
			buf_addf(&c->warnings, " and %u of unknown outcome", unknown);
		buf_adds(&c->warnings, " on one key: if a search is needed, it may end without a verdict\n");
	}
	if (c->order & ORDER_PROCESS && c->parts.n > 1)
		buf_adds(&c->warnings, "note: process order is not local to a key: all keys are checked together\n");
}

/* Nothing but the operations of the model; f may be missing in transactions of other tools. */
int check_prepare(struct check *c, struct history *h, const struct check_options *opt, struct err *e, uint32_t *line)
{
	*c = (struct check){.opt = opt, .h = h};
	buf_adds(&c->name, "");
	printable_add(&c->name, h->name, strlen(h->name));
	*line = 0;
	c->bad_option = true;
	c->model = opt->own;
	if (!c->model && opt->model && !(c->model = model_find(opt->model)))
		return err_set(e, 0, "unknown model '%s'", opt->model);
	if (!c->model) {
		c->model = model_guess(h);
		c->guessed = c->model != NULL;
		if (!c->model)
			c->model = &model_kv;
	}
	if (h->completions && !(c->model->flags & M_TXN)) {
		c->bad_option = false;
		hist_blame(h, &h->ops[0], NULL, VAL_NONE);
		*line = h->bad_line;
		return err_set(e, 0, "a completion without an open invocation: histories of completions alone are read for "
		               "transactions (-model list-append, rw-register)");
	}
	if (read_initial(c, e) || model_check_initial(c->model, h, c->initial, e) ||
	    analysis_check_initial(c->model, h, c->initial, e))
		return -1;
	c->bad_option = false;
	if (check_adapt(c, e))
		return -1;
	c->order = opt->order ? opt->order : h->ordered ? ORDER_REALTIME | ORDER_EXPLICIT : ORDER_EXPLICIT;
	if (c->order & ORDER_REALTIME && h->whole && !h->timed)
		c->order &= ~(unsigned)ORDER_REALTIME; /* there is none in the file */
	if (c->model->flags & (M_TXN | M_ANALYSIS)) {
		struct order_graph g; /* for cycles */
		int r = h->nedges ? order_build(&g, h, ORDER_EXPLICIT | (h->ordered ? ORDER_REALTIME : 0), e) : 0;
		if (h->nedges)
			order_clear(&g);
		if (r)
			return -1;
	} else if (parts_build(&c->parts, h, c->model, c->initial, c->order, e, line)) {
		return -1;
	}
	warn(c);
	return 0;
}

const char *word_of_verdict(const struct check *c, enum verdict v)
{
	bool yes = v == LINEARIZABLE, no = v == NOT_LINEARIZABLE;

	if (v == UNDECIDED)
		return "undecided";
	if (c->model->flags & M_TXN) {
		static char word[2][64];
		snprintf(word[no], sizeof word[no], "%s%s", no ? "not " : "", level_name(c->opt->consistency));
		return word[no];
	}
	if (c->model->flags & M_ANALYSIS)
		return yes ? "valid" : "not valid";
	if (c->order & ORDER_REALTIME)
		return yes ? "linearizable" : "not linearizable";
	if (c->order & ORDER_PROCESS)
		return yes ? "sequentially consistent" : "not sequentially consistent";
	if (c->order & ORDER_EXPLICIT && c->h->nedges)
		return yes ? "consistent with the given order" : "not consistent with the given order";
	return yes ? "consistent with some order" : "not consistent with any order";
}

const char *verdict_word(const struct check *c)
{
	return word_of_verdict(c, c->verdict);
}

/* An operation without an end counts from its call. */
static int64_t completed_at(const struct part_result *p)
{
	int64_t at = p->ncore ? INT64_MIN : INT64_MAX;

	for (uint32_t k = 0; k < p->ncore; k++) {
		const struct op *o = op_of_lop(p->part, p->core[k]);

		at = MAX(at, o->ret == NEVER ? o->call_time : o->ret_time);
	}
	return at;
}

const struct part_result *check_first_part(const struct check *c)
{
	const struct part_result *first = NULL;

	for (uint32_t i = 0; i <= c->lin.n; i++) {
		const struct part_result *p = i < c->lin.n ? &c->lin.part[i] : &c->lin.whole;

		if (p->verdict == NOT_LINEARIZABLE && p->words.data && (!first || completed_at(p) < completed_at(first)))
			first = p;
	}
	return first;
}

static void summarise(struct check *c)
{
	const char *what = c->model->flags & M_TXN ? "transaction" : "operation";
	const struct part_result *first;
	struct buf why = {0};
	size_t n = 0;

	if (c->model->flags & M_TXN) {
		for (uint32_t i = 0; i < c->txn.n; i++)
			if (c->txn.anomaly[i].levels & 1u << c->opt->consistency)
				buf_addf(&why, "%s%s", n++ ? ", " : "", c->txn.anomaly[i].name);
	} else if (c->model->flags & M_ANALYSIS) {
		for (uint32_t i = 0; i < c->an.n; i++)
			if (!c->an.finding[i].allowed)
				buf_addf(&why, "%s%s", n++ ? ", " : "", c->an.finding[i].kind);
		if (c->verdict == UNDECIDED && c->an.undecided.len)
			buf_adds(&why, c->an.undecided.data);
	} else if ((first = check_first_part(c))) {
		buf_adds(&why, first->words.data);
	}
	snprintf(c->summary, sizeof c->summary, "history of %u %s%s is %s%s%s%s%s", c->h->n, what, c->h->n == 1 ? "" : "s", verdict_word(c),
	         c->model->flags & M_TXN ? "" : " (model ", c->model->flags & M_TXN ? "" : c->model->name,
	         c->model->flags & M_TXN ? "" : ")", "");
	if (why.len && (c->verdict == NOT_LINEARIZABLE || (c->verdict == UNDECIDED && c->an.undecided.len))) {
		n = strlen(c->summary);
		snprintf(c->summary + n, sizeof c->summary - n, ": %s", why.data);
	}
	buf_clear(&why);
}

int check_run(struct check *c, struct err *e, uint32_t *line)
{
	struct analysis_options ao = {.initial = c->initial, .group = c->opt->group, .limits = &c->opt->limits,
	                              .negative_balances = c->opt->negative_balances};

	*line = 0;
	if (c->model->flags & M_TXN) {
		struct txn_options to = {.level = c->opt->consistency, .initial = c->initial, .keys = c->opt->keys};
		const struct linear_options *l = &c->opt->limits;
		to.limits = (struct limits){.configs = l->configs ? l->configs : DEFAULT_CONFIGS, .memory = l->memory,
		                            .expired = l->expired, .arg = l->arg};
		if (txn_check(c->model, c->h, &to, &c->txn, e, line))
			return -1;
		c->verdict = c->txn.verdict;
	} else if (c->model->flags & M_ANALYSIS) {
		if (analyse(c->model, c->h, &ao, &c->an, e, line))
			return -1;
		c->verdict = c->an.verdict;
	} else {
		linear_check(&c->parts, &c->opt->limits, &c->lin);
		if (c->opt->checked)
			c->opt->checked(c->opt->checked_arg);
		linear_explain(&c->opt->limits, &c->lin);
		c->verdict = c->lin.verdict;
	}
	summarise(c);
	return 0;
}

void check_lacks_evidence(struct check *c)
{
	c->verdict = UNDECIDED;
	summarise(c);
}

void check_clear(struct check *c)
{
	linear_clear(&c->lin);
	parts_clear(&c->parts);
	txn_clear(&c->txn);
	analysis_clear(&c->an);
	buf_clear(&c->warnings);
	buf_clear(&c->name);
}

uint32_t check_keys(const struct check *c)
{
	return c->model->flags & M_TXN ? c->txn.nkeys : c->model->flags & M_ANALYSIS ? c->an.nkeys : c->parts.n;
}
