/* The counters of a link in run_result.links. */
#ifndef RUN_LINK_COUNTS_H
#define RUN_LINK_COUNTS_H

#include "netsim/path.h"

#include <stddef.h>

/* Members of the object, and how they are said. */
static const struct count {
	const char *name, *said;
	size_t at; /* in struct link */
} counts[] = {
	{"lost", "lost", offsetof(struct link, lost)},
	{"duplicated", "doubled", offsetof(struct link, duplicated)},
	{"reordered", "held back", offsetof(struct link, reordered)},
	{"overflowed", "without room in its queue", offsetof(struct link, overflowed)},
};

#endif
