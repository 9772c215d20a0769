/* Adds to the recorded messages what others know of them: the faults that hit them, and the tests that sent them. */
#ifndef TRACER_OBSERVE_MARKS_H
#define TRACER_OBSERVE_MARKS_H

#include "run/config/plan/plan.h"
#include "run/result/conversation/conversation.h"
#include "tracer/observe/sender.h"

/* It also appends an event for each syscall that a fault made fail. */
void marks_of_faults(struct conversation *c, const struct sim *s, const struct plan *applied);
/* The events must be in the order of time. */
void marks_of_tests(struct conversation *c, const struct senders *senders);

#endif
