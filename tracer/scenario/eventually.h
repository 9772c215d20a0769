/*
 * The property "eventually": a condition that must become true within a time. Who waits for it calls the condition again and
 * again and says what came of it. A condition that does not return at all (a request that nobody answers) is judged here,
 * when twice the time is over: one that was begun in time may end later.
 */
#ifndef TRACER_EVENTUALLY_H
#define TRACER_EVENTUALLY_H

#include <stdbool.h>
#include <stdint.h>

struct sender;

void eventually_begins(struct sender *from, const char *message, const char *location, int64_t within_ns);
void eventually_ends(struct sender *from, const char *message, const char *location, int64_t within_ns, bool condition);

#endif
