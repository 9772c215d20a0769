/*
 * Narrows a hunt to what an earlier find needs. The user may never have meant the program to survive anything else, and
 * many bugs can have one symptom.
 */
#ifndef SEARCH_HUNT_FOCUS_H
#define SEARCH_HUNT_FOCUS_H

#include "search/dimension/dimension.h"
#include "search/hunt/faults/profile.h"

struct hunt_focus {
	unsigned dimensions; /* only their strategies get runs */
	struct candidate find;
};

/* Narrows the faults that the user has allowed to the find's kinds. */
void focus_faults(const struct hunt_focus *focus, struct fault_config *faults);
/* Gives each kind the nodes that the find names for it, and their replicas; or all, if such a node is gone. */
void focus_targets(const struct hunt_focus *focus, const struct fault_config *options, struct profile *p);
/* Whether one of the find's faults is aimed at a single message. */
bool focus_is_on_messages(const struct hunt_focus *focus);

#endif
