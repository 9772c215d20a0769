/* A search at work: shared by what prepares it (search_build.c) and what runs it (search.c). */
#ifndef CHECKER_SEARCH_INT_H
#define CHECKER_SEARCH_INT_H

#include "checker/search/confcache.h"
#include "checker/search/search.h"

/* Entries of the list of events: the call of item i is i, its return n + i; HEAD is 2n. */
struct links {
	uint32_t prev, next;
};

struct frame {
	state_t state;
	uint32_t cand, ncand, next; /* candidates: in srch.cands */
	uint32_t trail;             /* length of the trail at entry */
	uint32_t lo, hi;            /* words of the bit set: below lo all ones, above hi all zeros */
	bool pending;               /* an unknown operation changed the state and nothing has observed it */
	bool more;                  /* there are candidates after these */
	uint64_t tried;             /* the order of the last candidate of those before these, + 1 */
};

struct cand {
	uint32_t id;  /* item, or nitems + class */
	state_t next;
	uint64_t order; /* of trying: by return, then as they were found */
};

/* Unknown operations with equal arguments and no edges: the first `used` of them have taken effect. */
struct class {
	uint32_t first, count, used; /* in srch.members */
};

/* A configuration in which many operations could be next takes longer: so many entries looked at count as one more. */
enum { SEEN_TO_ONE = 8, LOOKED_TO_ONE = 128, CANDS = 64 };

struct srch {
	const struct part *p;
	const struct limits *lim;
	struct machine m;
	uint32_t nitems, nrequired, ndone;
	uint32_t *item; /* lop of each item */
	struct links *list;
	uint64_t *bits;
	struct class *classes;
	uint32_t nclasses, *members;
	uint32_t *npreds, *succ_at, *succ; /* edges between items */
	bool *optional, *at_once; /* at_once: where it is possible it takes effect at once (eager()) */
	uint32_t *like, *soonest; /* items with equal arguments and results have a number; and by that, the one to try */
	uint32_t *trail; /* items and classes in the order in which they took effect */
	uint32_t ntrail;
	struct frame *frames;
	uint32_t nframes, frames_cap;
	struct cand *cands;
	uint32_t ncands, cands_cap;
	struct confcache cache;
	uint32_t *key;
	bool blind; /* some operation is blind: `pending` matters */
	uint64_t visited; /* as the budget counts: SEEN_TO_ONE that were seen before are one */
	uint64_t again, looked, look_again;
	uint32_t best; /* most required operations done at once */
	struct found *f;
};

static inline const struct lop *lop_of(const struct srch *s, uint32_t id)
{
	const struct class *c;

	if (id < s->nitems)
		return &s->p->ops[s->item[id]];
	c = &s->classes[id - s->nitems];
	return &s->p->ops[s->members[c->first + c->used]];
}

static inline void relink_entry(struct srch *s, uint32_t e)
{
	struct links *l = &s->list[e];

	s->list[l->prev].next = e;
	s->list[l->next].prev = e;
}

static inline bool has_return(const struct srch *s, uint32_t i)
{
	return s->p->realtime && s->p->ops[s->item[i]].ret != NEVER;
}

/* Items, classes, edges and the list of events, from s->p. */
void search_build(struct srch *s);

#endif
