/*
 * Finds the processes that spin. A *futile* syscall looks at descriptors, moves no data and returns without waiting,
 * like a select() whose ready socket is never read, or a read() at EOF. A thread spins if it never blocks, and nearly
 * all its syscalls on descriptors are futile. It may still answer requests in between.
 *
 * A *spin* belongs to a process, because a runtime may move the loop from one thread to another.
 */
#ifndef TRACER_SCENARIO_LEFTOVER_SPINNING_H
#define TRACER_SCENARIO_LEFTOVER_SPINNING_H

#include "base/map.h"

struct call;
struct finding;
struct proc;
struct sim;

/* All zero is the start of a run. */
struct spinning {
	struct map by_thread;  /* struct spinning_thread, by tid */
	struct map by_process; /* struct spin, by pid */
};

/*
 * Observes a completed syscall. Returns true, once for each spin, if its process has now spun for long enough to be
 * suspect. It delays the threads of a spin that spinning_slow_down() has marked.
 */
bool spinning_after_call(struct spinning *all, struct call *c, int64_t result);
/*
 * Marks the spin of the syscall's process, and takes the thread's stack. Its futile syscalls then take ever more
 * virtual time, so that the run can afford to go on for minutes.
 */
void spinning_slow_down(struct spinning *all, struct call *c);
/*
 * Returns whether the process is still in a marked spin, and has been for `least_ns` since the last fault. If so, and
 * `out` is not NULL, fills *out.
 */
bool spinning_lasts(const struct spinning *all, const struct sim *s, const struct proc *p, int64_t least_ns,
		    struct finding *out);
/* Frees what is known about a process that is about to end. */
void spinning_forget(struct spinning *all, const struct proc *p);

#endif
