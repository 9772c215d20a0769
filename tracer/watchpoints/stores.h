/* Takes a store profile (run/store_profile.h). The state is in preempt_state.stores. */
#ifndef TRACER_JIT_STORES_H
#define TRACER_JIT_STORES_H

struct sim;
struct stores;
struct task;

struct stores *stores_new(void);
void stores_thread_starts(struct sim *s, const struct task *t);
/* The thread is about to run. */
void stores_slice(struct sim *s, const struct task *t);
/* Fills run_result.stores and frees the state. */
void stores_end(struct sim *s);

#endif
