/*
 * Writes run_result.failed_calls, in a run with run_config.disk_stacks. To give each failed syscall the when= that
 * selects it, this counts the syscalls on each file from the start of the run.
 */
#ifndef TRACER_FAULT_HITS_FAILED_CALLS_H
#define TRACER_FAULT_HITS_FAILED_CALLS_H

#include <stdint.h>

struct call;
struct fault;

/* Counts the syscall for its file, if the plan has a disk error for it. Call it before faults see the syscall. */
void failed_calls_count(struct call *c);
/*
 * Records a syscall that a disk fault has hit, with its stack. `what` describes the result, as in "fails with EIO".
 * `room` is the free space that made a write short, and otherwise 0.
 */
void failed_calls_add(const struct fault *f, struct call *c, const char *what, uint64_t room);
/* Returns the printable base name of the syscall's path, which the caller frees; or NULL if it has no path. */
char *failed_call_file(struct call *c);

#endif
