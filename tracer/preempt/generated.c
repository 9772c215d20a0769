#include "tracer/preempt/generated.h"

#include "base/mem.h"
#include "binary/x86.h"
#include "run/config/sites.h"
#include "tracer/core/gmem.h"
#include "tracer/preempt/state.h"

#include <string.h>

enum { HITS_BEFORE_PATCH = 8 }; /* patching costs about as much as these */

static struct preempt_proc *proc_of(const struct task *t)
{
	return proc_host(t->thread->proc)->preempt;
}

/* Runtimes keep addresses in wide immediates, calls and jumps, and look for them there. */
unsigned generated_fits(const struct task *t, uint64_t at)
{
	ZydisDecodedOperand op[ZYDIS_MAX_OPERAND_COUNT];
	ZydisDecodedInstruction i;
	unsigned char code[15];
	const long got = gm_read_some(t->tid, code, at, sizeof code);

	if (got <= 0 || !insn_decode(code, (size_t)got, &i, op) || i.length < JMP_LEN)
		return 0;
	if (i.meta.category == ZYDIS_CATEGORY_COND_BR)
		return i.raw.imm[0].size == 32 && i.opcode_map == ZYDIS_OPCODE_MAP_0F ? i.length : 0;
	if (i.raw.imm[0].size >= 32 || (i.attributes & ZYDIS_ATTRIB_IS_RELATIVE) || i.mnemonic == ZYDIS_MNEMONIC_NOP)
		return 0;
	return detour_fits(code, (size_t)got);
}

bool generated_takes_detour(const struct sim *s, unsigned site)
{
	return busy_has_one_rule(s) && s->cfg->sites->v[site].generated && s->cfg->sites->v[site].window;
}

/* ---- which sites have a breakpoint ---- */

static bool is_chosen(const struct counting *c, uint64_t at)
{
	for (unsigned i = 0; i < DEBUG_REGS; i++)
		if (c->breakpoint[i] == at)
			return true;
	return false;
}

static void choose(const struct sim *s, struct counting *c, unsigned site)
{
	const uint64_t at = s->cfg->sites->v[site].offset;

	for (unsigned i = 0; i < DEBUG_REGS && !is_chosen(c, at); i++)
		if (!c->breakpoint[i]) {
			c->breakpoint[i] = at;
			c->site[i] = site;
		}
}

/* The site of the set that was needed last; -1 if none was needed. */
static int last_needed(const struct sim *s, uint64_t sites)
{
	int last = -1;

	for (; sites; sites &= sites - 1) {
		const int site = __builtin_ctzll(sites);
		if (s->preempt->sites[site].needed > (last < 0 ? 0 : s->preempt->sites[last].needed))
			last = site;
	}
	return last;
}

/*
 * First come the three sites that the run has needed last, then those that were found last. A needed site beyond the
 * three starts afresh, so the other known sites have no influence on the run.
 */
void generated_choose(struct sim *s, const struct task *t)
{
	struct counting *c = &proc_of(t)->count, next = *c;
	uint64_t left = proc_of(t)->generated.sites;

	if (!left)
		return;
	for (unsigned i = 0; i < DEBUG_REGS; i++)
		if (left >> c->site[i] & 1)
			next.breakpoint[i] = 0;
	for (int site, n = 1; (site = last_needed(s, left)) >= 0; n++) {
		left &= ~(1ull << site);
		if (n < DEBUG_REGS)
			choose(s, &next, (unsigned)site);
		else
			s->preempt->sites[site] = (struct busy_site){0};
	}
	for (unsigned site = SITES_MAX; site-- > 0;)
		if ((left >> site & 1) && s->cfg->sites->v[site].from_turn <= s->turn)
			choose(s, &next, site);
	next.gen += memcmp(next.breakpoint, c->breakpoint, sizeof c->breakpoint) != 0;
	*c = next;
}

/* ---- the trampoline ---- */

static void patch(struct sim *s, struct task *t, struct generated_slot *slot, uint64_t at, unsigned site)
{
	const unsigned length = generated_fits(t, at);
	struct detours *all = &task_patch(t)->detours;
	struct detour d = {.at = at, .site = site};
	unsigned char stub[STUB_SIZE];

	/* Another program of the same runtime has other code at the address. */
	if (length != s->cfg->sites->v[site].window || all->n == DETOURS_MAX || gm_read(t->tid, slot->code, at, length))
		return;
	if (!slot->stub || (int64_t)(slot->stub - at) != (int32_t)(slot->stub - at))
		slot->stub = detour_room(s, t, at);
	d.stub = slot->stub;
	if (!d.stub ||
	    !detour_make(&d, slot->code, length, proc_host(t->thread->proc)->vdso - s->vvar_len, stub, slot->jump) ||
	    gm_poke(t->tid, s->host_proc, d.stub, stub, sizeof stub) ||
	    !patch_replace(t, PATCH_SITE, at, slot->jump, length))
		return;
	all->v[all->n++] = d;
	slot->patched = true;
}

bool generated_hit(struct sim *s, struct task *t, unsigned i)
{
	const struct counting *c = &proc_of(t)->count;
	struct generated_slot *slot = &proc_of(t)->generated.slot[i];

	if (!generated_takes_detour(s, c->site[i]) || ++slot->hits != HITS_BEFORE_PATCH)
		return false;
	patch(s, t, slot, c->breakpoint[i], c->site[i]);
	return true;
}

static void unpatch(struct sim *s, struct task *t, const struct generated_slot *slot)
{
	struct detours *all = &task_patch(t)->detours;
	struct detour *d = all->v;

	while (d->stub != slot->stub)
		d++;
	ENSURE(d < all->v + all->n);
	patch_restore(t, PATCH_SITE, d->at, s->cfg->sites->v[d->site].window);
	memmove(d, d + 1, (size_t)(all->v + --all->n - d) * sizeof *d);
}

void generated_restore(struct sim *s, struct task *t)
{
	struct generated *g = &proc_of(t)->generated;

	for (struct generated_slot *slot = g->slot; g->sites && slot < g->slot + DEBUG_REGS; slot++) {
		if (slot->patched)
			unpatch(s, t, slot);
		slot->patched = false;
		slot->hits = 0;
	}
}
