/* Which files are a node's data. Disk errors with scope=data hit only those. */
#ifndef TRACER_FAULT_FAULT_DATA_H
#define TRACER_FAULT_FAULT_DATA_H

struct call;

/* Returns whether the syscall acts on a file that its node has opened for writing, or has renamed. */
bool call_is_about_data(struct call *c);

#endif
