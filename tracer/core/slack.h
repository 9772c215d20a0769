/* Timer slack for loops of very short waits (docs/design/time.md). */
#ifndef TRACER_CORE_SLACK_H
#define TRACER_CORE_SLACK_H

#include <stdint.h>

struct call;

enum { SLACK_DEFAULT_NS = 50000 };

/* When a wait ends that the syscall has asked to end at this time of the run's clock. Call it once in each try. */
int64_t slack_deadline(struct call *c, int64_t at_ns);

#endif
