/*
 * Fails a run whose faults have left something behind that the test does not notice: broken connections that are never
 * closed (dead_sockets.h), or a thread that spins (spinning.h).
 *
 * A proof needs stacks, and must change the run: it slows down a spinning thread, and goes on after the test. So a
 * first attempt only counts, and engine/leftover_check.c repeats it if it has a suspicion (enum leftover_check). If the
 * suspicion is refuted, the result is that of an unchanged run, so a run that passes never has another hash.
 */
#ifndef TRACER_SCENARIO_LEFTOVER_LEFTOVER_H
#define TRACER_SCENARIO_LEFTOVER_LEFTOVER_H

#include <stdint.h>

struct call;
struct proc;
struct sim;
struct symptom;

/* Starts to watch the run, unless it is a stored run of an earlier release, or needs no such check. */
void leftovers_init(struct sim *s);
/* Observes a syscall that has its result and has not yet returned. */
void leftovers_after_call(struct call *c, int64_t result);
/* Checks a process that is about to end, and still has its descriptors. */
void leftovers_proc_ending(struct sim *s, const struct proc *p);
/*
 * Checks all processes when the test has ended without a failure. Returns true if the run must go on to settle a
 * suspicion; the caller must then not end it.
 */
bool leftovers_prolong_run(struct sim *s);
/* Returns the symptom of a run with CLASS_LEAK or CLASS_SPIN, without its key. */
const struct symptom *leftovers_symptom(const struct sim *s);
/* Asks for an unchanged attempt if this one was changed and has found nothing. Call it when the event loop ends. */
void leftovers_end(struct sim *s);
/* Asks for an attempt that examines the suspicious sockets of a passing run. Call it after all other checks. */
void leftovers_result(struct sim *s);

#endif
