/* Finds the owners of a SIGTRAP, in the table of patches (table.h) and in the debug registers (debugreg.h). */
#ifndef TRACER_PATCH_TRAP_H
#define TRACER_PATCH_TRAP_H

#include "tracer/patch/debugreg.h"
#include "tracer/patch/table.h"

struct detour;
struct regs;

/* tracer/run.c fills this, because the owners are in later layers. */
struct trap_handlers {
	/* The thread is about to execute the instruction at r->pc. The breakpoint is removed afterwards. */
	void (*observe[PATCH_OWNERS])(struct sim *s, struct task *t, const struct regs *r);
	/*
	 * The thread has trapped at a breakpoint, or in the trampoline `d`, and is back at the program's instruction.
	 * The handler resumes or parks it, or sets *status to another stop.
	 */
	void (*trap[PATCH_OWNERS])(struct sim *s, struct task *t, struct regs *r, const struct detour *d, int *status);
	/* Likewise for an owner that has debug registers. False: they did not cause the trap. */
	bool (*hit[DEBUGREG_OWNERS])(struct sim *s, struct task *t, int *status);
};

/* Hides the patches from gm_read() and pt_step(). */
void patch_traps_init(struct sim *s, const struct trap_handlers *handlers);
/* The thread has stopped with SIGTRAP. False: not for simrun. Otherwise it runs or is parked, or *status is another
 * stop. */
bool patch_trap(struct sim *s, struct task *t, int *status);
/* The thread is about to execute its next instruction under the supervisor's control. Observers see that as a hit. */
void patch_observe(struct task *t);
/*
 * Runs the thread to a temporary breakpoint. No other may be on its way. False: none can be set there. Otherwise
 * *status is 0, or another stop that came up.
 */
bool patch_run_to(struct task *t, uint64_t at, int *status);
/* Resumes a thread whose trap has been handled. */
void trap_resume(struct task *t);

#endif
