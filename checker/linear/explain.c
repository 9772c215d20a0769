/*
 * Why a history is not linearizable: the longest linearizable prefix, the smallest failing sub-history, a reason.
 *
 * Prefixes: a history that is linearizable stays so when it is cut after any event, with the open operations unknown.
 * Leaving operations out is only allowed where it, too, keeps every linearizable history linearizable (leave_out.c).
 */
#include "checker/linear/explain.h"

#include "checker/linear/shrink.h"
#include "checker/linear/blocked.h"
#include "checker/linear/plain.h"
#include "checker/linear/words.h"

#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

enum { FEW = 8, LONGEST_CHAIN = 32 };

/* It changes nothing, whatever it returns. */
static bool is_read(const struct lop *l)
{
	return l->code == C_READ || l->code == C_READ_LIST || l->code == C_READ_SET || l->code == C_READ_SUM ||
	       l->code == C_PEEK || l->code == C_CONTAINS || ((l->code == C_TXN || l->code == C_USER) && l->readonly);
}

/* The part as it was just after position `at`: what had not returned is unknown, reads among it are gone. */
static void prefix_part(struct part *sub, const struct part *p, uint32_t at, uint32_t *map)
{
	bool *keep = xcalloc(p->n + 1, 1);

	for (uint32_t i = 0; i < p->n; i++)
		keep[i] = p->ops[i].call <= at && (p->ops[i].ret <= at || !is_read(&p->ops[i]));
	part_sub(sub, p, keep, map);
	for (uint32_t i = 0; i < sub->n; i++) {
		struct lop *l = &sub->ops[i];
		if (l->ret <= at)
			continue;
		l->ret = NEVER;
		l->unknown = true;
		l->t1 = INT64_MAX / 4;
		if (l->code == C_TXN || l->code == C_USER)
			continue;
		l->readonly = false;
		l->out = VAL_NONE;
	}
	free(keep);
}

static int by_value(const void *a, const void *b)
{
	uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;

	return x < y ? -1 : x > y;
}

static bool prefix_fails(struct shrinker *s, uint32_t at)
{
	struct part sub;
	enum verdict v;

	prefix_part(&sub, s->p, at, NULL);
	v = test_part(s, &sub);
	part_sub_clear(&sub);
	return v == NOT_LINEARIZABLE;
}

/* The first return after which the prefix fails. It is not before `reached`, and mostly there, where a search came to. */
static uint32_t failing_return(struct shrinker *s, uint32_t reached)
{
	const struct part *p = s->p;
	uint32_t *ret = xnewn(uint32_t, p->n + 1), n = 0, l = 0, r, step = 1;
	bool fails = false;

	if (!p->realtime || p->subs) {
		free(ret);
		return NEVER;
	}
	for (uint32_t i = 0; i < p->n; i++)
		if (p->ops[i].ret != NEVER)
			ret[n++] = p->ops[i].ret;
	qsort(ret, n, sizeof *ret, by_value);
	while (l < n && ret[l] < reached)
		l++;
	/* Short ones first: they are soon decided, and where one fails, the hard ones behind it need not be. */
	for (r = l + 1; r < n && !(fails = prefix_fails(s, ret[r - 1])); r += step, step *= 2)
		l = r;
	r = fails ? r - 1 : n;
	while (l < r) {
		uint32_t mid = (l + r) / 2;
		if (prefix_fails(s, ret[mid]))
			r = mid;
		else
			l = mid + 1;
	}
	l = l < n ? ret[l] : NEVER;
	free(ret);
	return l;
}

/* False: there was nothing to add. */
static bool add_observed(struct shrinker *s, const bool *old)
{
	const struct part *p = s->p;
	bool *keep = xmemdup(s->keep, p->n + 1), added;
	struct leaving l;

	leaving_init(&l, p, keep);
	for (uint32_t i = 0; i < p->n; i++)
		if (!p->ops[i].readonly && !keep[i] && old[i])
			s->keep[i] = is_observed(&l, i);
	s->work += l.work;
	added = memcmp(keep, s->keep, p->n) != 0;
	leaving_clear(&l);
	free(keep);
	return added;
}

/*
 * The operations of a monitor's reason for the operations kept now, with the writers of what they observe: often already
 * the smallest history. Whatever they observe must come along, or the rest would fail for no reason. A cas observes its
 * predecessor in turn; a long chain of them is left to the shrinker.
 */
static void try_core(struct shrinker *s)
{
	const struct part *p = s->p;
	uint32_t *map = xnewn(uint32_t, p->n + 1);
	bool *old = xmemdup(s->keep, p->n + 1);
	struct reason why;
	struct found f;
	struct part sub;

	part_sub(&sub, p, s->keep, map);
	monitor(&sub, &f, &why);
	if (f.verdict == NOT_LINEARIZABLE && why.nop) {
		int rounds = 0;
		memset(s->keep, 0, p->n + 1);
		for (uint32_t i = 0; i < why.nop; i++)
			s->keep[map[why.op[i]]] = true;
		while (rounds < LONGEST_CHAIN && add_observed(s, old))
			rounds++;
		if (rounds == LONGEST_CHAIN || !keep_fails(s))
			memcpy(s->keep, old, p->n + 1);
	}
	found_clear(&f);
	part_sub_clear(&sub);
	free(map);
	free(old);
}

/* The longest partial linearization of what fails; map: its operations in the whole part. */
static void find_partial(struct part_result *r, const struct shrinker *s)
{
	struct limits lim = {.configs = TEST_CONFIGS, .memory = MAX(s->opt->memory / 16, 8u << 20), .deepest = true};
	struct found f;

	if (s->p->n > 20000)
		return;
	search(s->p, &lim, &f);
	r->partial = xnewn(uint32_t, f.norder + 1);
	for (uint32_t i = 0; i < f.norder; i++)
		r->partial[i] = s->map[f.order[i]];
	r->npartial = f.norder;
	found_clear(&f);
}

static uint32_t completed_among(const struct part *p, const uint32_t *order, uint32_t n)
{
	uint32_t completed = 0;

	for (uint32_t i = 0; i < n; i++)
		completed += !p->ops[order[i]].unknown;
	return completed;
}

/* Where there is no moment to cut at, a prefix is some operations with all that come before them. */
static void find_order_prefix(struct part_result *r, const struct linear_options *opt)
{
	const struct part *p = r->part;
	struct shrinker s = {.opt = opt, .configs = test_configs(opt, r->visited)};
	struct found f;

	r->partial_longest = longest_order(&s, p, &f);
	if (completed_among(p, f.order, f.norder) > completed_among(p, r->partial, r->npartial)) {
		free(r->partial);
		r->partial = f.order;
		r->npartial = f.norder;
		f.order = NULL;
	}
	found_clear(&f);
}

/* The prefix that fails, as it was then, into *sub; where there is none, the whole part. Returns the operation with whose return it
 * fails, NEVER: not known. */
static uint32_t find_prefix(struct part_result *r, struct shrinker *s, struct part *sub)
{
	const struct part *p = r->part;
	uint32_t at = failing_return(s, r->reached), last = NEVER;
	bool *all = xmalloc(p->n + 1);

	r->prefix_unsure = s->undecided;
	memset(all, true, p->n + 1);
	if (at == NEVER)
		part_sub(sub, p, all, s->map);
	else
		prefix_part(sub, p, at, s->map);
	free(all);
	for (uint32_t i = 0; i < p->n && at != NEVER; i++) {
		r->prefix += p->ops[i].call <= at;
		if (p->ops[i].ret != at || last != NEVER)
			continue;
		last = i;
		r->prefix_line = p->h->ops[p->ops[i].op].ret_line;
	}
	s->p = sub;
	memset(s->keep, true, sub->n + 1);
	find_partial(r, s);
	return last;
}

/* Nobody need have taken an element in the smallest history that two have returned later: that is the better reason. */
static bool returned_twice(const struct part *p, struct reason *w)
{
	uint32_t puts = 0, n = 0, take[2];
	val x = p->ops[w->op[w->why == WHY_ORDER ? 0 : 1]].a;

	for (uint32_t i = 0; i < p->n && n < 2; i++)
		if (lop_takes(&p->ops[i]) && p->ops[i].out == x)
			take[n++] = i;
	for (uint32_t i = 0; i < p->n && n == 2; i++) /* a copy that is put in when both have returned is of no use to them */
		puts += lop_puts(&p->ops[i]) && p->ops[i].a == x &&
			(!p->realtime || lop_start(p, i) <= MAX(lop_finish(p, take[0]), lop_finish(p, take[1])));
	if (puts != 1)
		return false;
	*w = (struct reason){.why = WHY_TWICE, .op = {take[0], take[1]}, .nop = 2, .value = x};
	return true;
}

/*
 * The smallest history need not tell everything. A value that nobody wrote there may have been written later; and that
 * somebody had read the newer value is a better reason than that it had been written.
 */
static void whole_truth(const struct part *p, struct reason *w)
{
	uint32_t newer = w->why == WHY_INTERLEAVED ? 2 : 0, older = w->why == WHY_INTERLEAVED ? 3 : 1, best = NEVER;

	if (w->why == WHY_NEVER_WRITTEN) {
		uint32_t later = NEVER;
		for (uint32_t i = 0; i < p->n; i++) {
			if (lop_written(&p->ops[i]) != w->value)
				continue;
			if (lop_finish(p, w->op[0]) >= lop_start(p, i)) { /* of a list: not as often as it shows it */
				w->why = WHY_TWICE;
				for (uint32_t k = 0; k < p->n && w->nop == 1 && lop_takes(&p->ops[w->op[0]]); k++)
					if (k != w->op[0] && lop_takes(&p->ops[k]) && p->ops[k].out == w->value)
						w->op[w->nop++] = k;
				return;
			}
			later = MIN(later, i);
		}
		if (later != NEVER)
			*w = (struct reason){.why = WHY_TOO_EARLY, .op = {w->op[0], later}, .nop = 2, .value = w->value};
		return;
	}
	if ((w->why == WHY_ORDER || w->why == WHY_NOT_EMPTY || w->why == WHY_SMALLER) && returned_twice(p, w))
		return;
	for (uint32_t i = 0; w->why == WHY_ORDER && w->nop == 3 && i < p->n; i++)
		if (p->ops[i].code == C_DEQ && p->ops[i].out == w->value)
			w->op[w->nop++] = i; /* not lost after all, only late */
	if ((w->why != WHY_STALE && w->why != WHY_INTERLEAVED) || lop_deletes(p, w->op[newer]))
		return;
	for (uint32_t i = 0; i < p->n; i++)
		if (p->ops[i].code == C_READ && p->ops[i].out == lop_written(&p->ops[w->op[newer]]) &&
		    lop_finish(p, i) < lop_start(p, w->op[older]) && (best == NEVER || lop_finish(p, best) < lop_finish(p, i)))
			best = i;
	if (best != NEVER)
		w->op[newer] = best;
}

/* No monitor decides it: a plain sentence where there is one, else the operation that the search leaves out first. */
static void name_without_monitor(struct part *sub, struct part_result *r, const struct shrinker *s, struct reason *why)
{
	*why = (struct reason){.value = VAL_NONE};
	if (plainly_wrong_read(sub, why))
		return;
	if (taken_too_often(sub, r->part, s->thinned, &r->words)) {
		why->why = WHY_COUNTED;
		return;
	}
	if (!blocked_in_words(sub, why, &r->words))
		*why = first_stuck(s, sub);
}

static void name_reason(struct part_result *r, struct shrinker *s)
{
	uint32_t *map = xnewn(uint32_t, s->p->n + 1);
	struct reason why;
	struct found f;
	struct part sub;

	part_sub(&sub, s->p, s->keep, map);
	monitor(&sub, &f, &why);
	if (f.verdict != NOT_LINEARIZABLE || why.why == WHY_SEARCH || s->thinned)
		name_without_monitor(&sub, r, s, &why);
	r->why = why;
	for (uint32_t i = 0; i < why.nop; i++)
		r->why.op[i] = s->map[map[why.op[i]]];
	if (why.why == WHY_SEARCH) {
		put_in_words(&sub, &why, &r->words);
	} else if (!r->words.len) {
		whole_truth(r->part, &r->why);
		put_in_words(r->part, &r->why, &r->words);
	}
	found_clear(&f);
	part_sub_clear(&sub);
	free(map);
}

/* Operations invoked after the failing prefix that wrote what those kept observed: without them it would fail for that reason. */
static void add_later_writers(const struct part *p, bool *keep)
{
	bool changed = true;

	while (changed) {
		struct leaving l;
		changed = false;
		leaving_init(&l, p, keep);
		for (uint32_t i = 0; i < p->n; i++)
			if (!keep[i] && !p->ops[i].readonly && !lop_takes(&p->ops[i]) && is_told(&l, i))
				keep[i] = changed = true;
		leaving_clear(&l);
	}
}

/* Locks: all that was invoked before the last of them returned, as their results may rest on that. cut: the last of the prefix. */
static void add_overlapping(const struct part *p, bool *keep)
{
	uint32_t cut = 0, end = 0, before;

	for (uint32_t i = 0; i < p->n; i++)
		cut = keep[i] ? MAX(cut, p->ops[i].call) : cut;
	do {
		before = end;
		for (uint32_t i = 0; i < p->n; i++) {
			keep[i] |= p->ops[i].call > cut && p->ops[i].call <= end;
			if (keep[i] && !p->ops[i].unknown)
				end = MAX(end, p->ops[i].ret);
		}
	} while (end != before);
}

/*
 * Not where some of equal elements are left out, since all would come back.
 *
 * What was open when the history failed may have taken anything, so that no element could be left out. Where much is left for that
 * reason, those operations are what they returned later: then it fails as well. False: it is small, or nothing was open. all: also
 * where little is left.
 */
static bool tell_open(const struct part_result *r, struct shrinker *s, struct part *sub, bool all)
{
	bool *keep = xcalloc(r->part->n + 1, 1), open = false, cas = false, any = false;
	uint32_t kept = 0;

	for (uint32_t i = 0; i < sub->n; i++) {
		const struct lop *was = &r->part->ops[s->map[i]];
		keep[s->map[i]] = s->keep[i];
		kept += s->keep[i];
		open |= s->keep[i] && sub->ops[i].unknown && !was->unknown && was->code >= C_ENQ && was->code <= C_DELETE_MIN;
		any |= s->keep[i] && sub->ops[i].unknown && !was->unknown;
		/* One that failed later is no writer. */
		cas |= s->keep[i] && sub->ops[i].unknown && !was->unknown && was->code == C_CAS && was->out == VAL_FALSE;
	}
	open = (open && kept > FEW) || cas || (all && any);
	if (open) {
		if (all)
			add_overlapping(r->part, keep);
		add_later_writers(r->part, keep);
		part_sub_clear(sub);
		part_sub(sub, r->part, keep, s->map);
		memset(s->keep, true, sub->n + 1);
	}
	free(keep);
	return open;
}

/* Of equal elements only some are in the smallest history. */
static void tell_copies(struct part_result *r, bool thinned)
{
	const struct part *p = r->part;
	bool *in = xcalloc(p->n + 1, 1), other = false;

	for (uint32_t i = 0; i < r->ncore; i++)
		in[r->core[i]] = true;
	for (uint32_t i = 0; i < p->n && (thinned || p->model == &model_queue) && r->ncore < 1000; i++)
		for (uint32_t k = 0; k < r->ncore && !in[i] && lop_puts(&p->ops[i]) && !other; k++) {
			const struct lop *l = &p->ops[r->core[k]];
			other = lop_puts(l) && l->a == p->ops[i].a && (thinned || p->ops[i].call < l->call);
		}
	if (other && thinned)
		buf_adds(&r->words, "; other elements of these values are left out: they make no difference");
	else if (other)
		buf_adds(&r->words, "; earlier copies of these values are left out: they came out earlier");
	free(in);
}

/* Takes that may be those that fail: the last one, what the longest order has no place for, and the last before. Numbered as in s->p. */
static uint32_t find_suspects(const struct part_result *r, const struct shrinker *s, uint32_t last, uint32_t *suspects, uint32_t max)
{
	bool *in = xcalloc(r->part->n + 1, 1);
	uint32_t n = 0;

	for (uint32_t i = 0; i < r->npartial; i++)
		in[r->partial[i]] = true;
	for (uint32_t i = 0; i < s->p->n && last != NEVER; i++)
		if (s->map[i] == last) {
			suspects[n++] = i;
			in[last] = true;
		}
	for (uint32_t i = 0; i < s->p->n && r->npartial && n < max; i++)
		if (!in[s->map[i]] && !s->p->ops[i].unknown && lop_takes(&s->p->ops[i])) {
			suspects[n++] = i;
			in[s->map[i]] = true;
		}
	memset(in, 0, r->part->n);
	for (uint32_t i = 0; i < n; i++)
		in[s->map[suspects[i]]] = true;
	while (n < max) {
		uint32_t best = NEVER;
		for (uint32_t i = 0; i < s->p->n; i++)
			if (s->keep[i] && !in[s->map[i]] && !s->p->ops[i].unknown && lop_takes(&s->p->ops[i]) &&
			    (best == NEVER || s->p->ops[i].ret >= s->p->ops[best].ret))
				best = i;
		if (best == NEVER)
			break;
		suspects[n++] = best;
		in[s->map[best]] = true;
	}
	free(in);
	return n;
}

/* What was open when the history failed has the results that it returned later, if what it took had been put in by then: what fails without
 * them fails with them. */
static void tell_results(const struct part_result *r, const struct shrinker *s, struct part *sub)
{
	for (uint32_t i = 0; i < sub->n; i++) {
		const struct lop *was = &r->part->ops[s->map[i]];
		bool there = lop_puts(was);
		for (uint32_t k = 0; k < sub->n && !there && sub->ops[i].unknown && !was->unknown; k++)
			there = lop_puts(&sub->ops[k]) && sub->ops[k].a == was->out;
		if (there && sub->ops[i].unknown)
			sub->ops[i] = *was;
	}
}

/* Among equal elements. */
static bool thin_all(const struct part_result *r, struct shrinker *s, struct part *sub, uint32_t last)
{
	uint32_t suspects[6], n = find_suspects(r, s, last, suspects, ARRAY_LEN(suspects));
	struct lop *before = n ? xmemdup(sub->ops, sub->n * sizeof *before) : NULL;
	bool any = false;

	s->copies_tried = false;
	for (int told = 1; n && told >= 0 && !any; told--) {
		if (told)
			tell_results(r, s, sub);
		else
			memcpy(sub->ops, before, sub->n * sizeof *before);
		for (uint32_t i = 0; i < n && !any; i++)
			any = s->keep[suspects[i]] && thin_out(s, suspects[i]);
	}
	free(before);
	return any;
}

/* By what holds for any history, and among equal elements. last: operation of the whole part with whose return it fails. */
static bool shrink_all(const struct part_result *r, struct shrinker *s, struct part *sub, uint32_t last)
{
	bool minimal, again = thin_all(r, s, sub, last);

	s->thinned |= again;
	do {
		minimal = shrink(s);
		again = thin_all(r, s, sub, last) || (!s->copies_tried && thin_out_first(s, sub));
		s->thinned |= again;
	} while (again);
	return minimal && go_on(s, 0);
}

/* Is it said of the smallest history, not of the whole? */
static bool is_about_core(const struct reason *w)
{
	return w->why == WHY_SEARCH || w->why == WHY_BLOCKED || w->why == WHY_NOT_BOTH || w->why == WHY_DEAD_END || w->why == WHY_COUNTED;
}

static bool names(const struct reason *w, uint32_t op)
{
	for (uint32_t i = 0; i < w->nop; i++)
		if (w->op[i] == op)
			return true;
	return false;
}

/* What the rules leave proves by itself that the whole fails, so it stays if a plain sentence sums it up. But of a counter they leave
 * every addition. */
static bool wants_isolation(const struct part_result *r)
{
	return r->core_unsure || part_of_key(r->part, 0)->model == &model_set_members ||
	       (r->ncore > 3 && is_about_core(&r->why)) || (r->ncore > FEW && r->part->model == &model_counter);
}

/* Where too many are left to try every order, a reason that tells their number is still said anew. */
static bool core_in_words(const struct shrinker *s, const struct part *core, const struct part_result *r, struct reason *why, struct buf *b)
{
	if (!blocked_in_words(core, why, b) && r->why.why == WHY_SEARCH) {
		*why = first_stuck(s, core);
		put_in_words(core, why, b);
	}
	return b->len > 0;
}

/* Where the rules have come to an end. Has the reason become another one? */
static bool isolate_core(struct part_result *r, const struct linear_options *opt, uint32_t last, uint64_t *spent)
{
	struct part core, left;
	struct shrinker s = {.p = &core, .opt = opt, .configs = test_configs(opt, r->visited), .keep = xcalloc(r->part->n + 1, 1),
	                     .map = xnewn(uint32_t, r->ncore + 1), .spent = *spent};
	struct buf words = {0};
	struct reason why = {.value = VAL_NONE};
	uint32_t misfit = NEVER;
	bool other, done;

	for (uint32_t i = 0; i < r->ncore; i++)
		s.keep[r->core[i]] = true;
	part_sub(&core, r->part, s.keep, s.map);
	memset(s.keep, true, core.n);
	for (uint32_t i = 0; i < core.n; i++)
		misfit = s.map[i] == last ? i : misfit;
	done = isolate(&s, misfit, &misfit);
	*spent += s.work;
	part_sub(&left, &core, s.keep, r->core);
	r->core_unsure = !done;
	r->ncore = left.n;
	for (uint32_t i = 0; i < left.n; i++)
		r->core[i] = s.map[r->core[i]];
	other = left.n < core.n && (is_about_core(&r->why) || !names(&r->why, s.map[misfit])) && core_in_words(&s, &left, r, &why, &words);
	if (other) {
		r->why = why;
		for (uint32_t i = 0; i < why.nop; i++)
			r->why.op[i] = r->core[why.op[i]];
		buf_reset(&r->words);
		buf_addf(&r->words, "%s%s", words.data, why.why == WHY_COUNTED ? "; others that make no difference are left out" : "");
	}
	buf_clear(&words);
	part_sub_clear(&left);
	part_sub_clear(&core);
	free(s.keep);
	free(s.map);
	return other;
}

void explain(struct part_result *r, const struct linear_options *opt, uint64_t *spent)
{
	const struct part *p = r->part;
	struct shrinker s = {.p = p, .opt = opt, .configs = test_configs(opt, r->visited),
	                     .keep = xcalloc(p->n + 1, 1), .map = xnewn(uint32_t, p->n + 1)};
	bool *few = xmalloc(p->n + 1), done;
	struct part sub;
	uint32_t last = find_prefix(r, &s, &sub);

	r->core = xnewn(uint32_t, p->n + 1);
	memset(few, true, p->n + 1);
	if (last != NEVER && !r->by_monitor && plainly_stale(p, few, last, &r->why)) {
		put_in_words(p, &r->why, &r->words);
		for (uint32_t i = 0; i < p->n; i++)
			if (few[i])
				r->core[r->ncore++] = i;
	} else {
		try_core(&s);
		done = shrink_all(r, &s, &sub, last);
		if (!s.thinned && tell_open(r, &s, &sub, false)) {
			try_core(&s);
			done = shrink_all(r, &s, &sub, last);
		}
		name_reason(r, &s);
		if ((r->why.why == WHY_NOT_BOTH || r->why.why == WHY_DEAD_END) && !s.thinned && tell_open(r, &s, &sub, true)) {
			buf_reset(&r->words);
			try_core(&s);
			done = shrink(&s);
			s.copies_tried = false;
			name_reason(r, &s);
		}
		r->core_unsure = !done || rules_end(&s);
		for (uint32_t i = 0; i < sub.n; i++)
			if (s.keep[i])
				r->core[r->ncore++] = s.map[i];
	}
	if (!wants_isolation(r) || !isolate_core(r, opt, last, spent))
		tell_copies(r, s.thinned);
	if (!r->prefix_line)
		find_order_prefix(r, opt);
	part_sub_clear(&sub);
	free(few);
	free(s.keep);
	free(s.map);
}
