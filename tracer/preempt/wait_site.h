/*
 * Where a thread that goes round in a loop, changing something on the way, can be counted: it is stepped for a while, and one
 * of the instructions that it comes by again and again is chosen. Nothing of the run goes on afterwards: it starts again,
 * with the site counted from the beginning.
 *
 * A breakpoint is used for what is proven to wait only (wait_proof.h): all else must be counted for long (count.h), which
 * breakpoints are too slow for. Before time model 2, generated code takes no trampoline (generated.h). A thread that may compute
 * there gets a site in the code of the runtime that it comes by at times, if it does.
 */
#ifndef TRACER_WAIT_SITE_H
#define TRACER_WAIT_SITE_H

#include "run/config/sites.h"

struct count_held;
struct sim;
struct task;

enum wait_site {
	WAIT_SITE_FOUND,
	WAIT_SITE_NONE, /* it does not go round, or its loop has a site already */
	WAIT_SITE_FULL, /* it does, and there is no place left to count at */
	WAIT_SITE_STOP, /* another stop came up: *status */
};

/* `far`: of a thread that is not known to wait, look as far as it takes. Sets run_result.site and .sample. */
enum wait_site wait_site_find(struct sim *s, struct task *t, const struct count_held *held, bool waits, bool far, int *status);
/* The same for run_config.resample, after a fixed number of instructions. The thread cannot go on afterwards. */
void wait_site_resample(struct sim *s, struct task *t, const struct count_held *held);
/* The stopped thread is in the code of a file, and not in generated code. */
bool task_in_file_code(struct sim *s, const struct task *t);
/* The processor time that the thread's process has used. */
int64_t task_cpu_ms(const struct task *t);

#endif
