/* The settings `scope` and `then` of the kinds that make a disk fail. */
#ifndef TRACER_FAULT_DATA_H
#define TRACER_FAULT_DATA_H

#include "tracer/fault/fault_engine.h"

/* Learns from any syscall which files a node writes. A branch of the run may add a fault that needs them. */
void fault_note_data(struct call *c);
/* Whether these settings or max_down keep the fault from a syscall that it has matched. */
bool fault_spares_call(const struct fault *f, struct call *c);
/* These two inform tracer/process/fail_stop.h: a fault has acted on the syscall; a message is sent. */
void fault_note_disk_error(struct call *c);
void fault_note_exchange(const struct faults *fs, const struct message_place *m);

#endif
