/*
 * Moves a replay forwards and backwards. A supervisor only runs forwards, so the timeline goes back by starting a new
 * one, from a snapshot if it can, and running it to the position (run/debug_link.h).
 */
#ifndef ADAPTERS_GDB_TIMELINE_H
#define ADAPTERS_GDB_TIMELINE_H

#include "run/debug_link.h"
#include "trial/worker.h"

struct position {
	uint64_t moment;
	int tid;         /* whose time slice the moment is, or 0 */
	struct buf legs; /* struct debug_leg */
};

struct timeline {
	run_fn *run;
	struct run_config cfg;
	struct debug_target target;
	struct worker worker;
	int link;     /* to the supervisor; -1: there is none */
	int debugger; /* gdb's connection, or -1. Input on it interrupts a move */

	struct debug_stop stop; /* the supervisor's last */
	struct position here;
	uint64_t hash; /* of the run at `here`; also: */
	uint64_t calls;
	bool beyond;       /* the thread has run on from `here` by an unknown distance */
	bool modified;     /* gdb has written to the process, so this supervisor must not go on */
	bool diverged;     /* a replay has missed a position */
	bool until_missed; /* the run ended before -until */
	uint64_t program;  /* that gdb has loaded */
	struct buf points; /* struct debug_point */

	/* The instructions before `here`, as legs from trail_start. */
	struct position trail_start;
	struct debug_leg trail[DEBUG_TRAIL_MAX];
	uint32_t ntrail;

	bool moving;    /* the supervisor runs a plan, and reads no request */
	bool in_family; /* it may have snapshots, or be a branch */
	bool straight;  /* supervisors take no snapshots */
	bool was_void;  /* the last supervisor was a branch that could not go on */

	struct run_result result; /* of the last supervisor that has ended by itself */
	bool has_result;
	struct err error; /* why a supervisor could not be started */
};

enum move {
	MOVE_STOPPED,     /* timeline.stop says why */
	MOVE_AT_START,    /* there is no earlier history */
	MOVE_INTERRUPTED, /* the position is unchanged */
	MOVE_FAILED,      /* the supervisor is gone */
};

/* Runs to where the session starts. */
enum move timeline_open(struct timeline *t, run_fn *run, const struct run_config *cfg);
/* Ends the run, at its end if `to_end`, and releases the timeline. Returns as run_fn does. */
int timeline_close(struct timeline *t, bool to_end, struct run_result *res, struct err *e);

/* Sends a request that does not move. Returns the reply's value. `fd` is as for debug_receive(). */
int64_t timeline_request(struct timeline *t, struct debug_message m, const void *data, struct buf *reply, int *fd);
/* The caller sets step_tid, only_tid and passed_signals of the plan. */
enum move timeline_run(struct timeline *t, struct debug_plan plan);
enum move timeline_call(struct timeline *t, struct debug_plan plan, int tid);
enum move timeline_reverse_continue(struct timeline *t);
enum move timeline_reverse_step(struct timeline *t, int tid);

#endif
