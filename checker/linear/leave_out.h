/* What can be left out of a history so that, had it been linearizable, it would still be. */
#ifndef CHECKER_LEAVE_OUT_H
#define CHECKER_LEAVE_OUT_H

#include "checker/linear/linear.h"

/* Who observes a value, or touches an element. */
struct seen {
	uint64_t what;
	uint32_t lop;
};

struct leaving {
	const struct part *p;
	const bool *keep;  /* what is left; it changes while this is in use, but nothing comes that was not there at first */
	struct seen *seen; /* sorted */
	size_t nseen;
	bool indexed;
	bool copies; /* of elements that were put in more than once: leave out one, not all */
	uint32_t *readers, nreaders, *seen_by; /* without index: who may observe; who did, when it was last looked at */
	uint32_t *all, nall; /* operations whose result depends on every other one's */
	uint32_t *after, *before; /* locks: the owner's next operation, and the one before; NEVER: none */
	bool *alone;         /* locks: no earlier operation of its owner overlaps it */
	uint32_t *unknown;   /* locks: the call of the owner's first operation of unknown outcome, by operation */
	uint32_t last_return; /* of all operations left that did return */
	uint32_t nputs;       /* elements put in by them */
	uint32_t last_read;  /* counters: when the last of the reads that are left ends */
	uint32_t *writes, nwrites; /* registers: those that are left, if they are few */
	uint32_t *group, n;  /* result: what goes */
	uint64_t work;       /* operations looked at */
};

void leaving_init(struct leaving *l, const struct part *p, const bool *keep);
void leaving_clear(struct leaving *l);
/* What is left has changed by much: find out again what is found out only now and then. */
void leaving_refresh(struct leaving *l);
/* Can operation i be left out? Then `group` has it and what must go with it. */
bool leave_out(struct leaving *l, uint32_t i);
/* Does an operation that was there at first, and is left, observe what i wrote, or touch its element? */
bool is_observed(struct leaving *l, uint32_t i);
/* Does one return its very value? */
bool is_told(struct leaving *l, uint32_t i);

#endif
