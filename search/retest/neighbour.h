/*
 * The neighbours of a stored run. A change of the code shifts its timing, so the stored faults may miss a bug that is
 * still there. A neighbour has the same faults with another seed, other times, other durations or other occurrence
 * counts.
 */
#ifndef CLI_RETEST_NEIGHBOUR_H
#define CLI_RETEST_NEIGHBOUR_H

#include "search/pin/subject.h"
#include "engine/threads/stall_place.h"
#include "engine/trial/trial.h"

enum {
	NEIGHBOUR_STORED,  /* the stored run itself */
	NEIGHBOUR_PROFILE, /* no fault fires: shows how long today's code runs, and how often each trigger occurs */
	NEIGHBOUR_VARIED,  /* the first of those that are derived from these two */
};

/* What the neighbours are derived from. */
struct neighbourhood {
	const struct subject *subject;
	uint64_t seed;       /* chooses the neighbours */
	struct plan profile; /* as NEIGHBOUR_PROFILE applied it */
	int64_t length_ns;   /* of the longer of the first two runs */

	/* From these numbers on, neighbours search as a hunt does; 0: none does. */
	uint64_t first_with_preempt;
	uint64_t first_with_new_stall;
	struct stall_places places; /* in today's code */
};

/* Changes a trial of the subject to the neighbour. The same arguments give the same neighbour. */
void neighbour_make(const struct neighbourhood *around, uint64_t number, struct trial *out);
/* Changes a trial of the subject, which must have a stall, to the stored run without that. */
void neighbour_without_stall(const struct neighbourhood *around, struct trial *out);
/* Takes the places for stalls from such a run. Returns whether it has any. */
bool neighbour_learn_places(struct neighbourhood *around, const struct trial *observed);

#endif
