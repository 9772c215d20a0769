/* -explore crashes: every point of a run at which power can be lost, and every state that a disk can be in then. */
#ifndef TRACER_EXPLORE_H
#define TRACER_EXPLORE_H

#include "trial/settings.h"

/* Runs, reports; the exit status. */
int explore_crashes(struct run_options *o);

#endif
