/*
 * Whether a thread that goes round in a loop can leave it by itself.
 *
 * It is stepped until its path repeats. What differs between two rounds (a counter, what is made from it) is followed
 * through one round: if no branch and no address depends on it, every further round is like the last, for ever, unless
 * another thread stores to memory that the loop reads. Then the loop waits: a fact about the program, which holds on every
 * machine and at every load. A loop that computes ends by what it has computed, so its branches depend on what differs.
 *
 * What is not understood (strings, the x87, system calls) is not proven.
 */
#ifndef TRACER_WAIT_PROOF_H
#define TRACER_WAIT_PROOF_H

#include <stdbool.h>
#include <stdint.h>

struct count_held;
struct sim;
struct task;

struct wait_proof {
	bool waits;
	bool pure;       /* nothing differs between two rounds, as far as looked at: see spin.h */
	bool logged;     /* a runtime's hooks have added to the log of a profile */
	unsigned period; /* instructions of one round, of one that waits */
	unsigned steps;  /* instructions executed */
	unsigned each;   /* instructions from one pass at `site` to the next, where passes are nearest to each other; 0: unknown */
	unsigned passes; /* at `site` */
	unsigned atomics; /* atomic instructions executed */
	uint64_t work, least_work; /* of the guest's own instructions: see busy_work_of() */
	int status;      /* 0, or the other stop that came up: as of pt_wait() */
};

enum { PROOF_STEPS_MAX = 4096 };

struct wait_question {
	uint64_t site;
	unsigned steps;                  /* at most PROOF_STEPS_MAX */
	bool far;                        /* up to 65,536 instructions, to know `each` */
	const struct count_held *sample; /* the counters, if wall-clock time chose the moment; else NULL */
};

/*
 * Executes up to some thousand instructions of the thread, which is in a stop outside of any call and held (count_hold()). One
 * that waits is left at the lowest address of its loop.
 */
void wait_proof(struct sim *s, struct task *t, const struct wait_question *q, struct wait_proof *out);

#endif
