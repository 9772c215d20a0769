/* The check of a run's history, after its guests are gone. Apart from the simulator: the checker knows nothing of it. */
#ifndef TRACER_JUDGE_H
#define TRACER_JUDGE_H

#include "base/err.h"
#include "run/run.h"

struct scenario;
struct judging;
struct oplog;

/*
 * Judges res->history by what the scenario says (it may be NULL), or else the workload. A history that fails gives the run its
 * class, message, details and timeline; one whose check ran out of its budget sets res->inconclusive. *note: a line for the
 * trace, or empty. `ops` has recorded the history in a simulation, where it tells undone reads apart; it may be NULL.
 */
void judge_history(const struct scenario *sc, const struct oplog *ops, struct run_result *res, struct buf *note);
/* The same for a run that has failed. It keeps its class and message, and gets only violation, details and timeline. */
void judge_failed_run(const struct scenario *sc, const struct oplog *ops, struct run_result *res);
/* The timeline of a history that passed, or of a run that failed otherwise; nothing if it has one, or its history is none. */
void judge_page(const struct scenario *sc, struct run_result *res);
/* Whether model, order, level and initial value are known: 0, or -1 with *e. */
int judging_check(const struct judging *j, struct err *e);

#endif
