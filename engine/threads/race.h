/* Describes a race as a cause (run/result/cause.h), from the result of a run with -thread-profile explain. */
#ifndef SWEEP_THREADS_RACE_H
#define SWEEP_THREADS_RACE_H

#include "run/result/cause.h"

#define CAUSE_RACE "race"
/* The function of Go's runtime that a goroutine enters after its last statement. */
#define GOROUTINE_END "runtime.goexit1"

/*
 * Appends one cause for all holds of threads_result(), or none if no thread was parked. Its remedy adds to "no_switch"
 * the lines of both threads from their first conflicting access to their last. A profile of delays gives a cause
 * without a key or a remedy, which names the last preemptions. Returns whether the holds lack a line of the program.
 */
bool race_add_cause(const json_t *threads, struct causes *out);

/* Says where the thread of a hold was started, if that is known and its own stack has none of the program's code. */
void race_say_creator(struct cause *cause, const json_t *hold);
/* Whether the cause is a race with a known other side. */
bool race_has_conflict(const struct cause *cause);
/* The hold as sentences describe it. Keys and remedies must not depend on debug files, so they use `hold` itself. */
const json_t *race_shown_hold(const json_t *hold);

#endif
