#include "tracer/preempt/count.h"

#include "arch/regs.h"
#include "base/mem.h"
#include "binary/code/code_cache.h"
#include "tracer/core/forced_signal.h"
#include "tracer/core/nodehost.h"
#include "tracer/core/vtime.h"
#include "tracer/preempt/preempt.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/sim.h"
#include "run/config/sites.h"
#include "tracer/guest/vdso.h"
#include "tracer/preempt/state.h"
#include "tracer/sandbox/files.h"

#include <fcntl.h>
#include <signal.h>
#include <stddef.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <unistd.h>

enum { HIT_CODE = 4 }; /* TRAP_HWBKPT of siginfo */

_Static_assert(offsetof(struct clock_page, point_left) == offsetof(struct clock_page, site_left) + SITE_COUNTERS * sizeof(int64_t),
	       "points count by the counter behind those of sites");
_Static_assert((int)SITES_MAX == (int)SITE_COUNTERS, "a counter for each site");

/* ---- which sites ---- */

/* The digest of a file, once per file and run; 0: it has none. */
static uint64_t digest_of(struct sim *s, int fd, const struct stat *st)
{
	const uint64_t key = code_file_id(st);
	uint64_t *known = map_get(&s->preempt->file_digests, key), size;

	if (!known) {
		known = xnew(uint64_t);
		if (!site_file(fd, known, &size))
			*known = 0;
		map_put(&s->preempt->file_digests, key, known);
	}
	return *known;
}

static bool size_known(const struct sites *l, uint64_t size)
{
	for (size_t i = 0; i < l->n; i++)
		if (l->v[i].size == size)
			return true;
	return false;
}

static void break_at(struct counting *c, uint64_t at, unsigned site)
{
	for (unsigned i = 0; i < DEBUG_REGS; i++)
		if (c->breakpoint[i] == at)
			return;
	for (unsigned i = 0; i < DEBUG_REGS; i++)
		if (!c->breakpoint[i]) {
			c->breakpoint[i] = at;
			c->site[i] = site;
			c->gen++;
			return;
		}
}

static void count_at(struct sim *s, struct task *t, uint64_t at, unsigned site)
{
	struct counting *c = &proc_host(t->thread->proc)->preempt->count;
	const unsigned window = (unsigned)s->cfg->sites->v[site].window;

	s->res->used_site = true;
	for (unsigned i = 0; i < task_patch(t)->detours.n; i++)
		if (task_patch(t)->detours.v[i].at == at)
			task_patch(t)->detours.v[i].at = 1; /* what stood there was unmapped: its detour went with it */
	if (!detour_put(s, t, at, window ? window : detour_length(t, at), site))
		break_at(c, at, site);
}

static void sites_mapped(struct sim *s, struct task *t, int host_fd, uint64_t off, uint64_t len, uint64_t addr)
{
	const struct sites *l = s->cfg->sites;
	uint64_t digest;
	struct stat st;

	if (!l || !l->n || view_fstat(host_fd, &st) < 0 || !S_ISREG(st.st_mode) || !size_known(l, (uint64_t)st.st_size))
		return;
	digest = digest_of(s, host_fd, &st);
	for (size_t i = 0; i < l->n; i++) {
		const struct site *x = &l->v[i];
		if (!x->generated && x->digest == digest && x->offset >= off && x->offset < off + len)
			count_at(s, t, addr + (x->offset - off), (unsigned)i);
	}
}

void count_mapped(struct sim *s, struct task *t, int host_fd, uint64_t off, uint64_t len, uint64_t addr)
{
	sites_mapped(s, t, host_fd, off, len, addr);
	sync_mapped(s, t, host_fd, off, len, addr);
}

void count_exec(struct sim *s, struct task *t)
{
	struct hostproc *h = proc_host(t->thread->proc);
	const struct sites *l = s->cfg->sites;
	struct stat st;
	int fd;

	h->preempt->count = (struct counting){.gen = h->preempt->count.gen + 1};
	h->preempt->generated = (struct generated){0};
	h->preempt->meters = (struct meters){0};
	t->preempt->metered = (struct metered){0};
	sync_proc_free(h->preempt->sync);
	h->preempt->sync = NULL;
	t->preempt->sync.repass = 0;
	t->preempt->jit = (struct jit_task){0};
	points_exec(s, t);
	probes_exec(s, t);
	s->res->ran_go = s->res->ran_go || (!node_is_dependency(t->thread->proc->node) && sync_is_go(h->exe));
	count_reset(s, t);
	if (!l || !l->n || (fd = view_open(h->exe, O_RDONLY | O_CLOEXEC)) < 0)
		return;
	if (!view_fstat(fd, &st) && S_ISREG(st.st_mode) && size_known(l, (uint64_t)st.st_size))
		for (size_t i = 0; i < l->n; i++) {
			if (!l->v[i].generated || l->v[i].digest != digest_of(s, fd, &st))
				continue;
			s->res->used_site = true;
			if (busy_has_one_rule(s))
				h->preempt->generated.sites |= 1ull << i;
			else
				break_at(&h->preempt->count, l->v[i].offset, (unsigned)i);
		}
	close(fd);
}

/* ---- debug registers ---- */

bool count_arm(struct sim *s, struct task *t)
{
	const struct counting *c = &proc_host(t->thread->proc)->preempt->count;
	bool any = false;

	if (t->preempt->counted.armed == c->gen && !t->preempt->counted.handed_over)
		return true;
	for (unsigned i = 0; i < DEBUG_REGS; i++)
		any |= c->breakpoint[i] != 0;
	if (!any && !debugreg_granted(t, DEBUGREG_SITES)) {
		t->preempt->counted.armed = c->gen;
		t->preempt->counted.handed_over = 0;
		return true;
	}
	if (t->park == PARK_NOTIFY)
		return false;
	for (unsigned i = 0; i < DEBUG_REGS; i++) /* probes must not share an address with a site */
		if (!busy_has_one_rule(s) || debugreg_breaks_at(t, 1u << DEBUGREG_PROBES, c->breakpoint[i]))
			probes_remove(t);
	t->preempt->counted.handed_over = 0;
	debugreg_set_all(t, DEBUGREG_SITES, c->breakpoint, DEBUGREG_EXECUTE);
	t->preempt->counted.armed = c->gen;
	return true;
}

/* ---- counting ---- */

static unsigned nsites(const struct sim *s)
{
	return s->cfg->sites ? (unsigned)s->cfg->sites->n : 0;
}

/* The breakpoint that counts for the site in this process; -1: a detour does. */
static int breakpoint_of(const struct task *t, unsigned site)
{
	const struct counting *c = &proc_host(t->thread->proc)->preempt->count;

	for (int i = 0; i < DEBUG_REGS; i++)
		if (c->breakpoint[i] && c->site[i] == site)
			return i;
	return -1;
}

bool count_by_breakpoint(const struct sim *s, const struct task *t, unsigned site)
{
	/* Counters are set before generated_choose() decides which sites have a breakpoint. */
	if (busy_has_one_rule(s) && s->cfg->sites->v[site].generated)
		return !generated_takes_detour(s, site);
	return breakpoint_of(t, site) >= 0;
}

void count_next_round(struct sim *s, struct task *t, unsigned site, int64_t passes)
{
	s->page->site_left[site] = t->preempt->counted.at[site].round = passes;
}

void count_restart(struct sim *s, struct task *t, unsigned site)
{
	t->preempt->counted.at[site].passes = 0;
	count_next_round(s, t, site, busy_first_round(s, t, site));
}

void count_reset(struct sim *s, struct task *t)
{
	struct counted *c = &t->preempt->counted;

	c->turns = 0;
	c->read_clock = false;
	for (unsigned i = 0; i < nsites(s); i++) {
		c->at[i].left = c->at[i].round = busy_first_round(s, t, i);
		c->at[i].passes = 0;
		c->at[i].each = 0;
	}
}

void count_load_sites(struct sim *s, const struct task *t)
{
	for (unsigned i = 0; i < nsites(s); i++)
		s->page->site_left[i] = t->preempt->counted.at[i].left;
	s->page->site_scratch = t->preempt->counted.scratch;
}

void count_load(struct sim *s, struct task *t)
{
	if (!t->preempt->counted.turns && t->call.tries > 1) /* it has blocked */
		t->preempt->counted.between_tiers = false;
	generated_choose(s, t);
	count_load_sites(s, t);
	preempt_load(s, t);
	sync_load(s, t);
}

void count_save(struct sim *s, struct task *t)
{
	for (unsigned i = 0; i < nsites(s); i++)
		t->preempt->counted.at[i].left = s->page->site_left[i];
	t->preempt->counted.scratch = s->page->site_scratch;
	generated_restore(s, t);
	preempt_passed(s);
}

void count_defer(struct sim *s)
{
	for (unsigned i = 0; i < nsites(s); i++)
		if (s->page->site_left[i] <= 0)
			s->page->site_left[i] = 1;
}

bool count_moves(struct sim *s, struct task *t, int64_t least)
{
	struct counted *c = &t->preempt->counted;
	int64_t sum = 0;
	bool moves;

	for (unsigned i = 0; i < nsites(s); i++)
		sum += ((int64_t)c->at[i].passes + c->at[i].round - s->page->site_left[i]) * (count_by_breakpoint(s, t, i) ? least : 1);
	moves = sum < c->seen || sum - c->seen >= least;
	c->seen = sum;
	return moves;
}

bool count_alone(const struct sim *s)
{
	return !s->kern.sched.len && vclock_next(&s->kern.clock) == VCLOCK_NEVER;
}

/* Who reads the clock may do something ever more often until it has moved, as benchmarks do. */
bool count_matters(const struct sim *s, const struct task *t)
{
	return !count_alone(s) || sim_clock_reads(s) || t->preempt->counted.read_clock || cpu_time_left(s, t) != VCLOCK_NEVER;
}

/* ---- a count is used up ---- */

uint64_t count_address(const struct task *t, unsigned site)
{
	const struct counting *c = &proc_host(t->thread->proc)->preempt->count;
	int b = breakpoint_of(t, site);

	if (b >= 0)
		return c->breakpoint[b];
	for (unsigned i = 0; i < task_patch(t)->detours.n; i++)
		if (task_patch(t)->detours.v[i].site == site && task_patch(t)->detours.v[i].at > 1)
			return task_patch(t)->detours.v[i].at;
	return 0;
}

enum { PLENTY = 1 << 30 };

/*
 * A stub reads a count and writes it back some instructions later: the thread is stepped out of there, or what is written in
 * between would be undone. False: another stop came up, *status.
 */
static bool settle(const struct task *t, int *status)
{
	const struct detour *d;
	struct regs r;

	*status = 0;
	for (;;) {
		pt_getregs(t->tid, &r);
		d = detour_of(t, r.pc);
		if (!d || r.pc == d->stub || r.pc >= d->moved)
			return true;
		if (!pt_step(t->tid, status))
			return false;
	}
}

bool count_hold(struct sim *s, struct task *t, struct count_held *h, int *status)
{
	if (!settle(t, status))
		return false;
	h->seeks_site = false;
	for (unsigned i = 0; i < nsites(s); i++) {
		h->left[i] = s->page->site_left[i];
		s->page->site_left[i] = PLENTY;
	}
	return true;
}

void count_release(struct sim *s, struct task *t, const struct count_held *h, int *status)
{
	if (!*status && settle(t, status))
		restore_forced(s, t, SIGTRAP);
	for (unsigned i = 0; i < nsites(s); i++)
		s->page->site_left[i] = MAX(h->left[i] - (PLENTY - s->page->site_left[i]), (int64_t)1);
}

int count_site_at(const struct task *t, uint64_t rip)
{
	const struct counting *c = &proc_host(t->thread->proc)->preempt->count;

	for (unsigned i = 0; i < DEBUG_REGS; i++)
		if (c->breakpoint[i] && c->breakpoint[i] == rip && !(t->preempt->counted.handed_over >> i & 1))
			return (int)c->site[i];
	for (unsigned i = 0; i < task_patch(t)->detours.n; i++)
		if ((task_patch(t)->detours.v[i].at == rip || task_patch(t)->detours.v[i].stub == rip) &&
		    task_patch(t)->detours.v[i].site < SITE_COUNTERS)
			return (int)task_patch(t)->detours.v[i].site;
	return -1;
}

bool count_ends_sample(const struct sim *s, const struct task *t, const struct count_held *h, uint64_t rip)
{
	const int site = count_site_at(t, rip);

	if (site < 0)
		return false;
	if (!h->seeks_site && count_matters(s, t) && busy_counter_comes_first(s, t, (unsigned)site))
		return true;
	return h->left[site] - (PLENTY - s->page->site_left[site]) <= 1;
}

bool count_pass(struct sim *s, struct task *t, int *status)
{
	bool passed;

	do {
		if (!probes_step(t, status) || jit_step_hit(t, status))
			return false;
		count_step(s, t, &passed);
	} while (passed);
	return true;
}

/* Hands an expired counter to the policy (busy.h). *status: 0, or another stop came up. */
static void count_turn(struct sim *s, struct task *t, int *status)
{
	*status = 0;
	for (unsigned i = 0; i < nsites(s); i++)
		if (s->page->site_left[i] <= 0) {
			if (busy_expired(s, t, i, status))
				trap_resume(t);
			return;
		}
	trap_resume(t);
}

/* Counts the passes of the breakpoints in `which`. True: a count is used up. */
static bool hit(struct sim *s, struct task *t, unsigned which)
{
	const struct counting *c = &proc_host(t->thread->proc)->preempt->count;
	bool due = false;

	for (unsigned i = 0; i < DEBUG_REGS; i++)
		if (which & 1u << i)
			due |= --s->page->site_left[c->site[i]] <= 0;
	return due;
}

/* Disables the breakpoints in `which` that a trampoline replaces, until the thread's next time slice. */
static void hand_over(struct sim *s, struct task *t, unsigned which)
{
	enum { NOWHERE = 1 }; /* the register stays taken: when another owner got it would depend on the watchdog */
	const struct counting *c = &proc_host(t->thread->proc)->preempt->count;
	unsigned *handed_over = &t->preempt->counted.handed_over;
	const unsigned before = *handed_over;
	uint64_t at[DEBUG_REGS];

	for (unsigned i = 0; i < DEBUG_REGS; i++) {
		if ((which >> i & 1) && generated_hit(s, t, i)) {
			s->page->site_left[c->site[i]]++; /* the trampoline counts this pass again */
			*handed_over |= 1u << i;
		}
		at[i] = *handed_over >> i & 1 ? NOWHERE + i : c->breakpoint[i];
	}
	if (*handed_over != before)
		debugreg_set_all(t, DEBUGREG_SITES, at, DEBUGREG_EXECUTE);
}

bool count_breakpoint(struct sim *s, struct task *t, int *status)
{
	siginfo_t si = {0};
	unsigned which;

	if (ptrace(PTRACE_GETSIGINFO, t->tid, 0, &si) < 0 || si.si_code != HIT_CODE)
		return false;
	restore_forced(s, t, SIGTRAP);
	which = debugreg_hits(t, DEBUGREG_SITES);
	if (hit(s, t, which)) {
		count_turn(s, t, status);
		return true;
	}
	hand_over(s, t, which);
	trap_resume(t);
	return true;
}

void count_trap(struct sim *s, struct task *t, struct regs *r, const struct detour *d, int *status)
{
	meter_undo_pass(s, t, r->pc);
	if (detour_owner(d) == PATCH_POINT)
		preempt_point(s, t, status);
	else
		count_turn(s, t, status);
}

bool count_step(struct sim *s, struct task *t, bool *passed)
{
	const unsigned which = debugreg_hits(t, DEBUGREG_SITES);

	*passed = which != 0;
	return hit(s, t, which);
}

void count_unmask(struct sim *s, struct task *t)
{
	struct regs r;
	const struct detour *d;

	if (!task_patch(t)->detours.n && !proc_host(t->thread->proc)->preempt->points.at)
		return;
	pt_getregs(t->tid, &r);
	if (!(d = detour_of(t, r.pc)))
		return;
	r.pc = d->at;
	pt_setregs(t->tid, &r);
}
