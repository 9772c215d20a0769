#include "binary/code/folding.h"

#include "base/mem.h"
#include "binary/code/code_role.h"

#include <fnmatch.h>
#include <stdlib.h>

enum { KEPT = 1, REMOVABLE };

/* A longer chain of calls counts as one that can be folded. */
constexpr unsigned DEPTH_MAX = 32;
/* Go inlines only small functions, whatever their arguments (inlineMaxBudget in cmd/compile/internal/inline/inl.go). */
constexpr uint64_t GO_INLINED_BYTES_MAX = 256;

/* The functions of the C and C++ libraries that compilers evaluate or remove. */
static const char builtins[] =
	"@(str@(?(n)len|?(n)?(case)cmp|?(r)chr|str|?(c)spn|pbrk|?(n)cpy|?(n)cat|to@(?(u)l?(l)))|"
	"mem@(cmp|chr|cpy|move|set)|bcmp|ato@(i|l|ll)|?(__)s?(n)printf?(_chk)|__@(mem|str)*_chk|"
	"@(m|c|re)alloc|free|_Z@(nw|na|dl|da)*|"
	"@(sqrt|cbrt|pow|exp?(2)|log?(2|10)|?(a)@(sin|cos|tan)?(h)|floor|ceil|trunc|?(l|ll)round|"
	"fm@(od|in|ax)|ldexp)?(f|l))";

enum flow { FLOW_GOES_ON, FLOW_JUMPS, FLOW_BRANCHES, FLOW_CALLS, FLOW_RETURNS };

/* Returns how control leaves the instruction. A jump may lead to another function, or through a table. */
static enum flow flow_of(const struct code_function *f, const struct code_insn *insn)
{
	enum { BND = 0xf2, NOTRACK = 0x3e, REX = 0x40, RET = 0xc3, RET_N = 0xc2, JMP = 0xe9, JMP_8 = 0xeb };
	enum { ADDRESS_SIZE = 0x67, INDIRECT = 0xff };
	const unsigned char *code = f->bytes + (insn->address - f->address);

	if (!insn->ends_block)
		return FLOW_GOES_ON;
	while (*code == BND || *code == NOTRACK || *code == ADDRESS_SIZE || (*code & 0xf0) == REX)
		code++;
	if (*code == RET || *code == RET_N)
		return FLOW_RETURNS;
	if (*code == JMP || *code == JMP_8 || (*code == INDIRECT && insn->kind != CODE_CALL))
		return FLOW_JUMPS;
	return insn->kind == CODE_CALL ? FLOW_CALLS : FLOW_BRANCHES;
}

/* Returns whether the call, or the jump to another function, may be folded away. */
/* NOLINTNEXTLINE(misc-no-recursion) */
static bool may_remove_call(struct folding *folding, const struct code_insn *insn)
{
	const struct callee callee = file_calls_callee(folding->calls, insn);
	struct code_map *m = folding->calls->map;
	struct code_function f;
	const bool is_defined = callee.address && code_map_find(m, callee.address, &f);
	const char *symbol = callee.symbol ?: is_defined ? code_map_name(m, &f) : nullptr;

	if (symbol && !fnmatch(builtins, symbol, FNM_EXTMATCH))
		return true;
	/* Go removes no call that it has not inlined, and no compiler sees the code of a precompiled library. */
	return is_defined && !f.is_go && code_role_of(m, &f) == CODE_OWN && folding_may_remove(folding, &f);
}

/* The search for a path through one function. */
struct walk {
	struct code_body body;
	bool *is_reached; /* by the index of an instruction */
	size_t *pending, npending;
};

static void reach(struct walk *w, const struct code_insn *insn)
{
	const size_t i = (size_t)(insn - w->body.v);

	if (i < w->body.n && !w->is_reached[i]) {
		w->is_reached[i] = true;
		w->pending[w->npending++] = i;
	}
}

/* Adds the successors of the instruction to the walk. Returns true if the function can end there without an effect. */
/* NOLINTNEXTLINE(misc-no-recursion) */
static bool follow(struct folding *folding, struct walk *w, const struct code_insn *insn)
{
	const enum flow flow = flow_of(&w->body.function, insn);
	const struct code_insn *target = insn->target ? code_body_find(&w->body, insn->target) : nullptr;
	struct callee callee;

	if (!insn->steppable || insn->kind == CODE_ATOMIC)
		return false;
	if (flow == FLOW_RETURNS)
		return true;
	if (flow == FLOW_CALLS && !may_remove_call(folding, insn))
		return false;
	if (flow != FLOW_JUMPS)
		reach(w, insn + 1);
	if (flow == FLOW_GOES_ON || flow == FLOW_CALLS)
		return false;
	if (target) {
		reach(w, target);
		return false;
	}
	/* A jump through a register may be that of a switch, whose cases are not known. */
	callee = file_calls_callee(folding->calls, insn);
	return (!callee.address && !callee.symbol) || may_remove_call(folding, insn);
}

/* NOLINTNEXTLINE(misc-no-recursion) */
static bool has_path_without_effect(struct folding *folding, const struct code_function *f)
{
	struct walk w = {};
	bool found = false;

	if (!code_scan(folding->calls->map, f, &w.body) || !w.body.n) {
		code_body_clear(&w.body);
		return false;
	}
	w.is_reached = xnewn(bool, w.body.n);
	w.pending = xnewn(size_t, w.body.n);
	reach(&w, w.body.v);
	while (w.npending && !found)
		found = follow(folding, &w, &w.body.v[w.pending[--w.npending]]);
	free(w.is_reached);
	free(w.pending);
	code_body_clear(&w.body);
	return found;
}

/* NOLINTNEXTLINE(misc-no-recursion) */
bool folding_may_remove(struct folding *folding, const struct code_function *f)
{
	uintptr_t result = (uintptr_t)map_get(&folding->known, f->address);

	if (f->is_go && f->size > GO_INLINED_BYTES_MAX)
		return false;
	if (!result && folding->depth < DEPTH_MAX) {
		/* A recursion that returns also has a path without the recursive call. */
		map_put(&folding->known, f->address, (void *)KEPT);
		folding->depth++;
		result = has_path_without_effect(folding, f) ? REMOVABLE : KEPT;
		folding->depth--;
		map_put(&folding->known, f->address, (void *)result);
	}
	return result != KEPT;
}

void folding_clear(struct folding *folding)
{
	map_clear(&folding->known);
}
