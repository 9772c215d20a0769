/* What is clear of a failed run and the finds without a further run. Private to triage. */
#ifndef HUNT_TRIAGE_FIT_H
#define HUNT_TRIAGE_FIT_H

#include "search/triage/triage.h"

/* Whether the run was made to avoid the find's cause. */
bool triage_has_avoided(const struct trial *t, const struct find *find);
/* Only shrinking can tell whether the failure of such a run counts. */
bool triage_may_tolerate(const struct triage *tr, const struct trial *t);
/* Whether the run can have failed for the find's cause. */
bool triage_fits(struct trial *t, const struct find *find);
/*
 * Returns whether the symptom has finds, and the run cannot have the cause of any: it had the sync that fixes the find,
 * or it had no disk error and the find needs one.
 */
bool triage_has_new_cause(const struct triage *tr, struct trial *t, size_t group);
/* Returns whether a further run is to check that a run which fits the find also has its cause. */
bool triage_checks_cause(const struct triage *tr, struct trial *t, const struct find *find);
bool triage_may_shrink(const struct triage *tr, const struct trial *t);
/* The mildest find of the symptom, if it is harsher than `harm`; otherwise NULL. */
struct find *triage_harsher_find(const struct finds *f, size_t group, enum harm harm);
/* The find that could hide a failure that the run's milder faults cause alone, if a run may test that; or NULL. */
struct find *triage_hiding_find(const struct triage *tr, struct trial *t, size_t group);
/*
 * A find whose chain of faults has not become short, if the run fits it and had fewer faults until it failed; or NULL.
 * Such a chain seldom shrinks further, but a hunt often meets its bug again on a shorter way.
 */
struct find *triage_longer_find(const struct triage *tr, struct trial *t, size_t group);
/*
 * Returns whether the run may be shrunk, in case it has another cause than the finds of its symptom. That ends when a
 * few such shrinks have shown nothing new. When time is up, only a run that certainly has a new cause is still wanted.
 */
bool triage_wants_sample(const struct triage *tr, struct trial *t, size_t group);
/* The find that the run belongs to; NULL if further runs must decide. */
struct find *triage_obvious_find(const struct triage *tr, struct trial *t, size_t group);

#endif
