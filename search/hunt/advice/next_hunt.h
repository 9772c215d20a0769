/* The command that a hunt suggests when it has passed. */
#ifndef HUNT_NEXT_HUNT_H
#define HUNT_NEXT_HUNT_H

#include "run/fault_tally.h"
#include "search/hunt/hunt.h"

/*
 * Appends the command to suggest next: a longer hunt if this one `is_incomplete`, and otherwise one with a kind of
 * fault that was not tried. If no kind is left, it is a longer hunt again. Returns the reason for the choice, as a
 * static clause. Sets *has_untried unless the command is only a larger sample.
 */
const char *next_hunt_command(const struct hunt_options *hunt, const struct fault_tally *faults, bool is_incomplete,
			      bool *has_untried, struct buf *out);

#endif
