/* simrun why: continues a failing run from successive moments with fresh randomness (docs/guides/why.md). */
#ifndef CLI_WHY_WHY_H
#define CLI_WHY_WHY_H

#include "search/why/curve.h"
#include "engine/engine.h"
#include "engine/rundir/rundir.h"

#include <stdio.h>

enum { WHY_FIRST_MOMENTS = 8 }; /* evenly spaced; the others narrow an interval */

struct why_options {
	struct run_options *run; /* loaded from the run directory */
	uint64_t samples;        /* for each moment */
	uint64_t max_moments;
	int64_t from_ns; /* the first moment */
	uint64_t seed;   /* chooses the samples */
	bool keep_later; /* faults and switches after the moment stay */
};

struct why {
	/* Set by the caller. */
	struct why_options *o;
	struct plan plan; /* as recorded; later with the outcomes of the repeated run */
	json_t *recorded; /* recorded_failure_read(); owned */
	struct engine en;

	/* Of the stored run, made once more: */
	uint64_t seed, hash;
	int64_t end_ns, real_ms;
	struct failure failure;
	int64_t *switch_ns; /* when each switch first held a thread; -1: never */
	int trace_fd;

	struct curve curve;
	struct moment schedules; /* samples from the start with other policies, if all with the stored one failed */
	uint64_t runs;
};

/* Samples in the current directory. Returns 0, also after a signal once there is a moment; or -1 with w->en.e. */
int why_run(struct why *w, const struct rundir_record *rec);
void why_clear(struct why *w);

/* ---- why_command.c ---- */

/* `word` is seed-N or a path. Returns the exit status, and sets *sig if a signal ended the sampling. */
int why_command(const char *word, struct why_options *o, int *sig);

/* ---- why_report.c ---- */

/* The contents of why.json. */
json_t *why_json(const struct why *w);
/* `result` is what why_json() has returned. */
void why_print(const struct why *w, const json_t *result, FILE *out);

#endif
