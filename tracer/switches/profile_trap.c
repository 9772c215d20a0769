/* What the profile does when a thread hits one of its int3s. */
#include "arch/thread.h"
#include "arch/x86_code.h"
#include "base/array.h"
#include "base/mem.h"
#include "binary/x86.h"
#include "tracer/core/gmem.h"
#include "tracer/hooks/state.h"
#include "tracer/patch/insn.h"
#include "tracer/preempt/watchdog.h"
#include "tracer/switches/explain.h"
#include "tracer/switches/profile.h"
#include "tracer/core/nodehost.h"

#include <sys/syscall.h>

enum {
	ACTORS_PER_SITE = 6, /* a site retires after so many times the hits of one actor */
	OPERAND_BYTES_MAX = 16,
};

/* The hits of one site by one actor. A large program gets breadth instead of depth. */
static unsigned hits_allowed(const struct profile *p, const struct profile_site *site)
{
	/* Few sites touch shared mappings, unless a program keeps most of its data there. */
	const uint64_t spent = site->interprocess ? p->traps / 8 : p->traps;
	const unsigned hits = spent < PROFILE_TRAPS_MAX / 16 ? 24 : spent < PROFILE_TRAPS_MAX / 4 ? 8 : 2;

	/* All locks of a program pass through the same few instructions of its library. */
	return site->insn.kind == CODE_ATOMIC && !site->own ? 4 * hits : hits;
}

static bool is_plain(const struct profile_site *site)
{
	return site->insn.kind == CODE_READ || site->insn.kind == CODE_WRITE;
}

/* A process with one thread can race only in shared mappings, so one hit elsewhere is enough. */
static bool wants_hit(const struct profile *p, const struct task *t, const struct profile_site *site, unsigned hits)
{
	const struct proc *proc = t->thread->proc;

	if (!p->explains && proc->nthreads == 1 && proc->mm->refs == 1 && sync_proc_of(t)->profile->nshared &&
	    is_plain(site) && !site->interprocess)
		return !hits;
	return hits < hits_allowed(p, site);
}

static bool is_retired(const struct profile *p, const struct profile_site *site)
{
	return p->exhausted_ns || (!p->explains && site->hits >= ACTORS_PER_SITE * hits_allowed(p, site));
}

static void arm(const struct task *t, const struct armed_site *a)
{
	const struct code_insn *insn = &a->site->insn;

	profile_arm(t, a->at, code_map_bytes(a->site->file->map, insn->address, insn->length), insn->length);
}

/* The thread has executed the instruction of its last hit by now. */
static void arm_stepped(struct sim *s, const struct task *t)
{
	struct profile *p = s->preempt->sync->profile;

	if (p->stepped.site && p->stepped_in == t->thread->proc->mm->id)
		arm(t, &p->stepped);
	p->stepped.site = NULL;
}

/* Arms the sites that rest because other actors passed them often. */
static void wake_resting(struct sim *s, const struct task *t, struct actor *actor)
{
	const struct profile *p = s->preempt->sync->profile;
	const struct profile_proc *proc = sync_proc_of(t)->profile;

	for (actor->woken = MIN(actor->woken, proc->nresting); actor->woken < proc->nresting; actor->woken++) {
		const struct armed_site *a = &proc->resting[actor->woken];
		if (!is_retired(p, a->site) && wants_hit(p, t, a->site, profile_hits_of(a->site, actor)))
			arm(t, a);
	}
}

void profile_load(struct sim *s, const struct task *t)
{
	const struct profile *p = s->preempt->sync->profile;
	const struct hostproc *h = proc_host(t->thread->proc);
	const struct profile_proc *proc = h->preempt->sync ? h->preempt->sync->profile : NULL;

	if (!proc && !p->explains && node_is_dependency(t->thread->proc->node))
		return;
	if (!proc && (p->exhausted_ns || sim_elapsed_ns(s) < p->from_ns || !h->exe || h->vfork_parent ||
		      h->patch->emulates || !preempt_could_race(s, t->thread->proc)))
		return;
	if (!proc || !proc->maps_read)
		profile_read_maps(s, t);
	t->preempt->sync.actor->has_python_state = false;
	wake_resting(s, t, t->preempt->sync.actor);
}

void profile_refresh(struct sim *s, const struct task *t)
{
	struct sync_state *y = s->preempt->sync;
	struct profile *p = y->profile;

	if (p->exhausted_ns)
		return;
	p->traps = 0;
	for (size_t i = 0; i < p->nsites; i++)
		p->sites[i]->ncounts = 0;
	for (struct actor *a = p->actors; a; a = a->next)
		a->woken = 0;
	for (unsigned i = 0; i < y->npoints; i++)
		y->points[i].observed = 0;
	if (sync_proc_of(t)->profile)
		wake_resting(s, t, t->preempt->sync.actor);
}

void profile_syscall(struct sim *s, const struct task *t)
{
	const struct sync_proc *owner = proc_host(t->thread->proc)->preempt->sync;
	const long nr = t->call.nr;

	arm_stepped(s, t);
	if (owner && owner->profile && (nr == SYS_mmap || nr == SYS_shmat || nr == SYS_mprotect))
		owner->profile->maps_read = false;
}

/* ---- one hit ---- */

static bool decode(const struct sync_file *file, const struct code_insn *insn, struct insn *out)
{
	return insn_decode(code_map_bytes(file->map, insn->address, insn->length), insn->length, &out->ins, out->op);
}

static uint64_t register_value(const struct regs *r, ZydisRegister reg)
{
	const ZydisRegister whole = ZydisRegisterGetLargestEnclosing(ZYDIS_MACHINE_MODE_LONG_64, reg);

	return insn_reg_value(r, (unsigned)(whole - ZYDIS_REGISTER_RAX) % 16);
}

static uint64_t call_target(const struct task *t, const struct profile_site *site, const struct regs *r)
{
	uint64_t target = 0, slot;
	struct insn i;

	if (site->insn.target)
		return r->pc + (site->insn.target - site->insn.address);
	if (!decode(site->file, &site->insn, &i))
		return 0;
	if (i.op[0].type == ZYDIS_OPERAND_TYPE_REGISTER)
		return register_value(r, i.op[0].reg.value);
	if (i.op[0].type == ZYDIS_OPERAND_TYPE_MEMORY && insn_address(&i, &i.op[0], r, &slot))
		gm_read(t->tid, &target, slot, sizeof target);
	return target;
}

/* The standard library of a static program is observed only where the code under test leads into it. */
static void follow_call(struct sim *s, const struct task *t, const struct profile_site *site, const struct regs *r)
{
	const uint64_t target = site->spawns ? 0 : call_target(t, site, r);
	const struct module *m = profile_module(sync_proc_of(t)->profile, target);
	struct code_function f;

	if (m && !m->is_system && code_map_find(m->file->map, target - m->bias, &f))
		profile_expand(s, t, m, &f, site->depth + 1);
}

/* Whether the atomic instruction would change a word that is zero to something else. */
static bool tries_lock(const struct insn *i, const struct regs *r, unsigned bytes)
{
	const ZydisDecodedOperand *stored = &i->op[i->op[0].type == ZYDIS_OPERAND_TYPE_MEMORY];
	const uint64_t mask = bytes ? UINT64_MAX >> (64 - 8 * bytes) : 0;
	const ZydisMnemonic m = i->ins.mnemonic;

	if (m == ZYDIS_MNEMONIC_BTS)
		return true;
	return (m == ZYDIS_MNEMONIC_XCHG || (m == ZYDIS_MNEMONIC_CMPXCHG && !(X86_REG(r, rax) & mask))) &&
	       (register_value(r, stored->reg.value) & mask);
}

bool profile_operand(const struct task *t, const struct sync_file *file, const struct code_insn *insn,
		     const struct regs *r, struct operand *out)
{
	const ZydisDecodedOperand *o;
	uint64_t value = 0;
	struct insn i;

	*out = (struct operand){0};
	if (insn->kind == CODE_CALL || insn->kind == CODE_OTHER || !decode(file, insn, &i))
		return false;
	for (o = i.op; o < i.op + i.ins.operand_count && o->type != ZYDIS_OPERAND_TYPE_MEMORY;)
		o++;
	if (o == i.op + i.ins.operand_count || !insn_address(&i, o, r, &out->address))
		return false;
	out->bytes = o->size / 8u;
	if (insn->kind == CODE_ATOMIC && tries_lock(&i, r, MIN(out->bytes, 8u)) &&
	    !gm_read(t->tid, &value, out->address, MIN(out->bytes, 8u)))
		out->locking = value ? LOCKING_CONTENDED : LOCKING_ACQUIRES;
	return true;
}

static void record_access(struct sim *s, struct task *t, const struct regs *r, struct access *a)
{
	struct profile *p = s->preempt->sync->profile;
	struct operand o;

	if (!profile_operand(t, a->site->file, &a->site->insn, r, &o))
		return;
	a->writes = a->site->insn.kind != CODE_READ;
	a->location = profile_location(t, o.address);
	if (p->explains) {
		explain_access(s, t, a, &o);
		return;
	}
	a->site->interprocess |= is_plain(a->site) && (a->location & LOCATION_SHARED);
	if (a->writes)
		profile_release(a);
	if (o.locking == LOCKING_ACQUIRES)
		profile_acquire(p, a, t->tid, o.address);
	for (unsigned done = 0; done < MIN(o.bytes, (unsigned)OPERAND_BYTES_MAX); done += 4, a->location++)
		profile_access(p, a);
}

/* The call by which the code under test entered the library in which the actor is now; NULL if it is not known. */
static const struct site_pass *current_call(const struct actor *actor, const struct regs *r)
{
	const struct profile_site *last = actor->last.site;

	/* A goroutine's stack moves, so its depth says nothing. A tail call leaves the stack pointer where it is. */
	return last && last->insn.kind == CODE_CALL && (!actor->thread || r->sp <= actor->last_sp) ? &actor->last
												   : NULL;
}

/* Returns whether the thread holds the global lock of a CPython with hooks. */
static bool holds_gil(const struct task *t, const struct regs *r)
{
	const struct cpython *py = hooked_python(t);
	struct actor *thread = t->preempt->sync.actor;

	if (!py)
		return false;
	if (!thread->has_python_state)
		thread->python_state = cpython_thread_state(py, t, arch_pthread(t->tid, r));
	thread->has_python_state = true;
	return cpython_holds_gil(py, t, thread->python_state);
}

/* Returns the actor's hits of the site so far. */
static unsigned record(struct sim *s, struct task *t, struct profile_site *site, const struct regs *r)
{
	struct profile *p = s->preempt->sync->profile;
	/* An explanation also needs the accesses of a thread that resumes after the others have ended. */
	const bool racing = p->explains || preempt_could_race(s, t->thread->proc);
	struct access a = {.actor = profile_actor(p, t, site, r), .site = site, .event = ++p->events};
	const unsigned hits = profile_count(site, a.actor, racing, &a.cause);
	const struct site_pass *call = site->own ? NULL : current_call(a.actor, r);

	wake_resting(s, t, a.actor);
	if (site->insn.kind == CODE_CALL)
		follow_call(s, t, site, r);
	if (!racing)
		return hits;
	if (hooked_python(t) && !site->own && !call) { /* the interpreter has called the library */
		site->python_passes++;
		return hits;
	}
	a.holds_gil = holds_gil(t, r);
	site->python_passes += a.holds_gil;
	site->driven |= site->own || call;
	site->concurrent |= !site->is_go || p->sources || p->spawner || p->goroutines.len > 1;
	if (site->spawns) {
		p->spawner = a.actor;
		p->spawned = a.event;
	}
	if (site->own) {
		if (a.holds_gil) /* the site may not be listed, so it must be no successor and no start */
			a.actor->last = a.cause;
		else
			profile_follow(a.actor, &a.cause);
		a.actor->last_sp = r->sp;
	}
	if (call)
		a.cause = *call;
	a.time_ns = sim_elapsed_ns(s);
	if (site->insn.kind != CODE_CALL)
		record_access(s, t, r, &a);
	return hits;
}

static void hit(struct sim *s, struct task *t, struct profile_site *site, const struct regs *r)
{
	struct profile *p = s->preempt->sync->profile;
	struct profile_proc *proc = sync_proc_of(t)->profile;
	const struct armed_site here = {site, r->pc};
	const unsigned hits = record(s, t, site, r);

	if (!is_retired(p, site) && wants_hit(p, t, site, hits)) {
		p->stepped = here;
		p->stepped_in = t->thread->proc->mm->id;
		return;
	}
	site->capped = true;
	if (is_retired(p, site))
		return;
	ARRAY_APPEND(proc->resting, proc->nresting, here);
}

void profile_observe(struct sim *s, struct task *t, const struct regs *r)
{
	const struct module *m = profile_module(sync_proc_of(t)->profile, r->pc);
	struct profile_site *site = m ? map_get(&m->file->sites, r->pc - m->bias) : NULL;

	arm_stepped(s, t);
	if (site)
		record(s, t, site, r);
}

/* False: the profile has ended. */
static bool spend_trap(struct sim *s, struct profile *p)
{
	if (++p->traps == PROFILE_TRAPS_MAX || (!p->exhausted_ns && p->traps >= p->max_traps))
		p->exhausted_ns = sim_elapsed_ns(s) + 1;
	return !p->exhausted_ns;
}

void profile_hit(struct sim *s, struct task *t, const struct regs *r)
{
	struct profile *p = s->preempt->sync->profile;
	const struct module *m = profile_module(sync_proc_of(t)->profile, r->pc);
	struct profile_site *site;
	struct code_function f;

	watchdog_begin(s); /* the traps are finite, and their time says nothing about a busy wait */
	arm_stepped(s, t);
	if (p->explains && hooked_python(t)) /* an explanation needs Python's lines and native accesses in order */
		events_load(s, t);
	if (!spend_trap(s, p) || !m)
		return;
	/* An entry that is also a site is armed again by its expansion, and counts as a second trap. */
	if (code_map_find(m->file->map, r->pc - m->bias, &f) && f.address == r->pc - m->bias &&
	    profile_expand(s, t, m, &f, DEPTH_UNKNOWN) &&
	    (!(patch_breakpoints_at(t, r->pc) & PATCH_BIT(PATCH_PROFILE)) || !spend_trap(s, p)))
		return;
	site = map_get(&m->file->sites, r->pc - m->bias);
	if (site)
		hit(s, t, site, r);
}
