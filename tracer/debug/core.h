/* Core files (core(5)): written as "core" into the directory of a process that a signal ends with one, if RLIMIT_CORE allows. */
#ifndef TRACER_CORE_H
#define TRACER_CORE_H

#include <stdbool.h>

struct sim;
struct proc;

/* The process is about to be killed, and every thread of it stands still. True: the wait status says that there is a core. */
bool core_dump(struct sim *s, struct proc *p);

#endif
