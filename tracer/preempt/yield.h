/* Takes the CPU from a thread between two syscalls. */
#ifndef TRACER_PREEMPT_YIELD_H
#define TRACER_PREEMPT_YIELD_H

#include <stdbool.h>
#include <stdint.h>

struct sim;
struct task;

/* It stands at a switch point between calls; `far` says how far it has come. */
void dispatch_preempt(struct sim *s, struct task *t, const char *far);
void dispatch_spin(struct sim *s, struct task *t);       /* it stands at its loop's least state */
/* It has passed counting sites often enough, which was so much work (vtime.h). */
void dispatch_turn(struct sim *s, struct task *t, int64_t work_ns);

/* The scheduler has picked the thread. */
void spin_picked(struct sim *s, struct task *t);
/* The supervisor has written guest memory between two time slices, which may end a spin loop. */
void spin_memory_changed(struct sim *s);
/* The number of threads that wait for the next turn of a busy wait. */
unsigned spin_waiters(const struct sim *s);
/* No spin loop can end unless another thread runs. */
bool spinners_are_stuck(struct sim *s);
/* The wall-clock limit has expired. True, with a hint: the thread has yielded in a loop or looped for long. */
bool yield_hint_timeout(struct sim *s, const struct task *t);

#endif
