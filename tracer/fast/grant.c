/* Decides which syscalls a thread may answer itself: those that the event loop would only account for. */
#include "tracer/fast/fast.h"

#include "base/mem.h"
#include "kernel/posix_timer.h"
#include "tracer/branch/branch.h"
#include "tracer/core/nodehost.h"
#include "tracer/core/vtime.h"
#include "tracer/coverage/coverage.h"
#include "tracer/fast/state.h"
#include "tracer/fault/fault.h"
#include "tracer/patch/syscall_site.h"
#include "tracer/preempt/meter.h"
#include "tracer/preempt/preempt.h"

#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/syscall.h>

enum { SPARE_PAGE = 4096 }; /* the last of the clock's pages, which detour.c uses */

void fast_init(struct sim *s)
{
	void *page;

	if (s->vvar_len < FAST_PAGE_OFFSET + FAST_PAGE_SIZE + SPARE_PAGE)
		return;
	page = mmap(NULL, FAST_PAGE_SIZE, PROT_READ | PROT_WRITE, MAP_SHARED, s->clock_fd, FAST_PAGE_OFFSET);
	if (page == MAP_FAILED)
		return;
	s->fast = xnew(struct fast);
	s->fast->page = page;
}

/*
 * Each of the others could stop the run at any syscall, or counts the guest's instructions. Once this is true it stays
 * true, so a snapshot never contains a patched site, and a branch may use any of them.
 */
static bool run_allows(const struct sim *s)
{
	const struct run_config *cfg = s->cfg;

	return s->fast && cfg->fast_path != FAST_PATH_OFF && !s->gdb && !cfg->until_ns && !s->has_until_event &&
	       !preempt_counts_code(s) && !branch_wants_snapshots(s);
}

void fast_note_call(struct sim *s, struct task *t)
{
	const long nr = t->call.nr;

	if ((nr != SYS_gettid && nr != SYS_getpid && nr != SYS_rt_sigprocmask) || !run_allows(s))
		return;
	s->fast->page->left = 0; /* an earlier branch shares the page, and may have been killed with a grant */
	syscall_site_passed(s, t);
}

/* Neither CPU time nor a change of the mask can lead to a signal. */
static bool expects_no_signal(const struct thread *t)
{
	const uint64_t *cpu_limit = t->proc->rlim[RLIMIT_CPU];

	return !sig_pending_set(t) && !t->has_restore_mask && ptimer_cpu_left(t) == VCLOCK_NEVER &&
	       cpu_limit[0] == RLIM_INFINITY && cpu_limit[1] == RLIM_INFINITY;
}

/* The next steps of the event loop have nothing to do for the thread, its process or its node. */
static bool is_settled(struct sim *s, const struct task *t)
{
	const struct proc *p = t->thread->proc;
	const struct node *n = sim_node_of(s, p);

	return !s->finished && !s->ndoomed && !s->epoch.restart_at && !n->wall_drift_ppm && !n->asleep &&
	       !node_host(n)->slow && !proc_host(p)->writer_installed && coverage_is_settled(s, t) &&
	       expects_no_signal(t->thread);
}

/* After how many syscalls in a row the scheduler picks the thread again. With others runnable, only SYSF_STAY counts.
 */
static uint64_t turns_ahead(const struct sched *sched, const struct thread *t)
{
	if (!sched->len)
		return FAST_LOG_MAX;
	return t->run.low || t->run.yielded ? 0 : SCHED_STAYS_MAX - sched->nstays;
}

void fast_grant(struct sim *s, struct task *t)
{
	struct fault_outlook faults;
	struct fast_page *page;
	uint64_t calls;

	if (!syscall_sites_patched(t) || !run_allows(s) || !is_settled(s, t))
		return;
	page = s->fast->page;
	faults = fault_outlook(s);
	calls = MIN(turns_ahead(&s->kern.sched, t->thread), faults.quiet_calls);
	if (!calls || !forecast_time(s, t, &page->time) || !meter_forecast(s, t, &page->meter))
		return;
	page->deadline_ns = MIN(page->time.timer_ns, faults.next_ns);
	page->pid = fault_watches(s, SYS_getpid) ? 0 : t->thread->proc->pid;
	page->tid = fault_watches(s, SYS_gettid) ? 0 : t->thread->tid;
	page->masks = !s->kern.sched.len && !fault_watches(s, SYS_rt_sigprocmask);
	page->logged = 0;
	page->left = (int64_t)calls;
	s->fast->granted = calls;
	s->fast->holder = t;
}
