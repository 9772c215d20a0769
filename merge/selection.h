/* Decides which attempts and runs a merge counts, and checks that they belong to one sweep. */
#ifndef MERGE_SELECTION_H
#define MERGE_SELECTION_H

#include "base/strvec.h"
#include "store/journal/attempt.h"

struct selection {
	bool hunt;
	bool suite; /* the shards ran `simrun flaky`; `runs` then has the last state of each test */
	bool fails_on_likely;
	bool needs_match; /* `simrun flaky` was given -until-output */
	uint64_t shards;
	/* the attempt that counts for each shard, from index 0; NULL if it is missing */
	const struct attempt **counted;
	const struct journal_run **runs; /* in the order of the report */
	size_t nruns;
	struct strvec notes; /* messages about retried shards and about differences between machines */
};

/*
 * Chooses which of the shards' journals in `list`, and which of their runs, the report counts, and stores them in *s.
 * The list must not be empty, and must outlive *s. Returns 0, or -1 with *e. The caller clears *s in either case.
 */
int selection_make(struct selection *s, struct attempts *list, struct err *e);
void selection_clear(struct selection *s);

#endif
