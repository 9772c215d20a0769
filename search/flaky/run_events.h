/* What the trace of a run says about the driver, which is the test runner. Times are virtual. */
#ifndef FLAKY_RUN_EVENTS_H
#define FLAKY_RUN_EVENTS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct run_event {
	int64_t ns;
	int threads;           /* that exist afterwards, beside the first */
	bool is_start;         /* of a thread or a process */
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

#endif
