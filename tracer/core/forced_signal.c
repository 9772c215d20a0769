#include "tracer/core/forced_signal.h"

#include "tracer/core/ptrace.h"
#include "tracer/core/sim.h"

#include <string.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>

/* The thread is in the stop of a trap of ours. A stop that the watchdog has asked for meanwhile would end its next step: none comes. */
/*
 * An interrupt that finds the thread in a stop is kept until it goes on, one that comes just before is dropped (PTRACE_INTERRUPT
 * in kernel/ptrace.c, ptrace_stop() in kernel/signal.c). After one more there is exactly one, before any instruction.
 */
void watchdog_cancel(struct sim *s, struct task *t)
{
	if (s->interrupt_wanted && ptrace(PTRACE_INTERRUPT, t->tid, 0, 0) == 0 && !pt_cont(t->tid, 0))
		pt_wait(t->tid);
	s->interrupt_wanted = false;
}

void watchdog_cancel_in_call(struct sim *s, struct task *t)
{
	if (s->interrupt_wanted)
		pt_shed_interrupt(t->tid);
	s->interrupt_wanted = false;
}

/*
 * The kernel's forced signal has unblocked the signal, and reset its action if it was blocked or ignored, before we saw the
 * stop (force_sig_info_to_task() in kernel/signal.c). The action travels through the clock page, behind its fields.
 */
void restore_forced(struct sim *s, struct task *t, int sig)
{
	struct thread *th = t->thread;
	uint64_t mask = th->has_restore_mask ? th->restore_mask : th->sigmask;
	const struct k_sigaction *act = &th->proc->sighand->act[sig];
	bool blocked = mask & K_SIGBIT(sig);
	uint64_t page = proc_host(th->proc)->vdso - s->vvar_len;

	watchdog_cancel(s, t);
	if (blocked)
		ptrace(PTRACE_SETSIGMASK, t->tid, sizeof mask, &mask);
	if (act->handler == 1 || (blocked && act->handler)) {
		const uint64_t arg[6] = {(uint64_t)sig, page + CLOCK_PAGE_SPARE, 0, 8, 0, 0};
		memcpy((char *)s->page + CLOCK_PAGE_SPARE, act, sizeof *act);
		pt_remote_notified(s, t, SYS_rt_sigaction, arg);
		memset((char *)s->page + CLOCK_PAGE_SPARE, 0, sizeof *act);
	}
}
