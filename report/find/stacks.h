/* The stacks that a find shows besides those of its symptom. `result` is the run's result.json. */
#ifndef REPORT_FIND_STACKS_H
#define REPORT_FIND_STACKS_H

#include "report/document/lines.h"
#include "report/find/thread_focus.h"

#include <jansson.h>

/* Adds the cause of a failure of the class leak or spin: where the process is, and since when. */
void stacks_add_leftover(const json_t *result, struct find_lines *out);
/* Adds the last fatal signal, with the stack of its thread. */
void stacks_add_crash(const json_t *result, struct find_lines *out);
/*
 * Adds the threads that had been blocked for longest, except for those that `out` already has as ROLE_WAIT. Those that
 * `focus` leaves out are details; it may be NULL.
 */
void stacks_add_blocked(const json_t *result, const struct thread_focus *focus, struct find_lines *out);
/* Adds the most frequent and the last double close. A use of a descriptor that another thread has closed is one too. */
void stacks_add_double_closes(const json_t *result, struct find_lines *out);

#endif
