/*
 * Threads that wait without making a call: a loop that reads memory until another thread changes it.
 *
 * Nothing in such a loop enters the supervisor, so a watchdog of real time stops a thread that has run for long and steps
 * it. It is called a pure spin only if its full state recurs: every register, and every byte that it stored to. Then
 * nothing but another thread can end the loop, and the thread is left at the state of the loop that is least in the order
 * of (address, general registers, memory, other registers): the same one, however late the watchdog came. So real time
 * decides when a spin is noticed, but nothing that a guest can see.
 *
 * Detours (detour.h) are no part of that state, so that it is the same whether or not there are any. What the thread has
 * passed of counting sites is forgotten at the loop's least state, for it depends on when the watchdog came. A loop that
 * passes counting points (points.h) is no spin until their count is used up, which is exact.
 */
#ifndef TRACER_SPIN_H
#define TRACER_SPIN_H

struct sim;
struct task;

enum spin {
	SPIN_NO,   /* it computes; the thread is in a stop */
	SPIN_YES,  /* at the loop's least state */
	SPIN_STOP, /* another stop came up on the way: *status */
};

enum spin spin_examine(struct sim *s, struct task *t, unsigned steps, int *status);
/* The same at a moment that wall-clock time chose. It ends with SPIN_NO where a site's counter has priority (count.h). */
enum spin spin_sample(struct sim *s, struct task *t, unsigned steps, int *status);

#endif
