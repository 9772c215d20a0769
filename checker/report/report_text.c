/* The result for people. */
#include "checker/report/report.h"
#include "checker/linear/words.h"

#include "base/mem.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { WITNESS_SHOWN = 40, KEYS_SHOWN = 20, PREFIX_SHOWN = 8, FORCED_SHOWN = 12 };

static void count(struct buf *b, uint32_t n, const char *what, bool *first)
{
	if (!n)
		return;
	buf_addf(b, "%s%u %s", *first ? "" : ", ", n, what);
	*first = false;
}

/* "1 key", "2 keys" */
static void count_of(struct buf *b, uint32_t n, const char *what)
{
	buf_addf(b, "%u %s%s", n, what, n == 1 ? "" : "s");
}

/* What a user asks first: sizes, processes, keys, concurrency, unknowns; the model and the order. */
void report_head(const struct check *c, struct buf *b)
{
	const struct history *h = c->h;
	bool first = true;

	buf_addf(b, "history   %s: %s, ", c->name.data, hist_format_name(h));
	count_of(b, h->n, "operation");
	buf_adds(b, " (");
	count(b, h->nok, "ok", &first);
	count(b, h->nunknown, "unknown", &first);
	count(b, h->npending, "without return", &first);
	count(b, h->nfailed, "failed", &first);
	buf_addf(b, "%s), %u process%s", first ? "none" : "", h->nprocesses, h->nprocesses == 1 ? "" : "es");
	if (check_keys(c) && c->model->flags & (M_TXN | M_KEYED)) {
		buf_adds(b, ", ");
		count_of(b, check_keys(c), "key");
	}
	buf_addf(b, ", at most %u at once\n", h->max_concurrency);
	if (h->nskipped)
		buf_addf(b, "          %u nemesis event%s ignored\n", h->nskipped, h->nskipped == 1 ? "" : "s");
	buf_addf(b, "model     %s%s", c->model->name, c->guessed ? " (guessed from the operations)" : "");
	if (c->initial != VAL_NONE) {
		buf_adds(b, ", initial value ");
		val_print(h->v, c->initial, b, 60);
	}
	buf_addc(b, '\n');
	if (c->model->flags & M_TXN) {
		buf_addf(b, "level     %s\n", level_name(c->opt->consistency));
		return;
	}
	if (c->model->flags & M_ANALYSIS)
		return;
	buf_addf(b, "order     %s%s%s%s\n", c->order & ORDER_REALTIME ? "real time" : c->order & ORDER_PROCESS ? "each process's own" :
	         c->order & ORDER_EXPLICIT && h->nedges ? "" : "none",
	         c->order & ORDER_EXPLICIT && h->nedges ? (c->order & (ORDER_REALTIME | ORDER_PROCESS) ? " and " : "") : "",
	         c->order & ORDER_EXPLICIT && h->nedges ? "the \"after\" edges" : "",
	         c->order == ORDER_EXPLICIT && !c->opt->order && h->nedges ? " (the history has no times)" : "");
}

static void print_key(const struct part_result *r, struct buf *b)
{
	const struct part *p = r->part;

	if (p->subs) {
		buf_adds(b, "all keys");
	} else if (p->model->flags & M_KEYED && p->key != VAL_NULL) {
		buf_adds(b, "key ");
		val_print(p->h->v, p->key, b, 40);
	} else {
		buf_adds(b, "history");
	}
}

/* The key, and how much of the history is about it. */
static void head_of_part(const struct part_result *r, struct buf *b)
{
	print_key(r, b);
	buf_adds(b, " (");
	count_of(b, r->part->n, "operation");
	buf_adds(b, "): ");
}

/* The order, replayed step by step with the state after each. */
static void witness(const struct check *c, const struct part_result *r, struct buf *b)
{
	const struct part *p = r->part;
	uint32_t shown = c->opt->all_events ? r->norder : MIN(r->norder, WITNESS_SHOWN);
	struct machine m;
	state_t s;

	machine_init(&m, p);
	s = p->model->initial(&m);
	for (uint32_t i = 0; i < shown; i++) {
		struct buf line = {0};
		state_t before = s;
		hist_describe(p->h, op_of_lop(p, r->order[i]), &line);
		s = p->model->step(&m, s, &p->ops[r->order[i]]);
		buf_addf(b, "  %4u. %-44s ", i + 1, line.data);
		if (s == before) {
			buf_adds(b, "= ");
		} else {
			p->model->print(&m, before, b);
			buf_adds(b, " -> ");
		}
		p->model->print(&m, s, b);
		buf_addc(b, '\n');
		buf_clear(&line);
	}
	if (shown < r->norder)
		buf_addf(b, "        … %u more (all with -v, or in -json)\n", r->norder - shown);
	machine_clear(&m);
}

/* What the reason rests on, though the rest fails without it. */
static void named_besides(const struct part_result *r, struct buf *b)
{
	for (uint32_t i = 0; i < r->why.nop && r->why.why != WHY_SEARCH; i++) {
		bool shown = false;
		for (uint32_t k = 0; k < r->ncore; k++)
			shown |= r->core[k] == r->why.op[i];
		if (shown)
			continue;
		buf_adds(b, "    also named in the reason: ");
		describe_lop(r->part, r->why.op[i], b);
		buf_addc(b, '\n');
	}
}

/* A prefix that no line is the end of. */
static void order_prefix(const struct check *c, const struct part_result *r, struct buf *b)
{
	uint32_t from = c->opt->all_events || r->npartial <= PREFIX_SHOWN ? 0 : r->npartial - PREFIX_SHOWN;

	buf_addf(b, "%s%u of %u operations%s%s\n", r->partial_longest ? "" : "at least ", r->npartial, r->part->n,
	         r->partial_longest ? "" : " (the budget was exhausted)", r->npartial ? ", in this order:" : "");
	if (from)
		buf_addf(b, "        … %u before (all with -v, or in -json)\n", from);
	for (uint32_t i = from; i < r->npartial; i++) {
		buf_addf(b, "  %4u. ", i + 1);
		describe_lop(r->part, r->partial[i], b);
		buf_addc(b, '\n');
	}
}

static void longest_prefix(const struct check *c, const struct part_result *r, struct buf *b)
{
	const char *word = word_of_verdict(c, LINEARIZABLE);
	bool behind = !strncmp(word, "consistent", 10); /* "prefix consistent with the given order", but "linearizable prefix" */

	buf_addf(b, "  longest %s%s%s: ", behind ? "prefix " : "", word, behind ? "" : " prefix");
	if (r->prefix_line)
		buf_addf(b, "%s %sline %u, %u of %u operations invoked\n", r->prefix_unsure ? "at most before" : "before",
		         r->part->h->whole ? "the end of " : "", r->prefix_line, r->prefix, r->part->n);
	else
		order_prefix(c, r, b);
}

static void violation(const struct check *c, const struct part_result *r, struct buf *b)
{
	const struct part *p = r->part;

	head_of_part(r, b);
	buf_addf(b, "%s%s\n", verdict_word(c), p->subs ? ": each key passes on its own, but not all keys together" : "");
	if (r->words.len)
		buf_addf(b, "  reason: %s\n", r->words.data);
	if (r->ncore) {
		buf_addf(b, "  %s counterexample, %u of %u operations%s (process: operation):\n", r->core_unsure ? "small" : "minimal",
		         r->ncore, p->n, r->core_unsure ? "; a larger -budget may find a smaller one" : "");
		for (uint32_t i = 0; i < r->ncore; i++) {
			if (i == WITNESS_SHOWN && !c->opt->all_events) {
				buf_addf(b, "    … %u more\n", r->ncore - i);
				break;
			}
			buf_adds(b, "    ");
			describe_lop(p, r->core[i], b);
			buf_addc(b, '\n');
		}
	}
	named_besides(r, b);
	if (c->opt->limits.explain)
		longest_prefix(c, r, b);
}

/* What the longest attempt has no place for; an operation of unknown outcome needs none. */
static void left_out(const struct part_result *r, struct buf *b)
{
	enum { SHOWN = 5 };
	const struct part *p = r->part;
	bool *in = xcalloc(p->n + 1, 1);
	uint32_t n = 0;

	for (uint32_t i = 0; i < r->npartial; i++)
		in[r->partial[i]] = true;
	for (uint32_t i = 0; i < p->n && r->npartial; i++) {
		if (in[i] || p->ops[i].unknown || ++n > SHOWN)
			continue;
		buf_adds(b, "    ");
		describe_lop(p, i, b);
		buf_addc(b, '\n');
	}
	if (n > SHOWN)
		buf_addf(b, "    … %u more\n", n - SHOWN);
	free(in);
}

static void undecided(const struct part_result *r, struct buf *b)
{
	head_of_part(r, b);
	buf_addf(b, "undecided after %" PRIu64 " configurations%s; the longest attempt left out %u operations\n", r->visited,
	         r->out_of_memory ? " (memory: -memory)" : r->out_of_time ? " (time: -timeout)" : "", r->left);
	left_out(r, b);
}

static void linear(const struct check *c, struct buf *b)
{
	const struct linear_result *l = &c->lin;
	const struct part_result *first = check_first_part(c);
	uint32_t ok = l->n - l->nbad - l->nundecided, shown = 0;

	if (first)
		violation(c, first, b);
	for (uint32_t i = 0; i < l->n; i++)
		if (l->part[i].verdict == NOT_LINEARIZABLE && &l->part[i] != first)
			violation(c, &l->part[i], b);
	for (uint32_t i = 0; i < l->n; i++)
		if (l->part[i].verdict == UNDECIDED)
			undecided(&l->part[i], b);
	if (l->global && l->whole.verdict == NOT_LINEARIZABLE && &l->whole != first)
		violation(c, &l->whole, b);
	if (l->global && l->whole.verdict == UNDECIDED)
		undecided(&l->whole, b);
	if (l->global && l->whole.verdict == LINEARIZABLE) {
		buf_addf(b, "all keys: a witness order of %u operations\n", l->whole.norder);
		witness(c, &l->whole, b);
		return;
	}
	if (l->global) /* what the keys are on their own is said above */
		return;
	if (l->nbad || l->nundecided) {
		if (ok && l->n > 1)
			buf_addf(b, "%u other key%s: %s\n", ok, ok == 1 ? "" : "s", word_of_verdict(c, LINEARIZABLE));
		return;
	}
	for (uint32_t i = 0; i < l->n && (shown < KEYS_SHOWN || c->opt->all_events); i++, shown++) {
		head_of_part(&l->part[i], b);
		buf_addf(b, "%s, %s\n", verdict_word(c), l->part[i].norder ? "witness order:" : "with an empty witness order");
		witness(c, &l->part[i], b);
	}
	if (shown < l->n)
		buf_addf(b, "%u more keys: %s (all with -v, or in -json)\n", l->n - shown, verdict_word(c));
}

static void forced_orders(const struct check *c, const struct anomaly *a, struct buf *b)
{
	uint32_t from = c->opt->all_events || a->nforced <= FORCED_SHOWN ? 0 : a->nforced - FORCED_SHOWN;

	if (a->nforced)
		buf_adds(b, "  because these orders of writes are forced:\n");
	if (from || a->more_forced)
		buf_addf(b, "        … earlier ones are omitted%s\n", from ? " (more with -v, or in -json)" : "");
	for (uint32_t i = from; i < a->nforced; i++)
		buf_addf(b, "  %4u. %s\n", i + 1, a->forced[i].text);
}

static void undecided_levels(const struct check *c, struct buf *b)
{
	const char *separator = "neither proved nor ruled out: ";

	if (!c->txn.undecided)
		return;
	for (int l = 0; l < LEVELS; l++)
		if (c->txn.undecided >> l & 1) {
			buf_addf(b, "%s%s", separator, level_name((enum level)l));
			separator = ", ";
		}
	if (c->txn.verdict == UNDECIDED)
		buf_addf(b, " (the search for an order of writes reached -%s)\n", c->txn.exhausted);
	else
		buf_adds(b, " (name one with -consistency for a longer search)\n");
}

static void transactions(const struct check *c, struct buf *b)
{
	for (uint32_t i = 0; i < c->txn.n; i++) {
		const struct anomaly *a = &c->txn.anomaly[i];
		buf_addf(b, "%s: %s\n", a->name, a->text);
		forced_orders(c, a, b);
		if (!(a->levels >> c->opt->consistency & 1))
			buf_addf(b, "  (allowed by %s)\n", level_name(c->opt->consistency));
		if (a->also)
			buf_addf(b, "  (also %s)\n", a->also);
		if (a->count > 1)
			buf_addf(b, "  (%" PRIu64 " of this kind)\n", a->count);
	}
	if (c->txn.note.len)
		buf_addf(b, "%s\n", c->txn.note.data);
	undecided_levels(c, b);
	buf_adds(b, "strongest level compatible with the history: ");
	txn_strongest(&c->txn, b);
	buf_addc(b, '\n');
}

static void example(const struct check *c, const struct finding *f, struct buf *b)
{
	uint32_t from = c->opt->all_events || f->nop <= WITNESS_SHOWN ? 0 : f->nop - WITNESS_SHOWN;

	buf_addf(b, "  %s, %u of %u operations (process: operation):\n",
	         f->allowed ? "allowed; the longest delay" : c->an.pairs ? "evidence" : "minimal counterexample", f->nop, c->h->n);
	if (from)
		buf_addf(b, "    … %u before (all with -v, or in -json)\n", from);
	for (uint32_t i = from; i < f->nop; i++) {
		buf_adds(b, "    ");
		hist_describe(c->h, &c->h->ops[f->op[i]], b);
		buf_adds(b, "  (");
		hist_place(c->h, &c->h->ops[f->op[i]], b);
		buf_adds(b, ")\n");
	}
}

static void findings(const struct check *c, struct buf *b)
{
	const struct analysis *a = &c->an;

	for (const struct finding *f = a->finding; f < a->finding + a->n; f++) {
		buf_addf(b, "%s: %s%s\n", f->kind, f->text, f->count > 1 ? " (and more of this kind)" : "");
		if (a->examples)
			example(c, f, b);
	}
	if (a->note.len)
		buf_addf(b, "%s\n", a->note.data);
	for (uint32_t i = 0; i < a->nstatistics; i++)
		buf_addf(b, "%s%s %" PRId64 "%s", i ? ", " : "statistics: ", a->statistic[i].name, a->statistic[i].value,
		         i + 1 == a->nstatistics ? "\n" : "");
}

/* Jepsen's checkers of these names demand less. */
static void weaker_models(const struct check *c, struct buf *b)
{
	const char *name = c->model == &model_set ? "set-full or set-final" : c->model == &model_counter ? "counter-bounds" :
	                   c->model == &model_queue ? "total-queue" : NULL;

	if (name && c->verdict != LINEARIZABLE && !c->h->native)
		buf_addf(b, "note: for Jepsen's check, which does not demand linearizability, use -model %s\n", name);
}

void report_text(const struct check *c, struct buf *b)
{
	if (c->verdict == NOT_LINEARIZABLE) {
		buf_adds(b, "problem   ");
		report_headline(c, b);
		buf_addc(b, '\n');
	}
	if (c->model->flags & M_TXN) {
		transactions(c, b);
	} else if (c->model->flags & M_ANALYSIS) {
		findings(c, b);
	} else {
		linear(c, b);
		weaker_models(c, b);
	}
	buf_addf(b, "%s  %s\n", c->verdict == LINEARIZABLE ? "ok   " : c->verdict == UNDECIDED ? "UNKNOWN" : "FAIL ", c->summary);
}
