/*
 * The setting `doze` of longer-load: Go's monitor thread (sysmon) oversleeps during a long outage.
 *
 * After any activity the monitor polls every 20 us, which is a large part of the syscalls of a nearly idle cluster. Its
 * work is to take a processor from a thread that is blocked in a syscall, or that has computed for long. So simrun lets
 * it sleep until either can be the case. That hides hand-offs during quick syscalls, so it is not the default.
 */
#include "tracer/fault/load/doze.h"

#include "tracer/debug/hang.h"
#include "tracer/fault/fault_engine.h"

#include "base/mem.h"

#include <sys/syscall.h>

enum { BEGAN_AT = 4, CPU_AT }; /* scratch words of the syscall, after those of its handler */
enum role { ROLE_UNKNOWN, ROLE_MONITOR, ROLE_OTHER };

static const int64_t shortest_sleep_ns = 20 * NS_PER_US; /* of the monitor, in runtime/proc.go */
static const int64_t check_every_ns = 10 * NS_PER_MS;
/* The monitor wakes once its process has used work_max_ns of CPU time, or after doze_max_ns. */
static const int64_t work_max_ns = NS_PER_MS, doze_max_ns = NS_PER_S;

static bool has_long_outage(const struct faults *fs)
{
	if (fs && fs->doze_after_ns)
		list_each(f, &fs->all, struct fault, link)
			if (f->state == FAULT_ACTIVE && (f->spec.kind->flags & KIND_DOWN) && f->applied == 1 &&
			    fault_now(fs) - f->first_ns >= fs->doze_after_ns)
				return true;
	return false;
}

static enum role role_of(const struct faults *fs, const struct thread *th)
{
	return (enum role)(uintptr_t)map_get(&fs->go_roles, (uint64_t)th->tid);
}

/*
 * Returns whether the thread of a Go program may be holding one of the Go scheduler's processors (a P), so that other
 * goroutines cannot run on it.
 */
static bool keeps_processor(const struct thread *th)
{
	const struct task *t = thread_task(th);
	const long nr = t->call.nr;
	const bool is_idle =
		t->in_call && t->call.tries && (nr == SYS_futex || nr == SYS_epoll_pwait || nr == SYS_nanosleep);

	return !thread_may_run(th) || (th->state == THREAD_BLOCKED && !is_idle);
}

int64_t fault_doze_until(struct call *c, int64_t at_ns)
{
	struct faults *fs = c->sim->faults;
	const int64_t now_ns = c->k->clock.now_ns;

	if (c->nr != SYS_nanosleep || !has_long_outage(fs) || (c->tries && !c->s[BEGAN_AT]))
		return at_ns;
	if (role_of(fs, c->thread) == ROLE_UNKNOWN)
		map_put(&fs->go_roles, (uint64_t)c->thread->tid,
			(void *)(uintptr_t)(hang_is_go_monitor(c->sim, c->task) ? ROLE_MONITOR : ROLE_OTHER));
	if (role_of(fs, c->thread) != ROLE_MONITOR)
		return at_ns;
	if (!c->tries) {
		c->s[BEGAN_AT] = (uint64_t)now_ns;
		c->s[CPU_AT] = (uint64_t)c->proc->cpu_ns;
	}
	if (c->proc->cpu_ns - (int64_t)c->s[CPU_AT] >= work_max_ns || now_ns - (int64_t)c->s[BEGAN_AT] >= doze_max_ns)
		return at_ns;
	list_each(th, &c->proc->threads, struct thread, in_proc)
		if (th != c->thread && keeps_processor(th))
			return at_ns;
	return MAX(at_ns, now_ns + check_every_ns);
}

void fault_doze_interrupt(struct sim *s, const struct thread *blocked)
{
	const int64_t wake_ns = s->kern.clock.now_ns + shortest_sleep_ns;

	if (!s->faults || !s->faults->go_roles.len || !keeps_processor(blocked))
		return;
	list_each(th, &blocked->proc->threads, struct thread, in_proc) {
		const struct task *t = thread_task(th);

		if (role_of(s->faults, th) == ROLE_MONITOR && t->in_call && t->call.nr == SYS_nanosleep &&
		    t->call.s[BEGAN_AT] && th->state == THREAD_BLOCKED && th->sleeps && th->deadline.at_ns > wake_ns)
			thread_wait_until(&s->kern, th, wake_ns);
	}
}
