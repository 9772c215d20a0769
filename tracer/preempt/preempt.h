/*
 * Switches between calls: races in code that makes none. Each seed draws which kinds of places it uses:
 *
 * Steps: after a call that the seed draws, the thread is stepped up to a drawn number of accesses to memory that others could
 * know, and then gives way, right behind one: where a race can show.
 *
 * Points (points.h): places in the program's code count down a word of the clock page, which costs next to nothing; when as
 * many were passed as the seed has drawn, the thread gives way there or some accesses later. So a switch falls far behind a
 * call as easily as near to it.
 *
 * Probes (probes.h): the same by the processor's debug registers, in any code, at the cost of a stop for each hit. A seed that
 * has them has neither of the others.
 *
 * What is executed from the return of a call on is counted exactly, so the place is the same in every run of the seed, and no
 * performance counter is needed.
 */
#ifndef TRACER_PREEMPT_H
#define TRACER_PREEMPT_H

#include "run/config/preempt_level.h"

#include <stdbool.h>
#include <stdint.h>

struct proc;
struct sim;
struct task;

void preempt_init(struct sim *s);
/* Somebody else could meet the process's threads in memory. */
bool preempt_could_race(const struct sim *s, const struct proc *p);
/* Others can run, or one wakes up soon: else giving way changes nothing. */
bool preempt_matters(const struct sim *s);
/* How many accesses the thread, about to be let go, may make before it gives way; 0: it is let go as usual. */
unsigned preempt_draw(struct sim *s, struct task *t);

/* The count of points in the clock page, as it stands for the thread that runs. */
struct preempt_count {
	uint64_t turns; /* of threads so far */
	bool counts;    /* else it never comes to its end */
	bool edges;     /* of edges of an instrumented program (edges.h), which cost nothing more */
	bool far;       /* its end is no switch: it is drawn anew there, for a thread that makes no call */
	int64_t given;  /* what it was when it was last looked at */
	int64_t before; /* budget_passes when it was loaded */
	int64_t passed; /* since the thread's turn began */
};
/* The thread is about to run: how many points it may pass before it gives way. */
void preempt_load(struct sim *s, const struct task *t);
/* It has run: what it has passed is used up. */
void preempt_passed(struct sim *s);
/* Whether the thread has passed preemption points since their count was `left`, and that count will stop it. */
bool preempt_counts_down(const struct sim *s, int64_t left);
/* It spun: how much it has passed meanwhile depends on when that was noticed, so it does not matter. */
void preempt_spun(struct sim *s);
/* Its count is used up, in a stop at a point. It gives way there or some accesses later, or goes on; or *status is another stop. */
void preempt_point(struct sim *s, struct task *t, int *status);

/* It gives way where it stands: behind n of `unit` (a singular, which `of` follows), and then so many accesses. */
void preempt_switch(struct sim *s, struct task *t, int64_t n, const char *unit, const char *of, unsigned accesses);
/* For how long a preempted thread is kept from running: long enough, at times, for others to be born, work and end. */
int64_t preempt_hold_ns(struct sim *s);

/* Answers the call in which the thread is parked, and holds it right behind it. False: another stop came up, *status. */
bool task_hold(struct sim *s, struct task *t, int *status);

enum preempt_end {
	PREEMPT_SWITCH, /* it stands at the switch point */
	PREEMPT_CALL,   /* in a stop, about to make a call: let it go */
	PREEMPT_STOP,   /* another stop came up: *status */
};
/* Lets the thread (parked in a notification, or in a stop outside of any call) execute up to that many accesses. */
enum preempt_end preempt_step(struct sim *s, struct task *t, unsigned accesses, int *status);
/* Lets it execute so many instructions, for points.h to see where it goes. It never ends at a switch point. */
enum preempt_end preempt_look(struct sim *s, struct task *t, unsigned instructions, int *status);
/* The same for probes.h, out of the run's budget, which must have so many. */
enum preempt_end preempt_survey(struct sim *s, struct task *t, unsigned instructions, int *status);

#endif
