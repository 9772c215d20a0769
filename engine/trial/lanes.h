/*
 * The processes in which trials run. Each lane runs one trial at a time, on a CPU of its own. With -check it runs the
 * trial twice, and several times more if the two runs differ.
 */
#ifndef SWEEP_LANES_H
#define SWEEP_LANES_H

#include "engine/trial/trial.h"
#include "engine/trial/worker.h"

struct compose_origin;
struct scenario;

/* Functions other than run() may be NULL. */
struct simulator {
	run_fn *run;
	/* Starts the helper processes that runs need. It may be called many times. */
	void (*prepare)(void);
	/* Checks the host. Returns 0, or -1 with *e. */
	int (*preflight)(struct err *e);
	/* Appends the likely cause to the message of a run that could not be made. */
	void (*explain)(char *message, size_t size);
	/* Translates a Compose project into *out, which must be empty. Returns 0, or -1 with *e. */
	int (*translate_compose)(const struct compose_origin *origin, struct scenario *out, struct err *e);
};

extern const struct simulator *engine_simulator; /* set by engine_use() */

struct lanes;

/* SIGINT, SIGTERM and SIGHUP are blocked until lanes_close(). Returns NULL with *e. */
struct lanes *lanes_open(const struct simulator *simulator, unsigned n, struct err *e);
unsigned lanes_busy(const struct lanes *l);
/* The trial in this lane, or NULL. */
struct trial *lanes_trial(const struct lanes *l, unsigned lane);
/*
 * Needs a free lane, which the trial occupies even if it cannot be started. One with a snapshot for it goes first.
 * Returns 0, or -1 with *e.
 */
int lanes_start(struct lanes *l, struct trial *t, bool check, struct err *e);
/*
 * Returns a trial that has ended, with its result, which may ask for a restart. Returns NULL after a quarter of a
 * second at most, and sets *sig if a signal has arrived.
 */
struct trial *lanes_wait(struct lanes *l, int *sig);
/*
 * Ends the oldest run, if it is no branch and has lasted `age_ms`, and appends where it stood. Its trial is still to be
 * dropped.
 */
void lanes_interrupt(struct lanes *l, int64_t age_ms, struct buf *position);
/* Kills and returns the trial in this lane. */
struct trial *lanes_drop(struct lanes *l, unsigned number);
/* All lanes must be free. Snapshots that are kept last until snapshots_end(). */
void lanes_close(struct lanes *l, bool keep_snapshots);

#endif
