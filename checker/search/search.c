#include "checker/search/search_int.h"

#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

#define SKIPPED (1u << 31) /* in a trail: the unknown operation did not take effect */

static void unlink_entry(struct srch *s, uint32_t e)
{
	struct links *l = &s->list[e];

	s->list[l->prev].next = l->next;
	s->list[l->next].prev = l->prev;
}

/* Without real time only ready items are in the list; they enter it at the end. */
static void enter_list(struct srch *s, uint32_t i)
{
	uint32_t head = 2 * s->nitems;

	s->list[i] = (struct links){.prev = s->list[head].prev, .next = head};
	relink_entry(s, i);
}

static void take_item(struct srch *s, uint32_t i)
{
	unlink_entry(s, i);
	if (has_return(s, i))
		unlink_entry(s, s->nitems + i);
	add_to(s->bits, i);
	s->ndone += !s->optional[i];
	for (uint32_t k = s->succ_at[i]; k < s->succ_at[i + 1]; k++)
		if (!--s->npreds[s->succ[k]] && !s->p->realtime)
			enter_list(s, s->succ[k]);
}

static void untake_item(struct srch *s, uint32_t i)
{
	for (uint32_t k = s->succ_at[i + 1]; k-- > s->succ_at[i];)
		if (!s->npreds[s->succ[k]]++ && !s->p->realtime)
			unlink_entry(s, s->succ[k]);
	s->ndone -= !s->optional[i];
	take_out(s->bits, i);
	if (has_return(s, i))
		relink_entry(s, s->nitems + i);
	relink_entry(s, i);
}

static void take(struct srch *s, uint32_t id)
{
	s->trail[s->ntrail++] = id;
	id &= ~SKIPPED;
	if (id < s->nitems)
		take_item(s, id);
	else
		s->classes[id - s->nitems].used++;
}

static void untake_to(struct srch *s, uint32_t mark)
{
	while (s->ntrail > mark) {
		uint32_t id = s->trail[--s->ntrail] & ~SKIPPED;
		if (id < s->nitems)
			untake_item(s, id);
		else
			s->classes[id - s->nitems].used--;
	}
}

/*
 * Reads that are possible now take effect, and so does the only one that can ever take an element: whatever happens before it
 * does, happens behind it as well. Such operations may set others free, or make them possible: then look again.
 */
static void eager(struct srch *s, struct frame *f)
{
	uint32_t head = 2 * s->nitems, e, before;
	bool again;

	do {
		again = false;
		before = head;
		while ((e = s->list[before].next) < s->nitems) {
			const struct lop *l = lop_of(s, e);
			state_t next = STATE_BAD;
			s->looked++;
			if (s->at_once[e] && !s->npreds[e])
				next = s->p->model->step(&s->m, f->state, l);
			if (next == STATE_BAD) {
				before = e;
				continue;
			}
			take(s, e);
			f->pending = false;
			again |= next != f->state || s->succ_at[s->nitems] > 0;
			f->state = next;
		}
	} while (again);
}

/* Is the turn of a candidate of this order now, among the next CANDS after those that were tried? */
static bool in_turn(const struct srch *s, struct frame *f, uint64_t order)
{
	if (order < f->tried)
		return false;
	if (f->ncand < CANDS || order < s->cands[f->cand + f->ncand - 1].order)
		return true;
	f->more = true;
	return false;
}

static void add_cand(struct srch *s, struct frame *f, uint32_t id, state_t next, uint64_t order)
{
	uint32_t i;

	if (f->ncand == CANDS) { /* the last one comes later */
		f->more = true;
		f->ncand--;
		s->ncands--;
	}
	if (s->ncands == s->cands_cap) {
		s->cands_cap = s->cands_cap * 2 + 256;
		s->cands = xrealloc(s->cands, s->cands_cap * sizeof *s->cands);
	}
	for (i = s->ncands++; i > f->cand && s->cands[i - 1].order > order; i--)
		s->cands[i] = s->cands[i - 1];
	s->cands[i] = (struct cand){.id = id, .next = next, .order = order};
	f->ncand++;
}

static bool doomed(struct srch *s, state_t state, const struct lop *l)
{
	return s->p->model->doomed && !s->lim->spare && s->p->model->doomed(&s->m, state, l);
}

/* One operation as a candidate: where it is possible, and changes something or has to happen. */
static void try_cand(struct srch *s, struct frame *f, uint32_t id, uint64_t order)
{
	const struct lop *l = lop_of(s, id);
	state_t next;

	if ((f->pending && l->blind) || !in_turn(s, f, order))
		return;
	next = s->p->model->step(&s->m, f->state, l);
	if (next != STATE_BAD && (next != f->state || !l->unknown) && !doomed(s, next, l))
		add_cand(s, f, id, next, order);
}

/* Of the operations that can be next and are alike, the one that returns first. */
static void find_soonest(struct srch *s)
{
	uint32_t first = s->list[2 * s->nitems].next;

	for (uint32_t e = first; s->like && e < s->nitems; e = s->list[e].next)
		s->soonest[s->like[e]] = e;
	for (uint32_t e = first; s->like && e < s->nitems; e = s->list[e].next)
		if (lop_of(s, e)->ret < lop_of(s, s->soonest[s->like[e]])->ret)
			s->soonest[s->like[e]] = e;
}

/* The next CANDS candidates. */
static void gather(struct srch *s, struct frame *f)
{
	uint32_t head = 2 * s->nitems, e, bound, found = 0;

	f->cand = s->ncands;
	f->ncand = f->next = 0;
	f->more = false;
	find_soonest(s);
	for (e = s->list[head].next; e < s->nitems; e = s->list[e].next) {
		const struct lop *l = lop_of(s, e);
		s->looked++;
		if (s->npreds[e] || s->at_once[e] || (s->like && s->soonest[s->like[e]] != e))
			continue;
		if (s->optional[e] && in_turn(s, f, (uint64_t)NEVER << 32 | found))
			add_cand(s, f, e | SKIPPED, f->state, (uint64_t)NEVER << 32 | found);
		found++;
		try_cand(s, f, e, (uint64_t)l->ret << 32 | found++);
	}
	bound = e == head ? NEVER : lop_of(s, e - s->nitems)->ret;
	if (s->p->realtime)
		s->f->reached = MAX(s->f->reached, bound);
	for (uint32_t c = 0; c < s->nclasses; c++) {
		struct class *k = &s->classes[c];
		s->looked++;
		if (k->used < k->count && (!s->p->realtime || lop_of(s, s->nitems + c)->call <= bound))
			try_cand(s, f, s->nitems + c, (uint64_t)NEVER << 32 | found);
		found++;
	}
}

/* The state, as far as it matters for what can still come. */
static state_t compared_state(struct srch *s, state_t state)
{
	uint32_t e = s->list[2 * s->nitems].next;

	while (e < s->nitems)
		e = s->list[e].next;
	return e < 2 * s->nitems ? s->p->model->compared(&s->m, state, lop_of(s, e - s->nitems)) : state;
}

/* The configuration as words: state, window of the bit set, counts of the classes in use. */
static uint32_t make_key(struct srch *s, struct frame *f)
{
	uint32_t words = (s->nitems + 63) / 64, n = 0, *k = s->key;

	for (uint32_t i = f->trail; i < s->ntrail; i++)
		if ((s->trail[i] & ~SKIPPED) < s->nitems)
			f->hi = MAX(f->hi, (s->trail[i] & ~SKIPPED) / 64);
	while (f->lo < words && s->bits[f->lo] == UINT64_MAX)
		f->lo++;
	k[n++] = s->p->model->compared ? compared_state(s, f->state) : f->state;
	k[n++] = f->lo << 1 | f->pending;
	k[n++] = 0; /* how many words of the bit set follow */
	for (uint32_t w = f->lo; w <= f->hi && w < words; w++) {
		k[n++] = (uint32_t)s->bits[w];
		k[n++] = (uint32_t)(s->bits[w] >> 32);
	}
	while (n > 3 && !k[n - 1])
		n--;
	k[2] = n - 3;
	for (uint32_t c = 0; c < s->nclasses; c++)
		if (s->classes[c].used) {
			k[n++] = c;
			k[n++] = s->classes[c].used;
		}
	return n;
}

static uint32_t trail_lop(struct srch *s, uint32_t i, uint32_t *used)
{
	uint32_t id = s->trail[i];
	const struct class *c;

	if (id < s->nitems)
		return s->item[id];
	c = &s->classes[id - s->nitems];
	return s->members[c->first + used[id - s->nitems]++];
}

static void keep_trail(struct srch *s)
{
	uint32_t *used = xnewn(uint32_t, s->nclasses + 1);

	s->f->order = xrealloc(s->f->order, (s->ntrail + 1) * sizeof *s->f->order);
	s->f->norder = 0;
	for (uint32_t i = 0; i < s->ntrail; i++) {
		if (!(s->trail[i] & SKIPPED))
			s->f->order[s->f->norder++] = trail_lop(s, i, used);
	}
	free(used);
}

/* Enter the configuration of the last frame. false: seen before, or stuck. */
static bool enter(struct srch *s, struct frame *f)
{
	uint32_t n;

	s->looked = 0;
	eager(s, f);
	if (s->ndone > s->best) {
		s->best = s->ndone;
		if (s->lim->deepest && s->ndone < s->nrequired)
			keep_trail(s);
	}
	if (s->ndone == s->nrequired)
		return true;
	n = make_key(s, f);
	if (!confcache_add(&s->cache, s->key, n)) {
		/* Cheaper than a new one, but not for nothing: wide histories come to each of theirs dozens of times. */
		s->visited += (++s->again % SEEN_TO_ONE == 0) + s->looked / LOOKED_TO_ONE;
		return false;
	}
	gather(s, f);
	s->visited += 1 + s->looked / LOOKED_TO_ONE;
	return true;
}

static bool out_of_budget(struct srch *s)
{
	size_t used = states_bytes(&s->m.st) + s->cands_cap * sizeof *s->cands + s->frames_cap * sizeof *s->frames;
	bool now_and_then = s->visited >= s->look_again;

	if (s->visited >= s->lim->configs)
		return true;
	if (now_and_then)
		s->look_again = s->visited + 1024;
	for (uint32_t i = 0; now_and_then && s->m.subs && i < s->p->nsubs; i++)
		used += states_bytes(&s->m.subs[i].st);
	if (used > s->lim->memory / 2) {
		s->f->out_of_memory = true;
		return true;
	}
	if (now_and_then && s->lim->expired && s->lim->expired(s->lim->arg)) {
		s->f->out_of_time = true;
		return true;
	}
	return false;
}

static struct frame *push_frame(struct srch *s)
{
	if (s->nframes == s->frames_cap) {
		s->frames_cap = s->frames_cap * 2 + 64;
		s->frames = xrealloc(s->frames, s->frames_cap * sizeof *s->frames);
	}
	s->frames[s->nframes] = (struct frame){0};
	return &s->frames[s->nframes++];
}

static enum verdict run(struct srch *s)
{
	struct frame *f = push_frame(s), *child;

	f->state = s->p->model->initial(&s->m);
	enter(s, f);
	while (s->nframes) {
		struct cand *c;
		if (s->ndone == s->nrequired)
			return LINEARIZABLE;
		f = &s->frames[s->nframes - 1];
		if (f->next == f->ncand) {
			s->ncands = f->cand;
			if (f->more && !out_of_budget(s)) {
				f->tried = s->cands[f->cand + f->ncand - 1].order + 1;
				s->looked = 0;
				gather(s, f);
				s->visited += s->looked / LOOKED_TO_ONE;
				continue;
			}
			if (f->more)
				return UNDECIDED;
			s->nframes--;
			untake_to(s, f->trail);
			continue;
		}
		if (out_of_budget(s))
			return UNDECIDED;
		c = &s->cands[f->cand + f->next++];
		child = push_frame(s);
		f = child - 1;
		child->state = c->next;
		child->trail = s->ntrail;
		child->lo = f->lo;
		child->hi = f->hi;
		child->cand = s->ncands;
		child->pending = c->id & SKIPPED ? f->pending : s->blind && lop_of(s, c->id)->unknown;
		take(s, c->id);
		enter(s, child);
	}
	return NOT_LINEARIZABLE;
}

/* What follows for any order, in copies of the operations and edges: maybe the verdict. */
static void narrow_part(struct machine *m, struct part *p, struct found *f)
{
	struct edge *edges = xnewn(struct edge, p->nedges + 1);

	f->verdict = UNDECIDED;
	p->ops = p->n ? xmemdup(p->ops, p->n * sizeof *p->ops) : NULL;
	if (p->nedges)
		memcpy(edges, p->edges, p->nedges * sizeof *edges);
	p->edges = edges;
	if (!p->realtime || p->nedges)
		saturate(p, f);
	if (f->verdict == UNDECIDED && p->realtime && p->model->narrow && !p->model->narrow(m, p))
		f->verdict = NOT_LINEARIZABLE;
}

static void search_narrowed(struct srch *s)
{
	search_build(s);
	s->nrequired -= s->lim->spare;
	confcache_init(&s->cache, s->lim->memory / 2);
	s->f->verdict = run(s);
	if (s->f->verdict == LINEARIZABLE)
		keep_trail(s);
	s->f->visited = s->visited;
	s->f->left = s->nrequired - s->best;
	confcache_clear(&s->cache);
	free(s->item);
	free(s->list);
	free(s->bits);
	free(s->classes);
	free(s->members);
	free(s->npreds);
	free(s->succ_at);
	free(s->succ);
	free(s->optional);
	free(s->at_once);
	free(s->like);
	free(s->soonest);
	free(s->trail);
	free(s->frames);
	free(s->cands);
	free(s->key);
}

void search(const struct part *p, const struct limits *lim, struct found *f)
{
	struct part narrow = *p;
	struct srch s = {.p = &narrow, .lim = lim, .f = f};

	*f = (struct found){0};
	machine_init(&s.m, &narrow);
	if (lim->spare) { /* what follows for an order of all operations need not hold for one of some */
		search_narrowed(&s);
		machine_clear(&s.m);
		return;
	}
	narrow_part(&s.m, &narrow, f);
	if (f->verdict == UNDECIDED)
		search_narrowed(&s);
	machine_clear(&s.m);
	free(narrow.ops);
	free(narrow.edges);
}

void found_clear(struct found *f)
{
	free(f->order);
	*f = (struct found){0};
}
