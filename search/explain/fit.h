/* Relates a failed run to the existing finds, as far as that is possible without a further run. Private to triage. */
#ifndef SEARCH_EXPLAIN_FIT_H
#define SEARCH_EXPLAIN_FIT_H

#include "search/explain/queue.h"

/* Returns whether the run was made with the options that avoid the find's cause. */
bool triage_has_avoided(const struct trial *t, const struct find *find);
/*
 * Returns whether the run's failure might be tolerated: it had a stall beyond -max-stall or an unusual date, or its
 * driver may have given up. Only further runs can decide that.
 */
bool triage_may_tolerate(const struct triage *tr, const struct trial *t);
/*
 * Returns whether the run can have failed for the find's cause, judging by its faults, options and result. The caller
 * compares the symptoms.
 */
bool triage_fits(struct trial *t, const struct find *find);
/*
 * Returns whether the run cannot have the find's cause: it had the sync that fixes the find, or it lacks a disk error
 * or an action that the find needs.
 */
bool triage_rules_out(struct trial *t, const struct find *find);
/*
 * Returns whether the symptom has finds, and each of them either needs a value of -vary that the run lacks, or is ruled
 * out by triage_rules_out().
 */
bool triage_has_new_cause(const struct triage *tr, struct trial *t, size_t group);
/*
 * Returns whether triage should make further runs to check that a run which could have the find's cause really has it.
 */
bool triage_checks_cause(const struct triage *tr, struct trial *t, const struct find *find);
bool triage_may_shrink(const struct triage *tr, const struct trial *t);
/*
 * Returns the find with the symptom `group` that needs the mildest faults, if even those are more severe than the level
 * `harm`. Otherwise returns NULL.
 */
struct find *triage_harsher_find(const struct finds *f, size_t group, enum harm harm);
/*
 * Returns a find with the symptom `group` that could hide a bug which milder faults trigger, or NULL. That is so if the
 * run has both faults as severe as the find's and milder ones, and the budget allows a run with only the milder ones.
 */
struct find *triage_hiding_find(const struct triage *tr, struct trial *t, size_t group);
/*
 * Returns a find with the symptom `group` whose plan is still a long one that a generator chose, if this run can have
 * its cause and had clearly fewer faults until it failed. Otherwise returns NULL. Such a plan seldom shrinks further,
 * but a hunt often reaches the same bug again with fewer faults.
 */
struct find *triage_find_with_longer_chain(const struct triage *tr, struct trial *t, size_t group);
/* Returns whether the shrunk run `own`, which has the cause of `find`, is to become that find's run if it is simpler.
 */
bool triage_would_replace(const struct exam *x, const struct find *find, const struct find *own);
/*
 * Returns whether the run was the first with its symptom, but a later and cheaper one has been explained before it. The
 * two may be different bugs, so only further runs may join them.
 */
bool triage_was_overtaken(const struct triage *tr, const struct trial *t, size_t group);
/*
 * Returns whether the run may be shrunk, in case it has another cause than the finds of its symptom. That ends when a
 * few such shrinks have shown nothing new. When time is up, only a run that certainly has a new cause is still wanted.
 */
bool triage_wants_sample(const struct triage *tr, struct trial *t, size_t group);
/* Returns whether the run has failed only because a node has exited after a disk error without naming that error. */
bool triage_is_unnamed_stop(const struct trial *t);
/*
 * Returns the find that already shows such a stop of the same node, or NULL. A store has as many messages as syscalls
 * that can fail, but one change of its logging or one option settles them all.
 */
struct find *triage_same_unnamed_stop(const struct triage *tr, const struct trial *t, size_t group);
/* Returns the find that the run's symptom belongs to, or NULL if further runs must decide. */
struct find *triage_obvious_find(const struct triage *tr, struct trial *t, size_t group);
/* Does the same, but also returns NULL if further runs could show that this run is a better find than that. */
struct find *triage_find_without_runs(const struct triage *tr, struct trial *t, size_t group);

#endif
