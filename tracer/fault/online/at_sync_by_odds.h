#ifndef TRACER_FAULT_ONLINE_AT_SYNC_BY_ODDS_H
#define TRACER_FAULT_ONLINE_AT_SYNC_BY_ODDS_H

struct fault;

/* Starts the entry `f`, of the kind power-at-sync, in a stored run that lacks the orphan rule. */
void at_sync_by_odds_begin(struct fault *f);

#endif
