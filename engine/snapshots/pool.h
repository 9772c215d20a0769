/*
 * The snapshots of this process (docs/reference/hunt.md). A run with run_config.snapshot_points becomes a branch
 * of the latest snapshot that it shares, or else the first run of a new family. Either way it has the result of the
 * straight run. Families execute one run at a time, so each lane (a job of -j) has its own.
 */
#ifndef SWEEP_SNAPSHOTS_POOL_H
#define SWEEP_SNAPSHOTS_POOL_H

#include "engine/trial/worker.h"

/* For snapshot_points.min_syscalls: a snapshot of a few small processes costs as much as so many syscalls. */
enum { SNAPSHOT_GAIN_MIN = 150 };

/* The setter of -snapshots. It applies to the whole process, and ignores `to`. */
int snapshots_option(void *to, const char *value, struct err *e);

/* Adds a point whose snapshot serves runs that first differ at this virtual time. A full list stays as it is. */
void snapshot_points_add(struct snapshot_points *points, int64_t time_ns);

struct lane_run {
	unsigned lane, lanes;
	uint64_t before_moment; /* of a gdb session: only earlier snapshots may be used; 0: any */
};

/* The run's family, or 0; and whether a lane has a snapshot of it. */
uint64_t snapshots_family(const struct run_config *cfg);
bool snapshots_may_serve(unsigned lane, uint64_t family);
/* As worker_start(). Afterwards the caller ends the run with snapshots_finish() or snapshots_cancel(). */
int snapshots_start(struct lane_run where, struct worker *w, run_fn *run, const struct run_config *cfg, struct err *e);
/* Takes in the snapshots that the lane's run has made so far, and keeps the lane within its memory. */
void snapshots_collect(unsigned lane);
/* False: the result is void, and the caller repeats the run without snapshot points. */
bool snapshots_finish(unsigned lane, const struct run_result *res);
/* Kills the lane's run with its family, if it has one. */
void snapshots_cancel(unsigned lane);
/* Whether a family may still have processes. */
bool snapshots_remain(void);
/* Drops the snapshots that cannot serve another test (snapshot.any_test). No run may be under way. */
void snapshots_end_test(void);
/* Ends all families and waits for them. */
void snapshots_end(void);

#endif
