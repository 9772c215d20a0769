/*
 * Switch points that a managed runtime reports itself (tracer/guest/hooks.h). Its sites become points of switches and
 * sites of thread profiles, as instructions do (tracer/switches/). docs/design/managed-runtimes.md gives the reasons.
 */
#ifndef TRACER_HOOKS_HOOKS_H
#define TRACER_HOOKS_HOOKS_H

#include "tracer/core/call.h"

struct buf;
struct hooks_proc;

/* ---- for the code that injects hooks; only in a run with run_config.runtime_hooks ---- */

/*
 * The code to inject into this runtime: that of the stored run, else this build's from `start` to `end`. The run's
 * result records it.
 */
const struct buf *hook_code(struct sim *s, const char *runtime, const unsigned char *start, const unsigned char *end);
/* The thread's process gets hooks, until its next exec. A profile then leaves its instructions alone. */
void hooks_expect(const struct task *t);
/* Whether simrun has hooks for the runtime of the thread's process. It does not depend on the run's options. */
bool hooks_replace_watchpoints(struct sim *s, const struct task *t);

/* ---- for the rest of the supervisor ---- */

/* The thread has created another thread of its process, and is in the exit stop of that syscall. */
void hooks_thread_created(struct sim *s, struct task *t);
/* Handles the syscall simrun_hooks. */
struct verdict hooks_request(struct call *c);
/* Fills run_result.hook_code, and releases the run's state. */
void hooks_end(struct sim *s);
/* Both accept NULL. */
struct hooks_proc *hooks_proc_copy(const struct hooks_proc *parent);
void hooks_proc_free(struct hooks_proc *p);

#endif
