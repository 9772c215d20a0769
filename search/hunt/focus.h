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

/*
 * Narrows *faults, which the user has allowed, for a retest. What remains are the kinds that the stored find needs, and
 * those that -faults names and that can act on a file of the find's faults.
 */
void focus_faults(const struct hunt_focus *focus, struct fault_config *faults);
/*
 * Narrows the targets of each kind of fault in *p for a retest, to the nodes that this kind hit in the stored find and
 * their replicas. It keeps all targets if such a node no longer exists.
 */
void focus_targets(const struct hunt_focus *focus, const struct fault_config *options, struct profile *p);
/* Returns whether one of the find's faults is aimed at a single message. */
bool focus_is_on_messages(const struct hunt_focus *focus);

/* ---- the second focus ---- */

/*
 * Removes the retested find's kinds of fault from *faults, which the user has allowed, so that the retest can try the
 * other kinds at the find's message or file. Returns false if that leaves nothing to try.
 */
bool focus_other_faults(const struct hunt_focus *focus, struct fault_config *faults);
/* Returns whether a fault of the find names a file, and the find has no power loss. */
bool focus_is_on_files(const struct hunt_focus *focus);
/*
 * Marks the classes of messages at which a retest tries other kinds of fault than its find had, by setting their member
 * `pinned`. They are the classes of the message that the find's fault hit, of the rest of that request and reply, and
 * of the links that its network faults hit.
 */
void focus_pin_classes(const struct hunt_focus *focus, const struct profile *p, struct message_classes *classes);
/* Returns whether a fault of the find names this file of the node. `path` may be a pattern, or empty. */
bool focus_has_file(const struct hunt_focus *focus, const struct profile *p, unsigned node, const char *path);

#endif
