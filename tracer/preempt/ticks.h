/* Injects the ticks of run/ticks.h. docs/design/time.md gives the reasons for their rates. */
#ifndef TRACER_PREEMPT_TICKS_H
#define TRACER_PREEMPT_TICKS_H

struct sim;
struct task;

/* After load_clock(): makes the thread's next clock read a syscall, if that could get a tick. */
void ticks_load(struct sim *s, struct task *t);
/* The thread has entered a syscall, whose cost is charged. A tick makes it busy before the syscall is performed. */
void ticks_before_call(struct sim *s, struct task *t);

#endif
