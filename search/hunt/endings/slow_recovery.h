/*
 * Warns of a client that only waits out a silent connection. Such a run passes, because the silence ends with a reset.
 * In production, the client would hang until TCP gives up, or for ever.
 *
 * Only a run whose one fault is a lasting silence counts. After other faults, correct periodic work can take as long.
 */
#ifndef HUNT_ENDINGS_SLOW_RECOVERY_H
#define HUNT_ENDINGS_SLOW_RECOVERY_H

#include "base/buf.h"
#include "trial/trial.h"

struct reporter;

/* All zero is the start of a hunt. */
struct slow_recovery {
	int64_t usual_ns; /* the virtual time of the longest run without faults */
	uint64_t runs;    /* that recovered slowly */
	/* Of the first of those: */
	int64_t extra_ns;
	struct buf fault, command;
};

/* Learns from a finished run. The first one that has recovered slowly is stored in `dir`. */
void slow_recovery_learn(struct slow_recovery *s, struct trial *t, const char *dir);
/* Gives the reporter one warning for all runs that have recovered slowly, if there are any. */
void slow_recovery_warn(const struct slow_recovery *s, struct reporter *r);
void slow_recovery_clear(struct slow_recovery *s);

#endif
