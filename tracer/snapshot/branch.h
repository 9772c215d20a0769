/*
 * Takes snapshots of the running simulation, and continues from them (docs/design/snapshots.md). In a run without
 * run_config.family these functions do nothing, except that branch_end() may hash the files.
 */
#ifndef TRACER_BRANCH_BRANCH_H
#define TRACER_BRANCH_BRANCH_H

#include <stdbool.h>
#include <stdint.h>

struct call;
struct err;
struct proc;
struct sim;
struct task;

/* Before the run opens any file, and before anything is traced or printed. */
void branch_init(struct sim *s);
/* After the template has started. */
void branch_begin(struct sim *s);
/*
 * Between two steps, if sim.branching is set: takes the snapshot that is due. It then returns once more for each branch
 * of that snapshot, in a new process and with a new sim.cfg. False: the run has been abandoned.
 */
bool branch_step(struct sim *s);
/* After the loop. -1: the run has been abandoned, and its state is not fit to be reported. */
int branch_check(struct sim *s, struct err *e);
/* After the result is filled in. */
void branch_end(struct sim *s);
/* Ends the guests and spares the snapshots. False: there is nothing to spare, and it has done nothing. */
bool branch_kill_guests(struct sim *s);

/* A memfd to map in place of the anonymous memory that these arguments of mmap ask for, or -1. */
int branch_anonymous_file(struct sim *s, const uint64_t arg[6]);
/* The thread has mapped the file `fd` shared at `address`. Only if sim.branching is set. */
void branch_mapped_shared(struct task *t, int fd, uint64_t address);
void branch_copy_template(struct sim *s);

/* Each of these abandons the run if the event could have another outcome in a straight run. */
void branch_call_failed(const struct call *c, int64_t result); /* only if sim.branching is set */
void branch_before_exec(struct sim *s, const struct proc *p);
void branch_maps_shown(struct sim *s, const struct proc *p);

#endif
