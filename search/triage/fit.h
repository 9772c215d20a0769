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
/* Whether a further run of the symptom may be shrunk, in case it has another cause. */
bool triage_wants_sample(const struct triage *tr, size_t group);
/* The find that the run belongs to; NULL if further runs must decide. */
struct find *triage_obvious_find(const struct triage *tr, struct trial *t, size_t group);

#endif
