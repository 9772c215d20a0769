/*
 * Records and forces the draws of Go programs (run/config/draws.h). Breakpoints are at the returns of the runtime's
 * generators. Where those are inlined, a breakpoint is at the next call, and changes what the function has made of
 * its numbers. The generators advance as before and no virtual time passes, so a run that only records keeps its hash.
 */
#include "run/config/draws.h"
#include "arch/x86_code.h"
#include "base/mem.h"
#include "base/mix.h"
#include "base/parse/json_get.h"
#include "base/parse/prefix.h"
#include "binary/code/code_role.h"
#include "tracer/core/gmem.h"
#include "tracer/core/nodehost.h"
#include "tracer/core/ptrace.h"
#include "tracer/debug/places.h"
#include "tracer/debug/thread_stack.h"
#include "tracer/patch/trap.h"
#include "tracer/switches/state.h"

#include <stdlib.h>
#include <string.h>

enum { TRAPS_MAX = 20000, PASSES_MAX = 1024, FRAMES_MAX = 16, CASES_MAX = 16, RET = 0xc3, CALL = 0xe8 };

static const char select_function[] = "runtime.selectgo", range_function[] = "runtime.mapiterinit";

struct draws {
	struct map forced, passes; /* by key_of() */
	json_t *seen;              /* NULL: the run only forces */
	json_t *stack;             /* of the first forced one */
	unsigned traps;
	bool is_partial, is_uncontrolled;
	bool has_seeds; /* before Go 1.22, those of maps are made inline */
};

static uint64_t key_of(const char *kind, const char *function, int64_t pass)
{
	return mix_text(mix_text(mix_word(0, (uint64_t)pass), kind), function);
}

struct draws *draws_new(const json_t *forced, bool records)
{
	struct draws *d = xnew(struct draws);

	for (size_t i = 0; i < json_array_size(forced); i++) {
		json_t *j = json_array_get(forced, i);

		map_put(&d->forced,
			key_of(json_text_at(j, "kind"), json_text_at(j, "function"), json_number_at(j, "pass")), j);
	}
	d->seen = records ? json_array() : NULL;
	return d;
}

static const char *name_at(const struct code_map *m, uint64_t address)
{
	const size_t i = go_table_find(&m->go, address);

	return i < m->go.n ? go_table_name(&m->go, i) : "";
}

/* At the first call of `callee`, or at all returns if that is NULL. Returns whether it has set any. */
static bool set_breakpoints(struct task *t, struct code_map *m, size_t index, const char *callee, uint64_t bias)
{
	struct code_function f;
	struct code_body b = {0};
	bool is_set = false;

	if (code_map_find(m, go_table_address(&m->go, index), &f))
		code_scan(m, &f, &b);
	for (const struct code_insn *i = b.v; i < b.v + b.n && !(callee && is_set); i++)
		if (callee ? !strcmp(name_at(m, i->target), callee) : f.bytes[i->address - f.address] == RET)
			is_set |= patch_set_breakpoint(t, PATCH_SWITCH, bias + i->address);
	code_body_clear(&b);
	return is_set;
}

static bool begins_range(const char *function)
{
	return !strcmp(function, range_function) || !strcmp(function, "internal/runtime/maps.(*Iter).Init");
}

void draws_mapped(struct draws *d, struct task *t, struct code_map *m, uint64_t off, uint64_t addr)
{
	bool has_ranges = false, traps_ranges = false;
	uint64_t address;

	if (node_is_dependency(t->thread->proc->node) || !code_map_address(m, off, &address))
		return;
	for (size_t i = 0; ARCH_X86_CODE && i < m->go.n; i++) {
		const char *name = go_table_name(&m->go, i);

		has_ranges |= begins_range(name);
		if (!strcmp(name, select_function))
			d->is_uncontrolled |= !set_breakpoints(t, m, i, "runtime.sellock", addr - address);
		else if (!strcmp(name, range_function))
			traps_ranges |= set_breakpoints(t, m, i, "runtime.mapiternext", addr - address);
		else if (!strcmp(name, "runtime.rand"))
			traps_ranges |= d->has_seeds = set_breakpoints(t, m, i, NULL, addr - address);
		else if (!strcmp(name, "runtime.fastrand64"))
			set_breakpoints(t, m, i, NULL, addr - address);
	}
	d->is_uncontrolled |= !ARCH_X86_CODE || !m->go.n || has_ranges > traps_ranges;
}

/* The runtime's other draws steer its scheduler, its collector and its profiles. */
static bool draws_for_program(const char *caller)
{
	return !text_after(caller, "runtime.") || !strcmp(caller, "runtime.rand32") ||
	       text_after(caller, "runtime.makemap") || (text_after(caller, "runtime.map") && !begins_range(caller));
}

/* Follows the frame pointers to the program's own function; NULL if there is none. Those on the way give the kind. */
static const char *find_cause(const struct task *t, struct code_map *m, uint64_t bias, struct regs *r,
			      const char **kind)
{
	uint64_t frame[2] = {X86_REG(r, rbp), r->pc};

	for (unsigned i = 0; i < FRAMES_MAX; i++) {
		const char *name = name_at(m, frame[1] - bias - 1);

		if (code_own_in_go(name, NULL))
			return name;
		if (begins_range(name))
			*kind = DRAW_RANGE;
		else if (text_after(name, "math/rand"))
			*kind = DRAW_NUMBER;
		if (gm_read(t->tid, frame, frame[0], sizeof frame))
			break;
	}
	return NULL;
}

/* Returns the value that the program gets. */
static uint64_t draw(struct task *t, struct regs *r, const char *kind, uint64_t value)
{
	struct draws *d = t->sim->preempt->sync->draws;
	uint64_t address = 0;
	struct code_map *m = place_file(t->sim, t, r->pc, &address);
	const char *function = m ? find_cause(t, m, r->pc - address, r, &kind) : NULL;
	const int64_t pass = function ? (int64_t)map_increment(&d->passes, key_of(kind, function, 0)) : 0;
	const json_t *forced = function ? map_get(&d->forced, key_of(kind, function, pass)) : NULL;

	value = forced ? draw_value(forced) : value;
	d->is_partial |= pass > PASSES_MAX && strcmp(kind, DRAW_SEED) != 0;
	if (d->seen && pass && pass <= PASSES_MAX)
		json_array_append_new(d->seen, draw_new(kind, function, pass, value));
	if (d->seen && forced && forced == json_array_get(t->sim->cfg->draws, 0)) {
		struct raw_stack raw;
		struct stack stack = {0};

		pt_setregs(t->tid, r);
		raw_stack_take(t->sim, t, &raw);
		raw_stack_symbolise(&raw, &stack);
		d->stack = stack_to_json(&stack);
		stack_clear(&stack);
		raw_stack_clear(&raw);
	}
	return value;
}

/* The arguments of sellock() are the cases and their lock order. Their poll order precedes that in memory. */
static void draw_select(struct draws *d, struct task *t, struct regs *r)
{
	const uint64_t cases = X86_REG(r, rbx), n = X86_REG(r, rsi), at = X86_REG(r, rdi) - 2 * cases;
	uint16_t order[CASES_MAX];
	uint64_t ranks = 0, value, placed = 0;
	unsigned polled = 0; /* a case with a nil channel is not */

	d->is_partial |= cases > CASES_MAX;
	if (n < 2 || n > cases || cases > CASES_MAX || gm_read(t->tid, order, at, 2 * n))
		return;
	for (uint64_t i = 0; i < n; i++) {
		ranks |= i << 4 * (order[i] % CASES_MAX);
		polled |= 1U << order[i] % CASES_MAX;
	}
	value = draw(t, r, DRAW_SELECT, ranks);
	for (unsigned rank = 0; rank < CASES_MAX; rank++)
		for (unsigned i = 0; i < cases; i++)
			if (polled >> i & 1 && (value >> 4 * i & 15) == rank)
				order[placed++] = (uint16_t)i;
	gm_write(t->tid, at, order, 2 * n);
}

/* Up to Go 1.23. The argument of mapiternext() is a hiter (runtime/map.go); these are its members from startBucket on.
 */
static void draw_range(struct draws *d, struct task *t, struct regs *r)
{
	enum { START_BUCKET = 64, OFFSET_BITS = 3 };
	const uint64_t at = X86_REG(r, rax) + START_BUCKET;
	const size_t before = json_array_size(d->seen); /* a range that the program has not caused adds none */
	struct {
		uint64_t start_bucket;
		uint8_t offset, wrapped, bucket_bits, index;
		uint64_t bucket;
	} it;
	uint64_t value;

	if (gm_read(t->tid, &it, at, sizeof it) || it.bucket_bits >= 64)
		return;
	value = draw(t, r, DRAW_RANGE, it.start_bucket << OFFSET_BITS | it.offset);
	d->is_partial |= it.bucket_bits && !d->has_seeds && json_array_size(d->seen) > before;
	it.offset = value % (1U << OFFSET_BITS);
	it.start_bucket = it.bucket = (value >> OFFSET_BITS) % (UINT64_C(1) << it.bucket_bits);
	gm_write(t->tid, at, &it, sizeof it);
}

bool draws_trap(struct sim *s, struct task *t, struct regs *r)
{
	struct draws *d = s->preempt->sync->draws;
	uint64_t address = 0, back = r->pc + 5;
	struct code_map *m = d && ++d->traps <= TRAPS_MAX ? place_file(s, t, r->pc, &address) : NULL;
	const unsigned char *code = m && m->go.n ? code_map_bytes(m, address, 5) : NULL;
	const char *name = code ? name_at(m, address) : "";
	const uint64_t bias = r->pc - address;
	int32_t distance;

	if (code && *code == RET && !gm_read(t->tid, &back, r->sp, sizeof back)) {
		r->pc = back;
		r->sp += sizeof back;
		if (draws_for_program(name_at(m, back - bias)))
			X86_REG(r, rax) = draw(t, r, DRAW_SEED, X86_REG(r, rax));
	} else if (code && *code == CALL && (!strcmp(name, select_function) || !strcmp(name, range_function))) {
		(begins_range(name) ? draw_range : draw_select)(d, t, r);
		memcpy(&distance, code + 1, sizeof distance);
		r->sp -= sizeof back;
		gm_write(t->tid, r->sp, &back, sizeof back);
		r->pc = back + (uint64_t)(int64_t)distance;
	} else {
		return false;
	}
	pt_setregs(t->tid, r);
	trap_resume(t);
	return true;
}

void draws_end(struct draws *d, json_t *result)
{
	json_object_set_new(result, "draws",
			    json_pack("{s:o*,s:o*,s:b,s:b}", "seen", d->seen, "stack", d->stack, "partial",
				      d->is_partial || d->traps > TRAPS_MAX, "uncontrolled", d->is_uncontrolled));
	map_clear(&d->forced);
	map_clear(&d->passes);
	free(d);
}
