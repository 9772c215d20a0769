/*
 * Narrows a hunt to what an earlier find needs. The user may never have meant the program to survive anything else, and
 * many bugs can have one symptom.
 *
 * An edit can also leave the bug to another kind of fault: a longer timeout outlasts a late reply, but a lost reply
 * still causes the retry. So a second focus has all other kinds that the user has allowed, but only at the find's
 * message or file, and only until each has been tried.
 */
#ifndef SEARCH_HUNT_FOCUS_H
#define SEARCH_HUNT_FOCUS_H

#include "search/dimension/dimension.h"
#include "search/hunt/faults/profile.h"

struct message_classes;

struct hunt_focus {
	unsigned dimensions; /* only their generators get runs */
	struct candidate find;
	bool at_sites; /* it is the second focus */
};

/* Narrows the faults that the user has allowed to the find's kinds, and the named kinds that can act on its file. */
void focus_faults(const struct hunt_focus *focus, struct fault_config *faults);
/* Gives each kind the nodes that the find names for it, and their replicas; or all, if such a node is gone. */
void focus_targets(const struct hunt_focus *focus, const struct fault_config *options, struct profile *p);
/* Whether one of the find's faults is aimed at a single message. */
bool focus_is_on_messages(const struct hunt_focus *focus);

/* ---- the second focus ---- */

/* Removes the find's kinds from the faults that the user has allowed. False if that leaves nothing to try. */
bool focus_other_faults(const struct hunt_focus *focus, struct fault_config *faults);
/* Whether the find has a file with crash states that its own kinds do not give. */
bool focus_is_on_files(const struct hunt_focus *focus);
/* Sets `pinned` in the first run's classes of the find's message, of the rest of that request and reply, and of its
 * links. */
void focus_pin_classes(const struct hunt_focus *focus, const struct profile *p, struct message_classes *classes);
/* Whether a fault of the find names this file of the node. `path` may be a pattern, or empty. */
bool focus_has_file(const struct hunt_focus *focus, const struct profile *p, unsigned node, const char *path);

#endif
