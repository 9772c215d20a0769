/*
 * Recognises failures that show only that the driver gave up. A hunt deliberately injects some faults that outlast a
 * correct client's retries: those with lasts=retries, and those with fault_spec.may_exhaust_client. Private to triage.
 */
#ifndef HUNT_TRIAGE_LASTING_H
#define HUNT_TRIAGE_LASTING_H

#include "search/triage/triage.h"

/*
 * Returns whether the failure might only mean that the driver or a workload gave up under a fault that outlasts a
 * correct client's retries. It makes no run.
 */
bool triage_may_have_given_up(const struct triage *tr, const struct trial *t);
/* Returns whether the failure only means that the driver or a workload gave up. It may make further runs. */
bool triage_has_given_up(struct triage *tr, struct trial *t, const struct failure *failure);
/* Returns whether the run's result alone shows that the driver or a workload only gave up. */
bool triage_has_plainly_given_up(struct trial *t);
/*
 * Adds hints to the find with the options that leave out its faults, if the user may not expect the test to survive
 * those faults.
 */
void triage_note_options(const struct triage *tr, struct trial *t, struct find *find);

#endif
