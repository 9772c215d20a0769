/*
 * Loops of PAUSEs in the guests' code (delay.h), whose PAUSE an undefined instruction replaces (hwrand.h). Such a loop is a short sleep
 * that costs processor time: the thread traps, all passes are made at once, and others run until it is over. So whoever waits
 * for another thread with pauses between two looks lets that one go on, at moments that depend on nothing but what was executed.
 */
#ifndef TRACER_PAUSE_H
#define TRACER_PAUSE_H

#include <stdbool.h>

struct sim;
struct task;

/* The thread has trapped: was it one of these? Then it waits for its moment to be over. */
bool pause_trap(struct sim *s, struct task *t);

#endif
