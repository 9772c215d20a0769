/* Decides which attempts and runs a merge counts, and checks that they belong to one sweep. */
#ifndef CLI_SHARD_SELECTION_H
#define CLI_SHARD_SELECTION_H

#include "base/strvec.h"
#include "search/merge/attempt.h"

struct selection {
	bool hunt;
	bool suite; /* of `simrun flaky`; then `runs` has the last state of each test */
	bool fails_on_likely;
	bool needs_match; /* that command had -until-output */
	uint64_t shards;
	const struct attempt **counted;  /* of each shard, from index 0; NULL: it is missing */
	const struct journal_run **runs; /* in the order of the report */
	size_t nruns;
	struct strvec notes; /* on retries and differing machines */
};

/* The list must not be empty, and must outlive *s. 0, or -1 with *e. Clear *s in either case. */
int selection_make(struct selection *s, struct attempts *list, struct err *e);
void selection_clear(struct selection *s);

#endif
