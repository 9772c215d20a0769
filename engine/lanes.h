/*
 * The processes in which trials run. Each lane runs one trial at a time, on a CPU of its own. With -check it runs the
 * trial twice, and several times more if the two runs differ.
 */
#ifndef ENGINE_LANES_H
#define ENGINE_LANES_H

#include "trial/simulator.h"
#include "trial/trial.h"
#include "trial/worker.h"

struct lanes;

/*
 * Creates `n` lanes, after checking the host. Blocks SIGINT, SIGTERM and SIGHUP until lanes_close(). Returns NULL with
 * *e on failure.
 */
struct lanes *lanes_open(const struct simulator *simulator, unsigned n, struct err *e);
unsigned lanes_busy(const struct lanes *l);
/* Returns the trial that runs in this lane, or NULL if the lane is free. */
struct trial *lanes_trial(const struct lanes *l, unsigned lane);
/*
 * Starts the trial in a free lane, preferring one that has a snapshot for it. With `check` it is run twice and
 * compared. Returns 0, or -1 with *e. A lane must be free, and the trial occupies it even if it cannot be started.
 */
int lanes_start(struct lanes *l, struct trial *t, bool check, struct err *e);
/*
 * Waits up to a quarter of a second for a trial to end, and returns it with its result, which may ask for a restart.
 * Returns NULL if none has ended, and sets *sig if a signal has arrived.
 */
struct trial *lanes_wait(struct lanes *l, int *sig);
/*
 * Interrupts the oldest run that is not a branch, if it has lasted `age_ms`, and appends to `position` its report of
 * where it was. The caller must still drop its trial.
 */
void lanes_interrupt(struct lanes *l, int64_t age_ms, struct buf *position);
/* Kills the run in this lane, frees the lane, and returns its trial. */
struct trial *lanes_drop(struct lanes *l, unsigned number);
/* Frees the lanes, none of which may have a trial. With `keep_snapshots`, the snapshots last until snapshots_end(). */
void lanes_close(struct lanes *l, bool keep_snapshots);

#endif
