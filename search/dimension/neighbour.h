/*
 * The neighbours of a stored run. A change of the code shifts its timing, so the stored faults may miss a bug that is
 * still there. A close neighbour has the same faults with another seed, other times, other durations or other
 * occurrence counts. A distant one also has today's behaviours and timeouts, and varies all that the find needs.
 */
#ifndef SEARCH_DIMENSION_NEIGHBOUR_H
#define SEARCH_DIMENSION_NEIGHBOUR_H

#include "run/observed.h"
#include "search/dimension/bounds.h"
#include "trial/trial.h"

enum {
	NEIGHBOUR_STORED, /* the stored run itself */
	/* no fault fires; measures today's length and each trigger's occurrences */
	NEIGHBOUR_PROFILE,
	NEIGHBOUR_VARIED, /* the first number of the neighbours that are derived from those two runs */
};

/* What the neighbours are derived from. */
struct neighbourhood {
	const struct run_options *options; /* of the stored run */
	struct candidate stored;
	struct bounds bounds;
	unsigned needs;          /* the dimensions that the stored failure needs; see dimensions_needed() */
	uint64_t seed;           /* chooses the neighbours */
	struct plan profile;     /* the plan of NEIGHBOUR_PROFILE, with how often each trigger occurred */
	int64_t length_ns;       /* the virtual time of the longer of the first two runs */
	uint64_t calls;          /* the greater number of syscalls of those two runs */
	const int64_t *timeouts; /* those that today's code uses in a run without faults; may be NULL */
	unsigned ntimeouts;
	struct startup_end startup; /* of the start-up that most neighbours share; zero if they share none */
};

/*
 * Lets most neighbours repeat the stored run's start-up, which ends at `end`, and get their own seed only afterwards.
 * They can then continue from a snapshot. It does nothing if start-up is short, or if the failure may depend on it.
 * `applied` is the stored plan with its outcomes in today's code. Call it when around->calls is known.
 */
void neighbours_share_startup(struct neighbourhood *around, struct startup_end end, const struct plan *applied);

/*
 * Returns whether the stored plan has a power loss with lose= at a fixed time. Most runs that only shift that time miss
 * the unsynced operation, so the neighbours that vary more make the power loss wait for a sync instead.
 */
bool neighbours_wait_for_sync(const struct neighbourhood *around);
/*
 * Turns *out, a trial with the stored run's options, into the variation of that run with this number. A close variation
 * changes only the seed and the faults' times, durations or counts; with `is_distant`, all that the failure needs may
 * change. The same arguments give the same run.
 */
void neighbour_make(const struct neighbourhood *around, uint64_t number, bool is_distant, struct trial *out);
/*
 * Changes *c in the same way. It must be a copy of around->stored with its own plan and switches. A shrink uses this to
 * try a fix on the runs that a retest would make.
 */
void neighbour_vary(const struct neighbourhood *around, uint64_t number, bool is_distant, struct candidate *c);

#endif
