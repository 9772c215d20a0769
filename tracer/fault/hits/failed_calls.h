/*
 * Writes run_result.failed_calls, in a run with run_config.disk_stacks. To give each failed syscall the when= that
 * selects it, this counts the syscalls on each file from the start of the run.
 */
#ifndef TRACER_FAULT_HITS_FAILED_CALLS_H
#define TRACER_FAULT_HITS_FAILED_CALLS_H

#include <stdint.h>

struct call;
struct fault;

/* Must see each syscall before the faults do. */
void failed_calls_count(struct call *c);
/* `what` is as in "fails with EIO". `room` is the free space with which a write is short, and otherwise 0. */
void failed_calls_add(const struct fault *f, struct call *c, const char *what, uint64_t room);
/* The last component of the syscall's path, printable, for the caller to free; NULL if it has none. */
char *failed_call_file(struct call *c);

#endif
