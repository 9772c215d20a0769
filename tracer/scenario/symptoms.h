/* Chooses the symptoms of a run that has failed (docs/reference/verdicts.md). */
#ifndef TRACER_WORKLOAD_SYMPTOMS_H
#define TRACER_WORKLOAD_SYMPTOMS_H

struct sim;

/*
 * Reads the output after the history has been checked. It fills run_result.symptoms and .missed_variables, and warns if
 * every test was skipped.
 */
void symptoms_result(struct sim *s);

#endif
