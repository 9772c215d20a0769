/* Shares the cost of a hunt among the shapes of its runs. An expensive shape gets fewer runs, not more time. */
#ifndef HUNT_FAULTS_MIX_H
#define HUNT_FAULTS_MIX_H

#include <stdbool.h>
#include <stdint.h>

enum shape {
	SHAPE_EPISODES,    /* faults of many kinds, spread over the run */
	SHAPE_CRASH_POINT, /* restarts at many occurrences of one class of syscalls */
	SHAPE_BURST,       /* outages of several nodes that overlap or follow closely */
	SHAPE_OUTAGE,      /* one fault that outlasts every timeout, and often the workload */
	SHAPE_MILD,        /* only what a healthy production system has */
	SHAPE_EXTENSION,   /* the beginning of a kept run, with faults at one of its new events */
	SHAPES,
};

struct mix {
	double spent[SHAPES]; /* in runs without faults, divided by the shape's share */
	double mild_share;    /* the others add up to 100; 0: the options allow no such run */
};

/* The shape that is furthest below its share. It is charged one run at once, so that parallel runs differ. */
enum shape mix_choose(struct mix *m, bool can_extend);
/* The same for a shape that the caller has chosen. */
enum shape mix_take(struct mix *m, enum shape shape);
/* Corrects that charge after a run that has executed `calls` syscalls. Its cost counts `factor` times. */
void mix_settle(struct mix *m, enum shape shape, uint64_t calls, uint64_t calls_without_faults, double factor);

#endif
