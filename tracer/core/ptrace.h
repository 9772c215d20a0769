/* ptrace(2) as far as the supervisor needs it. Everything here works on a thread that is in a stop. */
#ifndef TRACER_PTRACE_H
#define TRACER_PTRACE_H

#include "arch/thread.h"
#include "tracer/core/call.h"

#include <signal.h>
#include <stdint.h>
#include <sys/types.h>

struct sim;
struct task;

enum { PT_OPTIONS = 0x100000 /* EXITKILL */ | 1 /* TRACESYSGOOD */ | 2 | 4 | 8 | 0x10 | 0x80 /* FORK VFORK CLONE EXEC SECCOMP */ };

/* What a wait status says. */
static inline int pt_event(int status)
{
	return status >> 16;
}
enum { PT_SYSCALL_STOP = SIGTRAP | 0x80 };

/*
 * The debugger (tracer/gdb) controls every instruction of one thread. pt_cont() of that thread is deferred: it happens when the
 * caller waits with pt_wait(), or else the event loop leaves it to the debugger.
 */
extern struct pt_observer {
	pid_t tid; /* 0: none */
	bool deferred;
	int signal;
	bool (*before_step)(void *context), (*after_step)(void *context); /* around pt_step(); false: the run is over */
	void *context;
} pt_observer;

int pt_seize(pid_t tid);
/* Waits for the thread's next stop or end; the status, or -1 when it is gone already. */
int pt_wait(pid_t tid);
void pt_getregs(pid_t tid, struct regs *r);
void pt_setregs(pid_t tid, const struct regs *r);
int64_t pt_result(pid_t tid); /* of a call, in its exit stop: cheaper than all registers */
void pt_set_result(pid_t tid, int64_t result);
int pt_cont(pid_t tid, int sig);       /* 0 or -errno */
/* Executes one instruction. False: something else came up, *status is as of pt_wait(); else *status is 0. */
bool pt_step(pid_t tid, int *status);
/* The same where the instruction may be a native syscall, which the filter may stop for a fault that does not fire. */
bool pt_step_task(struct task *t, int *status);
int pt_to_exit(pid_t tid);             /* from an entry stop to the next syscall-exit or event stop: the status */
uint64_t pt_message(pid_t tid);
/* Runs one call inside the guest, from a stop outside of any call; registers are put back. The result. */
int64_t pt_remote_call(struct sim *s, struct task *t, long nr, const uint64_t arg[6]);

/* The same for a call for which the filter notifies: the kernel performs it, unseen by the simulation. It must not sleep. */
int64_t pt_remote_notified(struct sim *s, struct task *t, long nr, const uint64_t arg[6]);
/* In an entry stop, where the thread is afterwards again: puts host_fd at number `at` of the real process. 0 or -errno. */
int pt_install_fd(struct sim *s, struct task *t, int host_fd, int at);
enum { SPARE_FD = 901 }; /* for descriptors that the simulator itself puts there for a moment */
/* Likewise: the real process's current directory becomes this one. */
int pt_enter_dir(struct sim *s, struct task *t, int host_fd);
/* Likewise: as pt_remote_notified(), with one argument. */
int64_t pt_call_first(struct sim *s, struct task *t, long nr, uint64_t arg);
/* Likewise: no PTRACE_INTERRUPT is pending any more. */
int pt_shed_interrupt(pid_t tid);
/* From the exit stop of a traced syscall back to its entry stop, which had these registers. 0 or -errno. */
int pt_repeat_call(pid_t tid, const struct regs *entry);
/* Lets a thread that is about to restart its call make it from the vDSO; it returns to t->ip all the same. 0 or -errno. */
int pt_restart_aside(struct task *t);
/* An OBSERVE handler answers without letting the kernel perform the call: skips it, with this result. */
struct verdict observe_fail(struct call *c, int64_t result);

#endif
