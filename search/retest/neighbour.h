/*
 * The neighbours of a stored run. A change of the code shifts its timing, so the stored faults may miss a bug that is
 * still there. A close neighbour has the same faults with another seed, other times, other durations or other
 * occurrence counts. A distant one also has today's behaviours and timeouts, and varies all that the find needs.
 */
#ifndef CLI_RETEST_NEIGHBOUR_H
#define CLI_RETEST_NEIGHBOUR_H

#include "engine/trial/trial.h"
#include "search/dimension/bounds.h"
#include "search/hunt/faults/profile.h"
#include "search/pin/subject.h"

enum {
	NEIGHBOUR_STORED,  /* the stored run itself */
	NEIGHBOUR_PROFILE, /* no fault fires: shows how long today's code runs, and how often each trigger occurs */
	NEIGHBOUR_VARIED,  /* the first of those that are derived from these two */
};

/* What the neighbours are derived from. */
struct neighbourhood {
	const struct subject *subject;
	struct candidate stored;
	struct bounds bounds;
	unsigned needs;              /* dimensions_needed() */
	uint64_t seed;               /* chooses the neighbours */
	struct plan profile;         /* as NEIGHBOUR_PROFILE applied it */
	int64_t length_ns;           /* the greater of the first two runs */
	uint64_t calls;              /* likewise */
	const struct profile *today; /* of the hunt's run without faults; may be NULL */
};

/* Whether a stored power loss has a fixed time, which most close neighbours miss. Distant ones wait for a sync. */
bool neighbours_wait_for_sync(const struct neighbourhood *around);
/* Changes a trial of the subject to the neighbour. The same arguments give the same neighbour. */
void neighbour_make(const struct neighbourhood *around, uint64_t number, bool is_distant, struct trial *out);

#endif
