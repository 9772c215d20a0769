/*
 * A failing history becomes smaller though nothing is known of its model but the steps.
 *
 * Asking only whether the rest still fails would leave one read of a value whose write was left out. So, as in delta debugging (Zeller and
 * Hildebrandt, "Simplifying and isolating failure-inducing input", 2002), a history that passes is kept beside the one that fails:
 *
 * - the misfit is an operation that cannot follow the longest order;
 * - the obstacles are operations of that order without which it could, none of them needless;
 * - something is left out if the others keep their results in that order, the misfit can still follow them without the obstacles, and
 *   with those there is still no order at all.
 *
 * So what the misfit observed stays, and leaving out never makes a new obstacle, such as an acquire that has lost its release. Where no
 * obstacles are found, as for a value that nobody wrote, what the misfit should have returned stays the same instead; if that is
 * not known either, the state that it meets.
 */
#include "checker/linear/shrink.h"

#include "base/mem.h"
#include "checker/model/user.h"

#include <stdlib.h>
#include <string.h>

enum { MAX_SUSPECTS = 8, MAX_PAIRS = 4096, SHORT = 256, STEP_COST = 20, REPLAY_BEGIN = 20 };

struct sequence {
	uint32_t *op, n;
};

struct isolation {
	struct shrinker *s;
	uint32_t misfit;
	struct sequence order; /* of all others that are kept */
	struct sequence rest;  /* room for another one */
	bool *obstacle;        /* by operation; NULL: none were found */
	uint32_t source;       /* without obstacles: the operation whose input the misfit should have returned; NEVER: not known */
	bool same_state;       /* the misfit must meet the state that it meets now */
	bool *out;             /* by operation: what an attempt leaves out */
};

/* A user's state may grow with each step and be copied by each. Nothing tells whether it does, so some hundred replays are allowed. */
static uint64_t growth_cost(const struct part *p, uint64_t steps)
{
	enum { MOST = 2000000 };

	return part_of_key(p, 0)->model->user ? MIN(steps * steps / 4, (uint64_t)MOST) : 0;
}

/* The state after an order, without those that are `out` or impossible then. What happened goes to `rest`, if there is one. */
static state_t replay(struct shrinker *s, struct machine *m, const struct sequence *o, const bool *out, struct sequence *rest)
{
	const struct part *p = s->p;
	state_t state = p->model->initial(m);
	uint32_t n = 0;

	for (uint32_t i = 0; i < o->n; i++) {
		state_t next = out && out[o->op[i]] ? STATE_BAD : p->model->step(m, state, &p->ops[o->op[i]]);
		if (next == STATE_BAD)
			continue;
		state = next;
		if (rest)
			rest->op[n] = o->op[i];
		n++;
	}
	s->work += STEP_COST * ((uint64_t)o->n + REPLAY_BEGIN) + p->n + growth_cost(p, n);
	s->expired = s->opt->expired && s->opt->expired(s->opt->arg);
	if (rest)
		rest->n = n;
	return state;
}

static bool fits(const struct isolation *t, struct machine *m, state_t state)
{
	return t->s->p->model->step(m, state, &t->s->p->ops[t->misfit]) != STATE_BAD;
}

static bool fits_without(struct isolation *t, const bool *out)
{
	struct machine m;
	bool yes;

	machine_init(&m, t->s->p);
	yes = fits(t, &m, replay(t->s, &m, &t->order, out, NULL));
	machine_clear(&m);
	return yes;
}

static void mark(bool *set, const uint32_t *op, uint32_t n, bool to)
{
	for (uint32_t i = 0; i < n; i++)
		set[op[i]] = to;
}

static void keep_only(struct isolation *t, const struct sequence *o)
{
	memset(t->s->keep, 0, t->s->p->n);
	mark(t->s->keep, o->op, o->n, true);
	t->s->keep[t->misfit] = true;
}

static bool fails_with(struct isolation *t, const struct sequence *o)
{
	keep_only(t, o);
	return keep_fails(t->s);
}

/* After how many operations of the order the misfit is possible for the last time; NEVER: it never is. */
static uint32_t last_chance(const struct isolation *t, const struct sequence *o)
{
	const struct part *p = t->s->p;
	uint32_t last = NEVER;
	struct machine m;
	state_t state;

	machine_init(&m, p);
	state = p->model->initial(&m);
	for (uint32_t i = 0; i <= o->n; i++) {
		if (fits(t, &m, state))
			last = i;
		if (i < o->n)
			state = p->model->step(&m, state, &p->ops[o->op[i]]);
	}
	machine_clear(&m);
	return last;
}

/* The longest order of all but one operation. Returns how many completed ones it has. */
static uint32_t order_without(struct shrinker *s, uint32_t op, struct sequence *o)
{
	struct limits lim = test_limits(s, s->p);
	uint32_t *map = xnewn(uint32_t, s->p->n + 1), completed = 0;
	struct reason why;
	struct found f;
	struct part sub;
	bool by_monitor;

	memset(s->keep, true, s->p->n);
	s->keep[op] = false;
	part_sub(&sub, s->p, s->keep, map);
	decide(&sub, &lim, &f, &why, &by_monitor);
	if (f.verdict != LINEARIZABLE) {
		found_clear(&f);
		longest_order(s, &sub, &f);
	}
	for (o->n = 0; o->n < f.norder; o->n++) {
		o->op[o->n] = map[f.order[o->n]];
		completed += !sub.ops[f.order[o->n]].unknown;
	}
	found_clear(&f);
	part_sub_clear(&sub);
	free(map);
	return completed;
}

static bool sooner(const struct lop *a, const struct lop *b)
{
	return a->ret != b->ret ? a->ret < b->ret : a->op < b->op;
}

/* Completed operations whose turn it is after the order, as they returned. */
static uint32_t find_suspects(const struct part *p, const struct sequence *o, uint32_t *suspects)
{
	bool *in = xcalloc(p->n + 1, 1), *later = xcalloc(p->n + 1, 1);
	uint32_t n = 0;

	mark(in, o->op, o->n, true);
	for (size_t i = 0; i < p->nedges; i++)
		later[p->edges[i].to] |= !in[p->edges[i].from] && !p->ops[p->edges[i].from].unknown;
	while (n < MAX_SUSPECTS) {
		uint32_t best = NEVER;
		for (uint32_t i = 0; i < p->n; i++)
			if (!in[i] && !later[i] && !p->ops[i].unknown && (!n || p->ops[i].call <= p->ops[suspects[0]].ret) &&
			    (best == NEVER || sooner(&p->ops[i], &p->ops[best])))
				best = i;
		if (best == NEVER)
			break;
		suspects[n++] = best;
		in[best] = true;
	}
	free(in);
	free(later);
	return n;
}

struct reason first_stuck(const struct shrinker *s, const struct part *failing)
{
	uint32_t suspects[MAX_SUSPECTS];
	struct found f;
	bool any = longest_order(s, failing, &f) && find_suspects(failing, &(struct sequence){f.order, f.norder}, suspects);

	found_clear(&f);
	return (struct reason){.why = WHY_SEARCH, .value = VAL_NONE, .op = {any ? suspects[0] : 0}, .nop = any};
}

static void take_rest(struct isolation *t)
{
	struct sequence old = t->order;

	t->order = t->rest;
	t->rest = old;
}

/* Others may only wait for the misfit: it is `last`, or else the one without which most have an order. False: the budget ended. */
static bool find_misfit(struct isolation *t, uint32_t last)
{
	struct shrinker *s = t->s;
	uint32_t suspects[MAX_SUSPECTS], n, best = NEVER, most = 0;
	struct found f;

	longest_order(s, s->p, &f);
	for (; t->order.n < f.norder; t->order.n++)
		t->order.op[t->order.n] = f.order[t->order.n];
	found_clear(&f);
	n = find_suspects(s->p, &t->order, suspects);
	for (uint32_t i = 0; i < n && n > 1; i++) {
		t->misfit = suspects[i];
		if (t->misfit == last && fails_with(t, &t->order)) {
			suspects[0] = last;
			n = 1;
		}
	}
	for (uint32_t i = 0; i < n; i++) {
		uint32_t length = n > 1 ? order_without(s, suspects[i], &t->rest) : 0;
		t->misfit = suspects[i];
		if ((best == NEVER || length > most) && fails_with(t, &t->order)) {
			best = suspects[i];
			most = length;
		}
	}
	t->misfit = best;
	if (best != NEVER && last_chance(t, &t->order) == NEVER) { /* what it observed may come after it */
		order_without(s, best, &t->rest);
		if (last_chance(t, &t->rest) != NEVER && fails_with(t, &t->rest))
			take_rest(t);
	}
	return best != NEVER;
}

/* All since its last chance; or else one operation, or all but one. */
static bool guess_obstacles(struct isolation *t)
{
	enum { SHARE = 4 };
	const struct sequence *o = &t->order;
	uint32_t from = last_chance(t, o);

	if (from != NEVER) {
		mark(t->obstacle, o->op + from, o->n - from, true);
		return true;
	}
	for (uint32_t i = o->n; i-- > 0 && go_on(t->s, SHARE * t->s->work);)
		for (int others = 0; others < 2; others++) {
			mark(t->obstacle, o->op, o->n, others);
			t->obstacle[o->op[i]] = !others;
			if (fits_without(t, t->obstacle))
				return true;
		}
	return false;
}

/* Those of a chunk are no obstacles if the misfit can follow them. Were there any? */
static bool clear_chunks(struct isolation *t, uint32_t chunk)
{
	struct sequence *o = &t->rest;
	bool any = false;

	o->n = 0;
	for (uint32_t i = 0; i < t->order.n; i++)
		if (t->obstacle[t->order.op[i]])
			o->op[o->n++] = t->order.op[i];
	for (uint32_t from = 0; from < o->n && go_on(t->s, t->s->work); from += chunk) {
		uint32_t n = MIN(chunk, o->n - from);
		mark(t->obstacle, o->op + from, n, false);
		if (fits_without(t, t->obstacle))
			any = true;
		else
			mark(t->obstacle, o->op + from, n, true);
	}
	return any;
}

/* Leave out these, and what is impossible without them, if it fails as before. */
static bool leave(struct isolation *t, const uint32_t *op, uint32_t n)
{
	struct shrinker *s = t->s;
	struct machine m;
	state_t state;
	bool same;

	machine_init(&m, s->p);
	mark(t->out, op, n, true);
	state = replay(s, &m, &t->order, t->out, &t->rest);
	mark(t->out, op, n, false);
	same = !t->obstacle || fits(t, &m, replay(s, &m, &t->rest, t->obstacle, NULL));
	if (t->source != NEVER)
		same = user_could_return(&m, state, t->misfit, t->source);
	else if (same && t->same_state)
		same = state_of_key(&m, state, t->misfit) == state_of_key(&m, replay(s, &m, &t->order, NULL, NULL), t->misfit);
	machine_clear(&m);
	if (!same || !fails_with(t, &t->rest))
		return false;
	take_rest(t);
	return true;
}

static void leave_chunks(struct isolation *t, uint32_t chunk)
{
	for (uint32_t from = 0; from < t->order.n && go_on(t->s, 0);)
		if (!leave(t, t->order.op + from, MIN(chunk, t->order.n - from)))
			from += chunk;
}

/* Two of which one undoes the other, and neither needs the other; of a long order only those near to each other. */
static void leave_pairs(struct isolation *t)
{
	const struct sequence *o = &t->order;

	for (uint32_t apart = 1; apart < o->n && (apart - 1) * o->n < MAX_PAIRS; apart++)
		for (uint32_t i = 0; i + apart < o->n && go_on(t->s, 0);)
			i += !leave(t, (uint32_t[]){o->op[i], o->op[i + apart]}, 2);
}

static void leave_halves(struct isolation *t, const uint32_t *op, uint32_t n)
{
	if (!n || !go_on(t->s, 0) || leave(t, op, n) || n == 1)
		return;
	leave_halves(t, op, n / 2);
	leave_halves(t, op + n / 2, n - n / 2);
}

/* The state before each operation of the order, and behind the last; only to be compared with each other. */
static state_t *states_passed(const struct isolation *t)
{
	const struct part *p = t->s->p;
	state_t *state = xnewn(state_t, t->order.n + 1);
	struct machine m;

	machine_init(&m, p);
	state[0] = p->model->initial(&m);
	for (uint32_t i = 0; i < t->order.n; i++)
		state[i + 1] = p->model->step(&m, state[i], &p->ops[t->order.op[i]]);
	machine_clear(&m);
	return state;
}

/* Those that change nothing. */
static void leave_idle(struct isolation *t)
{
	uint32_t *op = xnewn(uint32_t, t->order.n + 1), n = 0;
	state_t *state = states_passed(t);

	for (uint32_t i = 0; i < t->order.n; i++)
		if (state[i] == state[i + 1])
			op[n++] = t->order.op[i];
	leave_halves(t, op, n);
	free(op);
	free(state);
}

/* Whatever leads from a state back to it in `least` steps or more. */
static void leave_cycles(struct isolation *t, uint32_t least)
{
	uint32_t n = t->order.n, *op = xmemdup(t->order.op, (n + 1) * sizeof *op);
	state_t *state = states_passed(t);
	struct map since = {0}; /* by state: 1 + where it was first */

	for (uint32_t i = 0; i <= n && go_on(t->s, 0); i++) {
		uint32_t from = (uint32_t)(uintptr_t)map_get(&since, state[i]) - 1;
		if (from != NEVER && i - from < least)
			continue;
		if (from != NEVER) {
			leave(t, op + from, i - from);
			map_clear(&since);
		}
		map_put(&since, state[i], (void *)(uintptr_t)(i + 1));
	}
	map_clear(&since);
	free(op);
	free(state);
}

static void find_source(struct isolation *t)
{
	struct machine m;
	state_t state;

	machine_init(&m, t->s->p);
	state = replay(t->s, &m, &t->order, NULL, NULL);
	for (uint32_t i = t->order.n; i-- > 0 && t->source == NEVER;)
		if (user_could_return(&m, state, t->misfit, t->order.op[i]))
			t->source = t->order.op[i];
	machine_clear(&m);
}

static void find_obstacles(struct isolation *t)
{
	t->same_state = true;
	t->obstacle = xcalloc(t->s->p->n + 1, 1);
	if (!guess_obstacles(t)) {
		free(t->obstacle);
		t->obstacle = NULL;
		if (part_of_key(t->s->p, t->misfit)->model->user)
			find_source(t);
		return;
	}
	leave_idle(t);
	/* Of operations that undo each other, each would seem an obstacle once the other is taken for one. */
	for (uint32_t least = t->order.n / 2; least > 1 && go_on(t->s, t->s->work); least /= 2)
		leave_cycles(t, least);
	if (t->order.n < SHORT)
		leave_pairs(t);
	t->same_state = false;
	for (uint32_t chunk = t->order.n / 2; chunk > 1; chunk /= 2)
		clear_chunks(t, chunk);
	while (clear_chunks(t, 1))
		;
}

static void leave_all(struct isolation *t)
{
	uint32_t before;

	do {
		before = t->order.n;
		t->s->undecided = false;
		leave_idle(t);
		for (uint32_t chunk = t->order.n / 2; chunk > 1; chunk = MIN(chunk, t->order.n) / 2) {
			leave_chunks(t, chunk);
			leave_cycles(t, chunk);
		}
		leave_chunks(t, 1);
		if (t->order.n == before)
			leave_pairs(t);
	} while (t->order.n < before);
}

bool isolate(struct shrinker *s, uint32_t last, uint32_t *misfit)
{
	uint32_t n = s->p->n;
	struct isolation t = {.s = s, .source = NEVER, .order.op = xnewn(uint32_t, n + 1), .rest.op = xnewn(uint32_t, n + 1),
	                      .out = xcalloc(n + 1, 1)};
	bool found = find_misfit(&t, last);

	memset(s->keep, true, n);
	if (found) {
		find_obstacles(&t);
		leave_all(&t);
		keep_only(&t, &t.order);
	}
	*misfit = t.misfit;
	free(t.order.op);
	free(t.rest.op);
	free(t.obstacle);
	free(t.out);
	return found && go_on(s, 0) && !s->undecided;
}
