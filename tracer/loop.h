/* The event loop of a run. */
#ifndef TRACER_LOOP_H
#define TRACER_LOOP_H

struct sim;

void sim_loop(struct sim *s);

#endif
