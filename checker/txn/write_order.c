/*
 * The topological order is a witness once no two runs of a key overlap in it. So only pairs that overlap need a choice,
 * whose edges repair the order locally. Forced choices come first: if one order of a pair closes a cycle, the other one
 * holds. Then the open pairs are guessed, and a cycle takes back the guesses that caused it.
 */
#include "checker/txn/write_order.h"

#include <stdlib.h>

enum { POLL_STEPS = 1 << 20, INFERENCE_WIDTH = 4 };

struct search {
	struct polygraph *p;
	struct topo *g;
	struct choices *c;
	struct order_budget *budget;
	struct write_run *run;
	uint32_t *runs_at, *runs_of; /* by node, in CSR form: the runs whose extent depends on its position */
	numbers pending;             /* slots whose run may overlap the next one */
	bool *is_pending;
	numbers open;     /* slots that inference left overlapping */
	uint32_t applied; /* the choices whose edges are in the graph */
	uint32_t next_rw; /* RULE_VIEW: where the check of rw edges resumes */
	uint64_t next_poll;
};

static uint32_t nodes_of_run(const struct polygraph *p, const struct write_run *r, uint32_t node[4])
{
	uint32_t n = 0;

	node[n++] = commit_node(p, r->first);
	if (p->split)
		node[n++] = start_node(p, r->first);
	if (r->last != r->first)
		node[n++] = commit_node(p, r->last);
	if (r->readers != NIL)
		node[n++] = r->readers;
	return n;
}

static void index_runs(struct search *s)
{
	uint32_t node[4];

	s->runs_at = xnewn(uint32_t, s->g->n + 1);
	for (uint32_t r = 0; r < s->p->runs.n; r++)
		for (uint32_t k = nodes_of_run(s->p, &s->run[r], node); k-- > 0;)
			s->runs_at[node[k]]++;
	for (uint32_t v = 0; v < s->g->n; v++)
		s->runs_at[v + 1] += s->runs_at[v];
	s->runs_of = xnewn(uint32_t, s->runs_at[s->g->n] + 1);
	for (uint32_t r = 0; r < s->p->runs.n; r++)
		for (uint32_t k = nodes_of_run(s->p, &s->run[r], node); k-- > 0;)
			s->runs_of[--s->runs_at[node[k]]] = r;
}

static void revisit(struct search *s, uint32_t slot)
{
	if (slot >= s->p->runs.n || s->is_pending[slot])
		return;
	s->is_pending[slot] = true;
	*ARRAY_ADD(s->pending) = slot;
}

/* The earliest run is visited first, so that consecutive choices concern the same part of the history. */
static void revisit_all(struct search *s)
{
	uint32_t *at = nil_array(s->g->n);

	for (uint32_t v = 0; v < s->g->n; v++)
		at[s->g->pos[v]] = v;
	for (uint32_t i = s->g->n; i-- > 0;)
		for (uint32_t k = s->runs_at[at[i]]; k < s->runs_at[at[i] + 1]; k++)
			if (commit_node(s->p, s->run[s->runs_of[k]].first) == at[i])
				revisit(s, s->run[s->runs_of[k]].slot);
	free(at);
}

static uint64_t steps(const struct search *s)
{
	return s->g->steps + s->c->steps;
}

static bool exhausted(struct search *s)
{
	const struct limits *l = s->budget->limits;

	if (steps(s) > s->budget->steps) {
		s->budget->exhausted = "budget";
	} else if (steps(s) >= s->next_poll) {
		s->next_poll = steps(s) + POLL_STEPS;
		if (choices_memory(s->c) + s->g->added.n * sizeof *s->g->added.at > MIN(l->memory, (size_t)4 << 30))
			s->budget->exhausted = "memory";
		else if (l->expired && l->expired(l->arg))
			s->budget->exhausted = "timeout";
	}
	return s->budget->exhausted != NULL;
}

/* Sets the cause to the choices on the path that was found to node v. */
static void blame_path(struct search *s, uint32_t v)
{
	s->c->cause.n = 0;
	for (; v != NIL; v = s->g->node[v].parent)
		if (s->g->node[v].via != NIL)
			*ARRAY_ADD(s->c->cause) = s->g->added.at[s->g->node[v].via].choice;
}

static bool closes_cycle(struct search *s, struct gedge e)
{
	if (e.from == NIL || !topo_reaches(s->g, e.to, e.from, NIL))
		return false;
	blame_path(s, e.from);
	return true;
}

/* Chooses that b precedes a if the opposite closes a cycle. */
static bool force_reverse(struct search *s, uint32_t a, uint32_t b)
{
	const struct write_run *x = &s->run[a], *y = &s->run[b];
	bool ww_implied = !s->p->split && x->readers != NIL; /* the last writer precedes its readers */

	if (!closes_cycle(s, rw_edge(s->p, x, y)) && (ww_implied || !closes_cycle(s, ww_edge(s->p, x, y))))
		return false;
	choices_force(s->c, b, a);
	return true;
}

static bool add_edge_of_choice(struct search *s, struct gedge e, uint32_t choice)
{
	if (!topo_add(s->g, e, choice)) {
		blame_path(s, e.from);
		*ARRAY_ADD(s->c->cause) = choice;
		s->p->closing = e;
		return false;
	}
	for (uint32_t i = 0; i < s->g->moved.n; i++) {
		uint32_t v = s->g->moved.at[i];
		for (uint32_t k = s->runs_at[v]; k < s->runs_at[v + 1]; k++) {
			revisit(s, s->run[s->runs_of[k]].slot);
			revisit(s, s->run[s->runs_of[k]].slot - 1);
		}
	}
	return true;
}

/* Adds the edges of the next choice. Returns false on a contradiction. */
static bool apply(struct search *s)
{
	uint32_t i = s->applied++;
	const struct write_run *a = &s->run[s->c->made.at[i].first], *b = &s->run[s->c->made.at[i].second];

	s->p->closing.from = NIL;
	if (a->readers != NIL && s->p->rule != RULE_VIEW && !add_edge_of_choice(s, rw_edge(s->p, a, b), i))
		return false;
	return add_edge_of_choice(s, ww_edge(s->p, a, b), i) && choices_propagate(s->c, i);
}

static bool is_chosen(struct search *s, uint32_t a, uint32_t b)
{
	const struct topo *g = s->g;

	for (uint32_t k = g->node[commit_node(s->p, s->run[a].last)].first_out; k != NIL; k = g->added.at[k].next_out) {
		const struct choice *x = &s->c->made.at[g->added.at[k].choice];
		s->c->steps++;
		if (x->first == a && x->second == b)
			return true;
	}
	return false;
}

static uint32_t position(const struct search *s, uint32_t run)
{
	return s->g->pos[commit_node(s->p, s->run[run].first)];
}

static bool needs_choice(struct search *s, uint32_t a, uint32_t b)
{
	return s->run[a].key == s->run[b].key && overlap(s->p, &s->run[a], &s->run[b]) >= 0 &&
	       (s->p->rule != RULE_VIEW || !is_chosen(s, a, b));
}

/* Looks for a forced order between the run in a slot and the next few that it overlaps. */
static void infer(struct search *s, uint32_t slot)
{
	uint32_t a = s->p->sorted[slot];

	for (uint32_t i = slot + 1; i < s->p->runs.n && i <= slot + INFERENCE_WIDTH; i++) {
		uint32_t b = s->p->sorted[i];
		if (!needs_choice(s, a, b) || position(s, b) < position(s, a))
			break;
		if (force_reverse(s, a, b) || force_reverse(s, b, a)) {
			revisit(s, slot);
			return;
		}
	}
	*ARRAY_ADD(s->open) = slot;
}

/* Guesses the order that moves the runs the least, unless it closes a cycle. */
static void guess(struct search *s, uint32_t a, uint32_t b)
{
	bool keep = overlap(s->p, &s->run[a], &s->run[b]) <= overlap(s->p, &s->run[b], &s->run[a]);

	if (!force_reverse(s, keep ? a : b, keep ? b : a))
		choices_guess(s->c, keep ? a : b, keep ? b : a);
}

/* Compares the run in a slot with the next one. Makes at most one choice. */
static void visit_slot(struct search *s, uint32_t slot, bool may_guess)
{
	uint32_t *sorted = s->p->sorted, a = sorted[slot], b = sorted[slot + 1];

	s->c->steps += 2;
	if (slot + 1 == s->p->runs.n || s->run[a].key != s->run[b].key)
		return;
	if (position(s, a) > position(s, b)) {
		sorted[s->run[b].slot = slot] = b;
		sorted[s->run[a].slot = slot + 1] = a;
		revisit(s, slot);
		revisit(s, slot + 1);
		revisit(s, slot - 1);
	} else if (needs_choice(s, a, b)) {
		if (may_guess) {
			revisit(s, slot);
			guess(s, a, b);
		} else {
			infer(s, slot);
		}
	} else if (may_guess && s->p->rule == RULE_VIEW && !is_chosen(s, a, b)) {
		choices_guess(s->c, a, b); /* its ww edge may complete a cycle with an rw edge */
	}
}

/* RULE_VIEW: looks for an rw edge whose head reaches its tail. */
static bool find_single_rw_cycle(struct search *s)
{
	uint32_t known = s->p->known_rw.n, n = known + s->c->made.n;

	for (uint32_t i = 0; i < n && !exhausted(s); i++, s->next_rw++, s->c->steps++) {
		const struct choice *x;
		s->next_rw %= n;
		x = s->next_rw < known ? NULL : &s->c->made.at[s->next_rw - known];
		s->p->closing =
			x ? rw_edge(s->p, &s->run[x->first], &s->run[x->second]) : s->p->known_rw.at[s->next_rw];
		if (!closes_cycle(s, s->p->closing))
			continue;
		if (x)
			*ARRAY_ADD(s->c->cause) = s->next_rw - known;
		return true;
	}
	return false;
}

static void undone(void *arg, const struct choice *choice)
{
	struct search *s = arg;

	if (s->p->rule == RULE_VIEW)
		revisit(s, s->run[choice->first].slot);
}

/* Runs until no slot is pending. Without guesses, ORDER_FOUND only means that no contradiction came up. */
static enum order_outcome settle(struct search *s, bool may_guess)
{
	while (!exhausted(s)) {
		if (s->applied < s->c->made.n) {
			if (apply(s))
				continue;
		} else if (s->pending.n) {
			uint32_t slot = s->pending.at[--s->pending.n];
			s->is_pending[slot] = false;
			visit_slot(s, slot, may_guess);
			continue;
		} else if (s->p->rule != RULE_VIEW || !find_single_rw_cycle(s)) {
			return s->budget->exhausted ? ORDER_UNDECIDED : ORDER_FOUND;
		}
		if (!choices_backjump(s->c, undone, s))
			return ORDER_IMPOSSIBLE;
		s->applied = s->c->made.n - 1;
		topo_undo(s->g, s->applied);
	}
	return ORDER_UNDECIDED;
}

static enum order_outcome infer_then_guess(struct search *s)
{
	enum order_outcome outcome;
	uint32_t before;

	revisit_all(s);
	do {
		before = s->c->made.n;
		while (s->open.n)
			revisit(s, s->open.at[--s->open.n]);
		outcome = settle(s, false);
		/* A round that forces less than one in 64 open pairs costs more than it saves the search. */
	} while (outcome == ORDER_FOUND && s->c->made.n - before > s->open.n / 64);
	if (outcome != ORDER_FOUND)
		return outcome;
	revisit_all(s);
	return settle(s, true);
}

enum order_outcome find_write_order(struct polygraph *p, struct choices *c, struct order_budget *budget)
{
	struct search s = {.p = p, .g = &p->g, .c = c, .budget = budget, .run = p->runs.at};
	uint32_t overlapping = natural_order(p);
	enum order_outcome outcome;

	budget->exhausted = NULL;
	if (!overlapping && p->rule != RULE_VIEW)
		return ORDER_FOUND;
	topo_prepare(s.g);
	if (overlapping == NIL)
		return ORDER_IMPOSSIBLE;
	index_runs(&s);
	s.is_pending = xnewn(bool, p->runs.n + 1);
	outcome = infer_then_guess(&s);
	budget->steps -= MIN(budget->steps, steps(&s));
	free(s.runs_at);
	free(s.runs_of);
	free(s.pending.at);
	free(s.is_pending);
	free(s.open.at);
	return outcome;
}
