#include "tracer/patch/trap.h"

#include "arch/x86_code.h"
#include "tracer/core/forced_signal.h"
#include "tracer/core/gmem.h"
#include "tracer/core/ptrace.h"
#include "tracer/patch/state.h"

#include <signal.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

/* The owners whose patches single-stepping sees. In older runs, a profile's breakpoints end it as a switch's do. */
static unsigned seen_by_steps(const struct sim *s)
{
	return ~PATCH_BREAKPOINTS | PATCH_BIT(PATCH_SWITCH) | (patches_cooperate(s) ? 0 : PATCH_BIT(PATCH_PROFILE));
}

static void call_observers(struct task *t, const struct regs *r, unsigned owners)
{
	for (owners &= PATCH_OBSERVERS; owners; owners &= owners - 1) {
		const enum patch_owner owner = (enum patch_owner)__builtin_ctz(owners);

		t->sim->patch->handlers->observe[owner](t->sim, t, r);
		patch_clear_breakpoint(t, owner, r->pc);
	}
}

void patch_observe(struct task *t)
{
	struct regs r;

	pt_getregs(t->tid, &r);
	call_observers(t, &r, patch_breakpoints_at(t, r.pc) & ~seen_by_steps(t->sim));
}

void trap_resume(struct task *t)
{
	t->park = PARK_RUNNING;
	pt_cont(t->tid, 0);
}

bool patch_trap(struct sim *s, struct task *t, int *status)
{
	const struct trap_handlers *handlers = s->patch->handlers;
	struct regs r;
	const struct detour *d;
	enum patch_owner owner;
	siginfo_t info = {0};
	unsigned breakpoints;

	*status = 0;
	for (enum debugreg_owner o = 0; o < DEBUGREG_OWNERS; o++)
		if (handlers->hit[o] && debugreg_granted(t, o) && handlers->hit[o](s, t, status))
			return true;
	if (ptrace(PTRACE_GETSIGINFO, t->tid, 0, &info) < 0 || info.si_code != SI_KERNEL)
		return false;
	pt_getregs(t->tid, &r);
	d = detour_of(t, r.pc);
	d = d && r.pc == d->trap ? d : NULL;
	r.pc = d ? d->at : r.pc - 1;
	breakpoints = d ? 0 : patch_breakpoints_at(t, r.pc);
	owner = d ? detour_owner(d) : breakpoints & PATCH_BIT(PATCH_SWITCH) ? PATCH_SWITCH : PATCH_NONE;
	if (!handlers->trap[owner] && !(breakpoints & PATCH_OBSERVERS))
		return false;
	if (!owner && (breakpoints & ~seen_by_steps(s)))
		X86_REG(&r, eflags) |= RESUME_FLAG; /* a hardware breakpoint at this address has fired already */
	pt_setregs(t->tid, &r);
	restore_forced(s, t, SIGTRAP);
	call_observers(t, &r, breakpoints);
	if (owner)
		handlers->trap[owner](s, t, &r, d, status);
	else
		trap_resume(t);
	return true;
}

bool patch_run_to(struct task *t, uint64_t at, int *status)
{
	struct regs r;

	if (!patch_set_breakpoint(t, PATCH_RUN_TO, at))
		return false;
	*status = pt_cont(t->tid, 0) < 0 ? -1 : pt_wait(t->tid);
	patch_clear_breakpoint(t, PATCH_RUN_TO, at);
	if (*status == -1 || !WIFSTOPPED(*status) || WSTOPSIG(*status) != SIGTRAP || pt_event(*status))
		return true;
	pt_getregs(t->tid, &r);
	if (r.pc-- == at + 1) {
		pt_setregs(t->tid, &r);
		*status = 0;
	}
	return true;
}

/* ---- the hooks of gmem.h ---- */

static struct task *task_of(const struct sim *s, pid_t tid)
{
	struct task *t = map_get(&s->tasks, (uint64_t)tid);

	return t && proc_host(t->thread->proc) ? t : NULL;
}

static void after_read(void *sim, pid_t tid, uint64_t at, unsigned char *bytes, size_t n, unsigned hidden)
{
	const struct task *t = task_of(sim, tid);

	if (t)
		patch_hide(t, at, bytes, n, seen_by_steps(sim) & ~hidden);
}

static void before_step(void *sim, pid_t tid)
{
	if (task_of(sim, tid))
		patch_observe(task_of(sim, tid));
}

void patch_traps_init(struct sim *s, const struct trap_handlers *handlers)
{
	s->patch->handlers = handlers;
	gm_hide_patches(&(struct gm_patches){s, after_read, before_step});
}
