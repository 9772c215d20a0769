/*
 * The snapshots of this process (docs/reference/hunt.md). A run with run_config.snapshot_points starts as a branch of
 * the latest snapshot that fits it, or else becomes the first run of a new *family*: a run with its snapshots and their
 * branches. Either way it has the same result as a run from the beginning. A family executes one run at a time, so each
 * lane (a job of -j) has its own families.
 */
#ifndef ENGINE_SNAPSHOTS_POOL_H
#define ENGINE_SNAPSHOTS_POOL_H

#include "trial/worker.h"

/* A value for snapshot_points.min_syscalls: a snapshot of a few small processes costs as much as this many syscalls. */
enum { SNAPSHOT_GAIN_MIN = 150 };

/*
 * Parses the value of -snapshots. The mode applies to the whole process, so `to` is ignored. Returns 0, or -1 with *e.
 */
int snapshots_option(void *to, const char *value, struct err *e);

/*
 * Requests a snapshot for runs that first differ at this virtual time. Does nothing if the list is full or the time is
 * not positive.
 */
void snapshot_points_add(struct snapshot_points *points, int64_t time_ns);

struct lane_run {
	unsigned lane, lanes;
	uint64_t before_moment; /* of a gdb session: only earlier snapshots may be used; 0: any */
};

/*
 * Returns a key that is equal for runs whose configurations let them share snapshots, or 0 if the run uses no
 * snapshots.
 */
uint64_t snapshots_family(const struct run_config *cfg);
/* Returns whether the lane has a snapshot for runs with this key of snapshots_family(). */
bool snapshots_may_serve(unsigned lane, uint64_t family);
/*
 * Starts a run like worker_start(), but as a branch of a snapshot if one fits. The caller must end the run with
 * snapshots_finish() or snapshots_cancel().
 */
int snapshots_start(struct lane_run where, struct worker *w, run_fn *run, const struct run_config *cfg, struct err *e);
/*
 * Stores the snapshots that the lane's run has taken so far, and drops others to stay within the lane's memory limit.
 */
void snapshots_collect(unsigned lane);
/*
 * Ends the lane's run, and returns whether its result is valid. If not, the caller repeats the run without snapshot
 * points.
 */
bool snapshots_finish(unsigned lane, const struct run_result *res);
/*
 * Kills the lane's present run together with its family: the first run from which it descends, and all snapshots of
 * that. Does nothing for a run that uses no snapshots.
 */
void snapshots_cancel(unsigned lane);
/* Returns whether any lane still has snapshots, and so processes that hold them. */
bool snapshots_remain(void);
/* Drops the snapshots that cannot serve another test (snapshot.any_test). No run may be under way. */
void snapshots_end_test(void);
/* Ends the processes that hold snapshots, in all lanes, and waits for them. */
void snapshots_end(void);

#endif
