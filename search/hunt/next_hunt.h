/* The command that a hunt suggests when it has passed. */
#ifndef HUNT_NEXT_HUNT_H
#define HUNT_NEXT_HUNT_H

#include "engine/trial/settings.h"
#include "run/fault_tally.h"

/*
 * Appends the command: a longer hunt while this one still sees new behaviour, else one with a kind of fault that was
 * not tried.
 */
void next_hunt_command(const struct run_options *o, const struct fault_tally *faults, bool still_learns,
		       struct buf *out);

#endif
