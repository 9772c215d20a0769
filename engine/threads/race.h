/* Describes a race as a cause (run/result/cause.h), from the result of a run with -thread-profile explain. */
#ifndef SWEEP_THREADS_RACE_H
#define SWEEP_THREADS_RACE_H

#include "run/result/cause.h"

#define CAUSE_RACE "race"
/* The function of Go's runtime that a goroutine enters after its last statement. */
#define GOROUTINE_END "runtime.goexit1"

/*
 * Appends to *out one cause that describes all holds (preemptions) in `threads`, which is from threads_result().
 * Appends none if there was no hold. The cause's remedy adds to "no_switch" the lines of both threads from their first
 * conflicting access to their last. A profile of delays gives a cause without a key or a remedy, which names the last
 * preemptions.
 *
 * Returns true if there are holds, but none of them names a line of the program's own code.
 */
bool race_add_cause(const json_t *threads, struct causes *out);

/*
 * Adds a sentence to the cause that says where the held thread was started. The hold has that stack only if the
 * thread's own stack has none of the program's code.
 */
void race_say_creator(struct cause *cause, const json_t *hold);
/* Returns whether the cause is a race in which a conflicting access of another thread was seen. */
bool race_has_conflict(const struct cause *cause);
/*
 * Returns the version of the hold to describe to the user: its copy with debug files if it has one, or else `hold`.
 * Keys and remedies must not depend on debug files, so they use `hold` itself.
 */
const json_t *race_shown_hold(const json_t *hold);

#endif
