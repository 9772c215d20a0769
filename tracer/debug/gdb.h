/* Hands a guest to gdb. */
#ifndef TRACER_DEBUG_GDB_H
#define TRACER_DEBUG_GDB_H

struct err;
struct sim;

/* The run is over; gdb gets the process that cfg->gdb names, until it quits. */
int gdb_hand_over(struct sim *s, struct err *e);

#endif
