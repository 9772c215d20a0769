/*
 * The observer fills run_result.observed (run/observed.h) when run_config.observe is set. It only reads the state of
 * the run, so the hash is the same with and without it. Callers test sim.observer first.
 */
#ifndef TRACER_OBSERVE_H
#define TRACER_OBSERVE_H

#include <stddef.h>
#include <stdint.h>

struct call;
struct node;
struct proc;
struct property;
struct sim;

void observe_begin(struct sim *s);
/* A syscall is about to be handled for the first time. */
void observe_call(struct call *c);
/* The next five also serve run_config.log_turns (run/result/turns.h), and need no observer. */
void observe_turn(const struct call *c);
void observe_lead(struct sim *s);
/* The syscall may set a timer. observe_call() includes this. */
void observe_timer(struct call *c);
/* A timeout of this length begins. */
void observe_timeout(const struct call *c, int64_t ns);
/* Its handler has blocked the thread. */
void observe_wait(const struct call *c);
void observe_line(struct sim *s, const struct node *n, const char *line);
void observe_log_line(struct sim *s, const struct node *n, const char *line);
void observe_sdk_event(struct sim *s, const struct node *n, const char *name);
/* The node has reached the property or made it true for the first time, or has changed its margin. */
void observe_property(struct sim *s, const struct node *n, const struct property *p);
void observe_setup_end(struct sim *s);
void observe_loaded(struct sim *s);
void observe_listen(struct sim *s, const struct proc *p);
/* The number of moments so far at which start-up may have ended (startup.h). */
size_t observe_startup_candidates(const struct sim *s);
void observe_buggify(struct sim *s);
void observe_faults_end(struct sim *s);
/* The user has given simrun workload this time for its final phase. */
void observe_workload_deadline(struct sim *s, int64_t within_ns);
void observe_end(struct sim *s);

#endif
