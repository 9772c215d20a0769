/* Says why a run with a busy thread was slow. That depends on the host's speed, so it is not stored as a warning. */
#ifndef REPORT_SLOW_RUN_H
#define REPORT_SLOW_RUN_H

struct reporter;
struct run_result;

/* Prints a message if a busy loop or polling of the clock has made the run slow, but only once per command. */
void report_slow_run(struct reporter *r, const struct run_result *res);

#endif
