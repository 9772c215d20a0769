/* How a search continues the earlier ones of its command: their corpus, the next seed, and the total of their work. */
#ifndef HUNT_MEMORY_MEMORY_H
#define HUNT_MEMORY_MEMORY_H

#include "run/secrets/values.h"
#include "search/hunt/corpus.h"
#include "search/hunt/hunt.h"
#include "search/hunt/memory/programs.h"

struct totals {
	uint64_t runs, hunts;
};

/* All zero is closed. */
struct memory {
	struct corpus corpus; /* without a path, there is none */
	char *root;           /* the directory of all commands */
	struct buf opening;   /* a message with the seed that it has chosen; or empty */

	/* Private. */
	struct secrets secrets;
	struct corpus ledger; /* has one record, with the members below */
	struct programs programs;
	struct tried_counts tried;
	struct totals total, saved; /* the latter is this hunt's part of it */
	bool counts;
	const char *changed; /* the file of the programs whose change has ended that; or NULL */
	int64_t save_ms;
};

/*
 * Opens the corpus that the options ask for, and may replace *seed. `shared` is the default corpus of a shard, or NULL.
 * Returns 0, or -1 with *e. An unusable corpus is an error only if the user has named it.
 */
int memory_open(struct memory *m, struct hunt_options *o, const char *shared, uint64_t *seed, struct err *e);
/* Takes the run without faults that has passed, before the search does. */
void memory_begin(struct memory *m, const struct run_options *o, struct trial *first);
/* Takes every run, after the search. `done` is the number of the hunt's runs. */
void memory_add_run(struct memory *m, const struct run_result *res, uint64_t done);
/* After the last run. Appends a line with the total to `out`, unless that is NULL. */
void memory_conclude(struct memory *m, uint64_t done, struct buf *out);
void memory_close(struct memory *m);

#endif
