/*
 * Failures that show only that the driver gave up. A correct one may, under the faults that a hunt chooses beyond its
 * patience: those with lasts=retries, and those with the ids of search/hunt/recipe.h. Private to triage.
 */
#ifndef HUNT_TRIAGE_LASTING_H
#define HUNT_TRIAGE_LASTING_H

#include "search/triage/triage.h"

/* Whether the run may show only that the driver gave up. */
bool triage_may_have_given_up(const struct triage *tr, const struct trial *t);
/* Decides that, which may take a run. */
bool triage_has_given_up(struct triage *tr, struct trial *t, const struct failure *failure);
/* Whether that needs no run. */
bool triage_has_plainly_given_up(struct trial *t);
/* Adds the options that leave out the find's faults, where the user may not have meant the test to survive those. */
void triage_note_options(const struct triage *tr, struct trial *t, struct find *find);

#endif
