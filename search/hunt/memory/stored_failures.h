/*
 * The failures that earlier hunts have stored in the corpus. A hunt repeats each before it chooses new runs. An edit
 * may have moved a bug only slightly, so a failure that passes for the first time also gets a few runs with other
 * random choices.
 */
#ifndef HUNT_MEMORY_STORED_FAILURES_H
#define HUNT_MEMORY_STORED_FAILURES_H

#include "search/hunt/generator.h"
#include "trial/trial.h"

struct stored_failures {
	struct hunt_context *h;
	json_t *waiting, *nearby; /* arrays of the records to repeat exactly, and with other random choices */
	uint64_t passed, undecided, excluded;
};

void stored_failures_init(struct stored_failures *r, struct hunt_context *h);
/* Adds a failed run to the corpus, if there is one. */
void stored_failures_keep(struct stored_failures *r, const struct trial *t);
/* Queues a stored failure for repetition, unless today's options exclude its faults. */
void stored_failures_load(struct stored_failures *r, json_t *record);
/* Makes *t the repetition of the next stored failure, and returns true; or returns false if none is due. */
bool stored_failures_take(struct stored_failures *r, struct recipe *t);
/*
 * Restores the switches, throttling and values of the stored failure that *t repeats. Call it after all other changes
 * to *cfg.
 */
void stored_failures_configure(struct recipe *t, struct run_config *cfg);
/*
 * Updates in the corpus how often a stored failure has passed since it failed, if this finished trial has repeated one.
 * Call it after triage has decided on the trial.
 */
void stored_failures_settle(struct stored_failures *r, const struct trial *t);
/* Returns the number of stored failures that failed at their last try, and that this hunt has not yet repeated. */
size_t stored_failures_open(const struct stored_failures *r);
void stored_failures_describe(const struct stored_failures *r, struct hunt_scope *scope);
void stored_failures_clear(struct stored_failures *r);

/*
 * Stores in a record for the corpus what record_is_within_limits() needs: whether the options allow each kind of fault
 * in the record's plan, a hash of the fault settings, and the number of kinds for each node. A scenario or a script can
 * narrow the faults under the same command line, and stored runs must not bring them back.
 */
void record_add_limits(json_t *record, const struct hunt_context *h);
/* Returns whether today's options still allow the faults of a record, by what record_add_limits() has stored. */
bool record_is_within_limits(const json_t *record, const struct hunt_context *h);

#endif
