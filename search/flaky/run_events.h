/* What the trace of a run says about the driver, which is the test runner. Times are virtual. */
#ifndef FLAKY_RUN_EVENTS_H
#define FLAKY_RUN_EVENTS_H

#include "base/buf.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* What a test has done itself. A larger sum makes a race more likely. */
enum activity {
	ACTIVITY_WAKES = 1 << 0, /* other threads have run more often than during most tests */
	ACTIVITY_TIMERS = 1 << 1,
	ACTIVITY_PROCESSES = 1 << 2,
	ACTIVITY_SOCKETS = 1 << 3,
	ACTIVITY_THREADS = 1 << 4, /* it has started one */
};

struct run_event {
	int64_t ns;
	int threads;           /* that exist afterwards, beside the first */
	unsigned activity;     /* or 0 */
	unsigned refused_port; /* of a TCP connection to a loopback address; or 0 */
};

struct run_events {
	struct run_event *v;
	size_t n;
};

/* Without a trace, `fd` is -1 and there are no events. The caller frees `v`. */
struct run_events run_events_read(int fd);
/* Whether a second thread existed in the period, or a process started. */
bool run_events_have_threads(const struct run_events *events, int64_t from_ns, int64_t to_ns);
/* The sum of the activities that the events of the period show. */
unsigned run_events_activities(const struct run_events *events, int64_t from_ns, int64_t to_ns);
/* These count the two kinds of run_result.turns in the period. */
size_t run_leads_between(const struct buf *turns, int64_t from_ns, int64_t to_ns);
size_t run_turns_between(const struct buf *turns, int64_t from_ns, int64_t to_ns);

#endif
