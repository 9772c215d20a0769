/* Runs a thread of the debugged process through its time slice, and turns its stops into events. */
#include "arch/x86_code.h"
#include "tracer/core/forced_signal.h"
#include "tracer/core/host_signals.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/waiting.h"
#include "tracer/gdb/gdb.h"
#include "tracer/gdb/state.h"
#include "tracer/patch/debugreg.h"
#include "tracer/patch/state.h"
#include "tracer/preempt/preempt.h"
#include "tracer/preempt/watchdog.h"

#include <linux/seccomp.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

enum { RUNS = -2 /* in place of a wait status: the thread runs freely */ };

static bool is_trap(int status)
{
	return status != -1 && WIFSTOPPED(status) && WSTOPSIG(status) == SIGTRAP && !pt_event(status);
}

static bool is_interrupt(int status)
{
	return status != -1 && WIFSTOPPED(status) && pt_event(status) == PTRACE_EVENT_STOP;
}

static int trap_code(const struct task *t)
{
	siginfo_t si = {0};

	ptrace(PTRACE_GETSIGINFO, t->tid, 0, &si);
	return si.si_code;
}

static const struct insn *instruction_at(struct gdb *g, uint64_t pc)
{
	return insns_get(&g->slice.code, g->slice.task->tid, pc);
}

static bool repeats(const struct insn *i)
{
	return !i->ends && i->ins.attributes & (ZYDIS_ATTRIB_HAS_REP | ZYDIS_ATTRIB_HAS_REPE | ZYDIS_ATTRIB_HAS_REPNE);
}

/* The address that gdb sees, or 0. Trampolines and the vDSO are part of the instruction that leads into them. */
static uint64_t visible_address(const struct gdb *g, uint64_t pc)
{
	return g->slice.on_island ? 0 : address_in_program(g->slice.task, pc);
}

static bool at_first_copy(const struct gdb *g, uint64_t pc)
{
	const struct detour *d = detour_of(g->slice.task, pc);

	return d && pc == d->moved;
}

static bool is_patched_rdtsc(const struct task *t, uint64_t pc)
{
	const struct tsc_sites *sites = &task_patch(t)->tsc;

	for (unsigned i = 0; i < sites->n; i++)
		if (sites->v[i].at == pc && sites->v[i].stub)
			return true;
	return false;
}

static bool takes_control(const struct gdb *g)
{
	return events_need_steps(g) || traps_any(g);
}

/* Reports the arrival at the next instruction, once. False: a hardware breakpoint of simrun comes first. */
static bool arrive(struct gdb *g, const struct regs *r)
{
	struct regs seen = *r;

	if (!(X86_REG(r, eflags) & RESUME_FLAG) && debugreg_breaks_at(g->slice.task, ~0U, r->pc))
		return false;
	if (g->slice.announced && g->slice.pc == r->pc)
		return true;
	g->slice.announced = true;
	g->slice.pc = r->pc;
	seen.pc = visible_address(g, r->pc);
	if (seen.pc && !address_is_patch(g->slice.task, r->pc, instruction_at(g, r->pc)))
		event_arrival(g, &seen);
	return true;
}

/* The thread has executed an instruction, or one round of a string instruction. */
static void executed(struct gdb *g)
{
	struct slice *sl = &g->slice;
	struct regs r;
	bool before_string;

	pt_getregs(sl->task->tid, &r);
	before_string = repeats(instruction_at(g, r.pc));
	if (before_string && sl->announced && r.pc == sl->pc)
		return;
	sl->on_island = sl->announced && is_patched_rdtsc(sl->task, sl->pc);
	sl->announced = false;
	if (!visible_address(g, r.pc) || at_first_copy(g, r.pc))
		return;
	/* The processor reports the stores of a string instruction at no fixed round, so they count at its end. */
	sl->watch_due &= before_string;
	event_executed(g, !before_string);
}

/* ---- simrun's own single-stepping ---- */

static bool before_step(void *context)
{
	struct gdb *g = context;
	struct regs r;

	if (g->quit || !takes_control(g)) {
		g->slice.announced = false;
		return !g->quit;
	}
	pt_getregs(g->slice.task->tid, &r);
	if (arrive(g, &r))
		traps_note_accesses(g, instruction_at(g, r.pc), &r);
	else
		g->slice.announced = false;
	return !g->quit;
}

static bool after_step(void *context)
{
	struct gdb *g = context;

	if (g->slice.announced) {
		g->slice.watch_due = true;
		executed(g);
	}
	return !g->quit;
}

void execute_begin(struct gdb *g, struct task *t)
{
	g->slice = (struct slice){.task = t};
	insns_init(&g->slice.code);
	pt_observer =
		(struct pt_observer){.tid = t->tid, .before_step = before_step, .after_step = after_step, .context = g};
}

static bool remove_traps(struct gdb *g, uint64_t address, unsigned hits)
{
	g->slice.running = false;
	traps_unload_watchpoints(g, hits);
	return traps_remove_breakpoints(g, g->slice.task, address);
}

void gdb_slice_ends(struct sim *s)
{
	struct gdb *g = s->gdb;

	if (!g->slice.task)
		return;
	traps_remove_breakpoints(g, g->slice.task, 0);
	insns_clear(&g->slice.code);
	g->slice = (struct slice){0};
	pt_observer = (struct pt_observer){0};
}

void gdb_notified(struct sim *s)
{
	struct gdb *g = s->gdb;
	struct task *t = g->slice.task;

	if (t && debugreg_granted(t, DEBUGREG_GDB)) { /* debug registers can be changed only in a ptrace stop */
		pt_observer.tid = 0;
		t->park = PARK_NOTIFY;
		t->notify_id = s->notif->id;
		t->ip = s->notif->data.instruction_pointer;
		t->call.nr = s->notif->data.nr;
		memcpy(t->call.arg, s->notif->data.args, sizeof t->call.arg);
		waiting_hold_now(s, t);
		remove_traps(g, 0, 0);
		waiting_return(s, t);
	}
	gdb_slice_ends(s);
}

bool gdb_hold(struct sim *s, struct task *t)
{
	int status;

	if (t->park != PARK_NOTIFY || !s->gdb->slice.task)
		return true;
	if (!takes_control(s->gdb)) {
		s->gdb->slice.running = true;
		return true;
	}
	t->exited = !task_hold(s, t, &status);
	t->park = PARK_STOP; /* task.steppable stays as it is, because preemption depends on it */
	if (t->exited)
		proc_doom(&s->kern, t->thread->proc, SIGKILL);
	return !t->exited;
}

/* ---- running ---- */

static int run_freely(struct gdb *g, uint64_t except)
{
	traps_insert_breakpoints(g, g->slice.task, except);
	g->slice.running = true;
	pt_cont(g->slice.task->tid, 0);
	return RUNS;
}

/* A syscall that the filter allows. A single step would leave the trap flag in r11. */
static int step_syscall(const struct task *t)
{
	int status = 0;

	for (int stops = 0; stops < 2 && !status; stops++) {
		status = pt_to_exit(t->tid);
		if (status != -1 && WIFSTOPPED(status) && WSTOPSIG(status) == PT_SYSCALL_STOP)
			status = 0;
	}
	return status;
}

/* Whether the instruction may wait for the supervisor, which then must not wait for the thread. */
static bool may_notify(const struct gdb *g, const struct insn *i, const struct regs *r)
{
	switch (i->ins.mnemonic) {
	case ZYDIS_MNEMONIC_SYSCALL:
		return !insn_unseen_call(i, r, g->sim->intercepted);
	case ZYDIS_MNEMONIC_INVALID:
	case ZYDIS_MNEMONIC_INT:
	case ZYDIS_MNEMONIC_SYSENTER:
		return true;
	default:
		return false;
	}
}

/* Executes one instruction. Returns 0, RUNS, or the status of a stop that is not the debugger's. */
static int step(struct gdb *g, const struct regs *r)
{
	struct task *t = g->slice.task;
	const struct insn *i = instruction_at(g, r->pc);
	int status;

	if (may_notify(g, i, r))
		return run_freely(g, r->pc);
	traps_note_accesses(g, i, r);
	patch_observe(t);
	if (i->ins.mnemonic == ZYDIS_MNEMONIC_SYSCALL) {
		status = step_syscall(t);
	} else if (!(repeats(i) && patch_run_to(t, r->pc + i->ins.length, &status)) && /* all rounds at full speed */
		   pt_step(t->tid, &status)) {
		if (i->ends && trap_code(t) != TRAP_TRACE)
			return W_STOPCODE(SIGTRAP); /* an int3 of simrun or of the program */
		if (i->ins.mnemonic != ZYDIS_MNEMONIC_POPFQ && debugreg_any_hit(t, ~0U))
			status = W_STOPCODE(SIGTRAP); /* a watchpoint of simrun, after the instruction */
	}
	if (status && !is_trap(status))
		return status;
	if (!status)
		restore_forced(g->sim, t, SIGTRAP);
	g->slice.watch_due = true;
	executed(g);
	return status;
}

/* Brings the thread to the first instruction that it will execute. Returns 0, or the status of another stop. */
static int leave_kernel(struct gdb *g, int sig)
{
	struct __ptrace_syscall_info info = {0};
	pid_t tid = g->slice.task->tid;
	int status;

	if (sig) {
		ptrace(PTRACE_INTERRUPT, tid, 0, 0);
		g->sim->interrupt_wanted = false;
		pt_cont(tid, sig);
		status = pt_wait(tid);
		return is_interrupt(status) ? 0 : status;
	}
	if (ptrace(PTRACE_GET_SYSCALL_INFO, tid, sizeof info, &info) <= 0 || info.op != PTRACE_SYSCALL_INFO_SECCOMP)
		return 0;
	status = pt_to_exit(tid);
	return status != -1 && WIFSTOPPED(status) && WSTOPSIG(status) == PT_SYSCALL_STOP ? 0 : status;
}

static bool breakpoint_at(const struct gdb *g, uint64_t pc)
{
	uint64_t address = address_in_program(g->slice.task, pc);

	for (const struct point *p = g->points; p <= g->points + g->plan.npoints; p++)
		if (p->on && p->def.kind == DEBUG_BREAK && p->def.address == address)
			return true;
	return false;
}

static int advance(struct gdb *g)
{
	struct regs r;

	pt_getregs(g->slice.task->tid, &r);
	if (!arrive(g, &r))
		return run_freely(g, r.pc);
	if (g->quit)
		return RUNS;
	if (!events_counting(g))
		watchdog_tick(g->sim); /* the event loop gets no chance while traps follow each other closely */
	if (events_need_steps(g) || g->slice.watch_due || breakpoint_at(g, r.pc) || !traps_load_watchpoints(g))
		return step(g, &r);
	g->slice.announced = g->slice.on_island = false;
	return run_freely(g, 0);
}

int gdb_resume(struct sim *s)
{
	struct gdb *g = s->gdb;
	struct task *t = g->slice.task;
	int status, sig = pt_observer.signal;

	if (!g->quit)
		events_poll_interrupt(g);
	host_signals.attention |= g->quit;
	if (g->quit || !t || !pt_observer.deferred)
		return 0;
	pt_observer.deferred = false;
	pt_observer.tid = 0;
	if (takes_control(g)) {
		insns_clear(&g->slice.code); /* simrun may have patched code meanwhile */
		status = leave_kernel(g, sig);
	} else {
		g->slice.announced = false;
		g->slice.running = true;
		pt_cont(t->tid, sig);
		status = RUNS;
	}
	while (!status && !g->quit && !host_signals.told_to_stop) {
		events_poll_interrupt(g);
		status = advance(g);
	}
	pt_observer.tid = t->tid;
	host_signals.attention |= g->quit;
	return status == RUNS || g->quit ? 0 : status;
}

/* ---- stops ---- */

/* An int3 or a watchpoint. True: only the debugger's. */
static bool on_trap(struct gdb *g)
{
	struct task *t = g->slice.task;
	int code = trap_code(t);
	unsigned hits = code == TRAP_HWBKPT ? debugreg_hits(t, DEBUGREG_GDB) : 0;
	bool shared = hits && debugreg_any_hit(t, DEBUGREG_ALL_BUT(DEBUGREG_GDB));
	struct regs r;

	pt_getregs(t->tid, &r);
	if (remove_traps(g, code == SI_KERNEL ? r.pc - 1 : 0, hits)) {
		r.pc--;
		if (debugreg_breaks_at(g->slice.task, ~0U, r.pc))
			X86_REG(&r, eflags) |= RESUME_FLAG; /* simrun has counted this arrival already */
		pt_setregs(t->tid, &r);
		restore_forced(g->sim, t, SIGTRAP);
		g->slice.announced = false;
		return true;
	}
	if (!hits)
		return false;
	if (!shared)
		restore_forced(g->sim, t, SIGTRAP);
	g->slice.announced = false;
	g->slice.watch_due = true;
	executed(g);
	return !shared;
}

/* A stop of the free run. True: the debugger has dealt with it. */
static bool on_free_stop(struct gdb *g, int *status)
{
	struct task *t = g->slice.task;

	if (is_interrupt(*status) && watchdog_amid_call(t)) {
		/* It executes the syscall instruction again, which is no new arrival. */
		remove_traps(g, 0, 0);
		g->sim->interrupt_wanted = false;
		g->slice.running = true;
		pt_cont(t->tid, 0);
		return true;
	}
	if (is_interrupt(*status) && watchdog_amid_trap(t)) {
		g->sim->interrupt_wanted = false;
		pt_cont(t->tid, 0);
		*status = pt_wait(t->tid);
	}
	if (is_trap(*status))
		return on_trap(g);
	remove_traps(g, 0, 0);
	return false;
}

/* simrun is about to see the stop. */
static void hand_over(struct gdb *g, int status)
{
	insns_clear(&g->slice.code); /* simrun may patch code now */
	/* After an interrupt or the hit of a debug register, the same instruction may go on. */
	if (is_interrupt(status) || (is_trap(status) && trap_code(g->slice.task) != SI_KERNEL))
		return;
	g->slice.announced = g->slice.on_island = false;
	if (status != -1 && pt_event(status) == PTRACE_EVENT_SECCOMP)
		traps_mappings_changed(g);
}

bool gdb_claims_stop(struct sim *s, struct task *t, int *status)
{
	struct gdb *g = s->gdb;
	bool own = false;

	if (g->quit)
		return true;
	if (t != g->slice.task)
		return false;
	pt_observer.tid = 0;
	if (g->slice.running)
		own = on_free_stop(g, status);
	if (!own && is_interrupt(*status) && (events_counting(g) || g->slice.breaking_in)) {
		s->interrupt_wanted = false;
		own = true;
	}
	pt_observer.tid = t->tid;
	if (own && !g->slice.running)
		pt_cont(t->tid, 0);
	if (!own && !g->quit)
		hand_over(g, *status);
	return own || g->quit || *status == -1;
}
