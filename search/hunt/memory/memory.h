/* How a search continues the earlier ones of its command: their corpus, the next seed, and the total of their work. */
#ifndef HUNT_MEMORY_MEMORY_H
#define HUNT_MEMORY_MEMORY_H

#include "masking/values.h"
#include "search/hunt/corpus.h"
#include "search/hunt/hunt.h"
#include "search/hunt/memory/programs.h"

struct totals {
	uint64_t runs, hunts;
};

/* A hunt's link to the earlier hunts of its command. A zeroed one is closed. */
struct memory {
	struct corpus corpus; /* its path is NULL if the hunt has no corpus */
	char *root;           /* the directory with the corpora of all commands */
	struct buf opening;   /* the opening message, with the seed that was chosen; or empty */

	/* The members below are private to memory.c. */
	struct secrets secrets;
	struct corpus ledger; /* has one record, which stores `programs`, `tried` and `total` */
	struct programs programs;
	struct tried_counts tried;
	struct totals total, saved; /* the work of all hunts, and the part that this hunt has added */
	bool counts;                /* this hunt's work still counts towards the total */
	const char *changed;        /* the file whose change has ended the counting; or NULL */
	int64_t save_ms;
};

/*
 * Opens the corpus that the options ask for. If the user has given no seed, it may set *seed to the next one that no
 * hunt of this command has used. `shared` is the default corpus of a shard, or NULL. Returns 0, or -1 with *e. An
 * unusable corpus is an error only if the user has named it.
 */
int memory_open(struct memory *m, struct hunt_options *o, const char *shared, uint64_t *seed, struct err *e);
/*
 * Identifies the programs from the passing first run, and loads what earlier hunts have tried on them. Call it before
 * the search sees that run.
 */
void memory_begin(struct memory *m, const struct run_options *o, struct trial *first);
/*
 * Adds the files that a run has read or executed to those by which later hunts recognise the same programs. When that
 * is due, it also saves what the hunt has tried, and removes old records from the corpus. Call it after the search has
 * seen the run. `done` is the number of the hunt's runs.
 */
void memory_add_run(struct memory *m, const struct run_result *res, uint64_t done);
/*
 * Saves what the hunt has tried in the corpus, after the last run. Unless `out` is NULL, it appends a line with the
 * total runs and hunts since the programs last changed.
 */
void memory_conclude(struct memory *m, uint64_t done, struct buf *out);
void memory_close(struct memory *m);

#endif
