/*
 * A side job is work that a source does beside its own trials, such as explaining a failure. It is ordinary sequential
 * code on a stack of its own. When it calls engine_run(), it is suspended until the engine's one loop has made those
 * runs. So a side job can wait for its turn before any run, and every supervisor starts from the engine's own stack.
 *
 * Other side jobs and the source's own functions run while one waits, so it must not keep pointers into arrays that
 * they may move.
 */
#ifndef ENGINE_SIDE_JOB_H
#define ENGINE_SIDE_JOB_H

#include <stdint.h>

/* What some runs have taken. */
struct spent {
	uint64_t runs;
	uint64_t cost_us; /* by run_cost_us() */
	int64_t real_ms;
};

struct side_job {
	struct spent spent; /* by its runs so far */

	/* Private to the engine. */
	struct round *round; /* the call of engine_run() in which it waits; NULL before its start */
	struct side_stack *stack;
};

/* Returns a new side job, which will call `work`. The engine frees it when that function has returned. */
struct side_job *side_job_new(void (*work)(void *ctx), void *ctx);
/* Frees a side job that has not begun, or that has ended. */
void side_job_free(struct side_job *job);
/* Returns the side job whose code is executing, or NULL if the caller is on the engine's stack. */
struct side_job *side_job_current(void);

/* ---- for engine.c ---- */

/* Executes the job's code until it suspends itself or ends. In the second case, this function frees the job. */
void side_job_resume(struct side_job *job);
/* Suspends the current side job, and returns when side_job_resume() continues it. */
void side_job_suspend(void);

#endif
