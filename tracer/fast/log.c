/* Hands the syscalls that a thread has answered itself to the event loop, and checks the answers. */
#include "tracer/fast/fast.h"

#include "base/mem.h"
#include "tracer/core/ptrace.h"
#include "tracer/fast/state.h"
#include "tracer/patch/syscall_site.h"

#include <inttypes.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

/* The watchdog, or a signal from outside, has stopped the thread while it may be writing to the log. */
static bool is_answering(const struct task *t, int status)
{
	struct user_regs_struct r;

	if (status == FAST_NOTIFICATION || !WIFSTOPPED(status) || pt_event(status) == PTRACE_EVENT_SECCOMP)
		return false;
	pt_getregs(t->tid, &r);
	return syscall_sites_contain(t, r.rip);
}

bool fast_defers_event(struct sim *s, struct task *t, int status)
{
	struct fast *f = s->fast;

	if (!f || !t || f->holder != t)
		return false;
	if (is_answering(t, status)) {
		s->interrupt_wanted = false; /* the thread continues without an inspection */
		return false;
	}
	f->holder = NULL;
	f->page->left = 0;
	f->logged = MIN(f->page->logged, f->granted); /* the guest can overwrite the page */
	if (!f->logged)
		return false;
	f->ahead = t;
	f->status = status;
	f->interrupt_wanted = s->interrupt_wanted;
	f->clock = fast_clock_get(s->page);
	f->taken = 0;
	return true;
}

bool fast_catches_up(const struct sim *s)
{
	return s->fast && s->fast->ahead;
}

bool fast_next_call(struct sim *s, struct task *t, int *status)
{
	struct fast *f = s->fast;
	const struct fast_entry *e = &f->entry;

	if (f->taken == f->logged) {
		fast_clock_put(s->page, f->clock);
		s->interrupt_wanted = f->interrupt_wanted;
		*status = f->status;
		f->ahead = NULL;
		return false;
	}
	f->entry = f->page->log[f->taken++];
	if (e->nr != SYS_getpid && e->nr != SYS_gettid && e->nr != SYS_rt_sigprocmask)
		BUG("thread %d has overwritten the log of the fast path; use -fast-path off", t->thread->tid);
	fast_clock_put(s->page, e->before);
	t->ip = e->ip;
	t->call.nr = (long)e->nr;
	memset(t->call.arg, 0, sizeof t->call.arg);
	memcpy(t->call.arg, e->arg, sizeof e->arg);
	s->res->fast_calls++;
	return true;
}

void fast_check_call(struct sim *s, const struct task *t)
{
	const struct fast_entry *e = &s->fast->entry;
	const int64_t answer = e->nr == SYS_getpid ? s->fast->page->pid : e->nr == SYS_gettid ? s->fast->page->tid : 0;

	if (t != s->fast->ahead || t->reply.value != answer || s->page->boot_ns != e->boot_ns ||
	    s->page->limit_ns != e->limit_ns)
		BUG("the fast path has answered syscall %" PRIu64
		    " differently from the supervisor; use -fast-path off",
		    s->hash.calls - 1);
}

bool fast_logged_set(struct call *c, uint64_t *set)
{
	if (!fast_catches_up(c->sim))
		return false;
	*set = c->sim->fast->entry.set;
	saw_bytes(c, '<', set, sizeof *set);
	return true;
}
