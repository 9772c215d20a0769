/* Tests that fail in one shrunk run are one find. Private to triage. */
#ifndef HUNT_TRIAGE_SAME_RUN_H
#define HUNT_TRIAGE_SAME_RUN_H

#include "search/triage/triage.h"

/* Gives the group's test to a new find that was shrunk from this run and still fails it. Returns that, or NULL. */
struct find *triage_join_same_run(struct triage *tr, const struct trial *t, size_t group);

#endif
