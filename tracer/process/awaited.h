/*
 * Whether the script waits for a process. A shell's syscalls do not say which child it waits for, so these functions
 * infer that from the order of its children.
 */
#ifndef TRACER_PROCESS_AWAITED_H
#define TRACER_PROCESS_AWAITED_H

#include <stdbool.h>

struct proc;
struct sim;

bool proc_is_shell(const struct proc *p);
/* Returns whether each process from the driver down to the parent of `p` is blocked until its newest child ends. */
bool driver_waits_for(const struct sim *s, const struct proc *p);

/*
 * Returns whether the process is the root of a named node, and its shell is not waiting. Its exit should then take a
 * moment, because a shell's `wait` for a job that has already ended makes no syscall.
 */
bool awaited_is_undecided(const struct sim *s, const struct proc *p);
/* Notes that a process has ended. With the next function, it maintains nodehost.exit.was_awaited. */
void awaited_note_end(struct sim *s, const struct proc *p);
/* Notes that `parent` has got the status of the child that it knows as `pid`. */
void awaited_note_collected(struct sim *s, const struct proc *parent, int pid);

#endif
