/* Makes the runs that decide whether a client only gave up, if judge/giving_up.h cannot tell. Private to triage. */
#ifndef SEARCH_EXPLAIN_LASTING_H
#define SEARCH_EXPLAIN_LASTING_H

#include "search/explain/triage.h"

/* Returns whether further runs show that the failure only means that the driver or a workload gave up. */
bool triage_has_given_up(struct triage *tr, struct trial *t, const struct failure *failure);
/*
 * Adds hints to the find with the options that leave out its faults, if the user may not expect the test to survive
 * those faults.
 */
void triage_note_options(const struct triage *tr, struct trial *t, struct find *find);

#endif
