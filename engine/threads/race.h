/* Describes a race as a cause (run/result/cause.h), from the result of a run with -thread-profile explain. */
#ifndef ENGINE_THREADS_RACE_H
#define ENGINE_THREADS_RACE_H

#include "run/result/cause.h"

struct stack_frame;

#define CAUSE_RACE "race"
/* The function of Go's runtime that a goroutine enters after its last statement. */
#define GOROUTINE_END "runtime.goexit1"

/*
 * Appends to *out one cause that describes all preemptions by switches in `threads`, which is from threads_result().
 * Appends none if no switch preempted a thread. The cause's remedy, "no_switch", forbids preemptions in the lines of
 * both threads from their first conflicting access to their last. If `threads` lists random preemptions of -preempt,
 * the last ones get a cause without a key or a remedy. Returns true if switches preempted threads, but never at a line
 * of the program's own code.
 */
bool race_add_cause(const json_t *threads, struct causes *out);

/*
 * Adds a sentence to the cause that says where the preempted thread was started. `hold`, the record of the preemption,
 * has that stack only if the thread's own stack has none of the program's code.
 */
void race_say_creator(struct cause *cause, const json_t *hold);
/* Returns the function, source and line of one side of a race as a new JSON object, which is empty if `f` is NULL. */
json_t *race_side_json(const struct stack_frame *f);
/* Returns whether the cause is a race in which a conflicting access of another thread was seen. */
bool race_has_conflict(const struct cause *cause);
/*
 * Returns the version of `hold`, the record of a preemption, to describe to the user: its copy with names from debug
 * files if it has one, or else `hold`. Keys and remedies must not depend on debug files, so they use `hold` itself.
 */
const json_t *race_shown_hold(const json_t *hold);

#endif
