/* simrun why: continues a failing run from successive moments with fresh randomness (docs/guides/debugging.md). */
#ifndef SEARCH_WHY_WHY_H
#define SEARCH_WHY_WHY_H

#include "engine/engine.h"
#include "search/why/curve.h"
#include "store/rundir/rundir.h"

#include <stdio.h>

enum { WHY_FIRST_MOMENTS = 8 }; /* this many moments are evenly spaced; later ones narrow an interval */

struct why_options {
	struct run_options *run; /* loaded from the run directory */
	uint64_t samples;        /* for each moment */
	uint64_t max_moments;
	int64_t from_ns; /* the first moment */
	uint64_t seed;   /* chooses the samples */
	bool keep_later; /* samples keep the faults and context switches that come after the moment */
};

struct why {
	/* Set by the caller. */
	struct why_options *o;
	struct plan plan; /* the recorded faults; run_baseline() adds their outcomes */
	json_t *recorded; /* recorded_failure_read(); owned */
	struct engine en;

	/* The results of repeating the stored run: */
	uint64_t seed, hash;
	int64_t end_ns, real_ms;
	struct failure failure;
	int64_t *switch_ns; /* the time at which each planned context switch first suspended a thread; -1 if never */
	int trace_fd;

	struct curve curve;
	/* samples from time 0 under other scheduling policies; taken only if all others failed */
	struct moment schedules;
	uint64_t runs;
};

/*
 * Repeats the stored run in the current directory. Then continues it with fresh randomness from several points in time,
 * and records in w->curve how often it still fails. Returns 0, or -1 with w->en.e. After a signal it returns 0 if the
 * runs from at least one point are complete.
 */
int why_run(struct why *w, const struct rundir_record *rec);
void why_clear(struct why *w);

/* ---- why_command.c ---- */

/*
 * Runs `simrun why` on the stored run `word`, which is seed-N or a path. Returns the exit status, and sets *sig if a
 * signal ended the sampling.
 */
int why_command(const char *word, struct why_options *o, int *sig);

/* ---- why_report.c ---- */

/* Returns a new reference to the contents of why.json. */
json_t *why_json(const struct why *w);
/* Prints the report as text. `result` is the value that why_json() returned. */
void why_print(const struct why *w, const json_t *result, FILE *out);

#endif
