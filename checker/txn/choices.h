/*
 * The chosen orders of pairs of runs, with conflict-driven learning as in a SAT solver. A pair becomes a variable only
 * when it enters a learned set, so the quadratic number of pairs costs nothing.
 */
#ifndef CHECKER_TXN_CHOICES_H
#define CHECKER_TXN_CHOICES_H

#include "checker/txn/accesses.h"

#include "base/map.h"

/* Run `first` precedes run `second`. */
struct choice {
	uint32_t first, second;
	uint32_t depth;   /* the number of guesses up to this choice; 0: the history alone forces it */
	uint32_t reasons; /* its first index in choices.reasons: the earlier choices that force it */
	uint32_t literal; /* 2 * variable + direction, or NIL */
	bool marked;
};

struct pair_variable {
	uint32_t run[2];     /* in direction d, run[d] is the first */
	uint32_t choice;     /* NIL: open */
	numbers watchers[2]; /* by direction: learned sets */
};

struct choices {
	ARRAY_OF(struct choice) made;
	numbers reasons;
	uint32_t depth;
	numbers cause; /* argument and result: choices that force another, or that contradict each other */
	ARRAY_OF(struct pair_variable) variables;
	struct map variable_of; /* by pair of runs: variable + 1 */
	numbers learned;        /* sets of literals that cannot all hold: the length, two watched ones, the others */
	uint64_t steps;
};

void choices_guess(struct choices *c, uint32_t first, uint32_t second);
/* Makes a choice that c->cause forces. */
void choices_force(struct choices *c, uint32_t first, uint32_t second);
/* Makes the choices that choice i forces by the learned sets. Returns false on a contradiction, left in c->cause. */
bool choices_propagate(struct choices *c, uint32_t i);
/*
 * Learns from the contradiction in c->cause, takes back guesses and reverses one choice, which is then the last one.
 * Calls undone() for each choice taken back. Returns false if the contradiction depends on no guess.
 */
bool choices_backjump(struct choices *c, void (*undone)(void *arg, const struct choice *choice), void *arg);
size_t choices_memory(const struct choices *c);
void choices_clear(struct choices *c);

#endif
