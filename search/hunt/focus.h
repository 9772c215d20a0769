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
	unsigned dimensions; /* only the generators of these dimensions get runs */
	struct candidate find;
	bool at_sites; /* this is the second focus: other kinds, only at the find's message or file */
};

/* Narrows the faults that the user has allowed to the find's kinds, and the named kinds that can act on its file. */
void focus_faults(const struct hunt_focus *focus, struct fault_config *faults);
/*
 * Narrows each kind's targets in *p to the find's nodes for it and their replicas; or keeps all if such a node is gone.
 */
void focus_targets(const struct hunt_focus *focus, const struct fault_config *options, struct profile *p);
/* Returns whether one of the find's faults is aimed at a single message. */
bool focus_is_on_messages(const struct hunt_focus *focus);

/* ---- the second focus ---- */

/* Removes the find's kinds from the faults that the user has allowed. Returns false if that leaves nothing to try. */
bool focus_other_faults(const struct hunt_focus *focus, struct fault_config *faults);
/* Returns whether a fault of the find names a file, and the find has no power loss. */
bool focus_is_on_files(const struct hunt_focus *focus);
/*
 * Sets `pinned` in the classes that the second focus tries: those of the find's message, of the rest of that request
 * and reply, and of the links that its network faults hit.
 */
void focus_pin_classes(const struct hunt_focus *focus, const struct profile *p, struct message_classes *classes);
/* Returns whether a fault of the find names this file of the node. `path` may be a pattern, or empty. */
bool focus_has_file(const struct hunt_focus *focus, const struct profile *p, unsigned node, const char *path);

#endif
