/* The command that a hunt suggests when it has passed. */
#ifndef HUNT_NEXT_HUNT_H
#define HUNT_NEXT_HUNT_H

#include "run/fault_tally.h"
#include "search/hunt/hunt.h"

enum hunt_progress { HUNT_LEARNS, HUNT_SLOWS, HUNT_AT_PLATEAU };

/*
 * Appends the command: a longer hunt while this one still sees new behaviour, else one with a kind of fault that was
 * not tried. If no kind is left, it is a longer hunt again, or nothing at a plateau.
 */
void next_hunt_command(const struct hunt_options *hunt, const struct fault_tally *faults, enum hunt_progress progress,
		       struct buf *out);

#endif
