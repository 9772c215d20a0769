#include "binary/points_scan.h"

#include "arch/x86_code.h"
#include "base/mem.h"
#include "binary/x86.h"
#include "binary/functions.h"
#include "binary/symbols.h"

#include <Zydis/Zydis.h>
#include <stdlib.h>
#include <string.h>

enum {
	INSNS_MAX = 400,  /* looked at in one function */
	TARGETS = 64,
	ENTRY = 16,       /* the first instruction that fits, of so many, stands for the function's entry */
	PAGE = 4096,
	INSN_MAX = 15,
};

/* One function, decoded along its branches only: what lies behind a jump and is jumped to by nobody may be data. */
struct function {
	uint64_t fits[INSNS_MAX]; /* instructions that can be moved, by offset */
	bool chosen[INSNS_MAX];
	unsigned n;
	uint64_t target[TARGETS]; /* of branches forward */
	unsigned ntargets;
};

static void choose(struct function *f, uint64_t from)
{
	for (unsigned i = 0; i < f->n; i++)
		if (f->fits[i] >= from) {
			f->chosen[i] = true;
			return;
		}
}

static bool is_jump(const ZydisDecodedInstruction *i)
{
	return i->meta.category == ZYDIS_CATEGORY_COND_BR || i->meta.category == ZYDIS_CATEGORY_UNCOND_BR;
}

/* A loop's head is where a branch goes back to; what is jumped to later is remembered. */
static void branch(struct function *f, uint64_t start, uint64_t at, const ZydisDecodedInstruction *i)
{
	uint64_t to = at + i->length + (uint64_t)i->raw.imm[0].value.s;

	if (!i->raw.imm[0].is_relative)
		return;
	if (to <= at && to >= start)
		choose(f, to);
	else if (to > at && f->ntargets < TARGETS)
		f->target[f->ntargets++] = to;
}

/* Loads or stores at an address that is not the stack's: where a race can show. */
static bool touches(const ZydisDecodedInstruction *i)
{
	enum { RSP = 4, RBP = 5, MOD_NONE = 0, MOD_REGISTER = 3 };
	const bool sib = i->raw.modrm.rm == RSP;
	const unsigned base = sib ? i->raw.sib.base : i->raw.modrm.rm;

	if (!(i->attributes & ZYDIS_ATTRIB_HAS_MODRM) || i->raw.modrm.mod == MOD_REGISTER || i->mnemonic == ZYDIS_MNEMONIC_LEA ||
	    i->mnemonic == ZYDIS_MNEMONIC_NOP)
		return false;
	if (i->raw.rex.B && base != RBP) /* r12 and its like; r13 without a displacement means none, as rbp does */
		return true;
	return base == RBP ? i->raw.modrm.mod == MOD_NONE : base != RSP;
}

static bool goes_on(const ZydisDecodedInstruction *i)
{
	switch (i->meta.category) {
	case ZYDIS_CATEGORY_UNCOND_BR:
	case ZYDIS_CATEGORY_RET:
	case ZYDIS_CATEGORY_INTERRUPT:
		return false;
	default:
		return i->mnemonic != ZYDIS_MNEMONIC_UD2 && i->mnemonic != ZYDIS_MNEMONIC_HLT;
	}
}

/* The next place that is jumped to; 0: none. */
static uint64_t next_target(const struct function *f, uint64_t at)
{
	uint64_t next = 0;

	for (unsigned i = 0; i < f->ntargets; i++)
		if (f->target[i] >= at && (!next || f->target[i] < next))
			next = f->target[i];
	return next;
}

static void scan_function(const ZydisDecoder *dec, const unsigned char *data, uint64_t at, uint64_t end, unsigned flags,
			  struct function *f)
{
	const uint64_t start = at;
	ZydisDecodedInstruction i;

	f->n = f->ntargets = 0;
	for (unsigned k = 0; k < INSNS_MAX && at && at + INSN_MAX < end; k++) {
		if (!data[at] && (flags & POINTS_SKIP_ZEROS)) {
			at = next_target(f, at + 1);
			continue;
		}
		if (ZYAN_FAILED(ZydisDecoderDecodeInstruction(dec, NULL, data + at, end - at, &i)))
			return;
		/* What is replaced lies within one page, so that pages can be written as a whole. */
		if (i.length >= 5 && at % PAGE + INSN_MAX < PAGE && detour_fits(data + at, INSN_MAX)) {
			f->chosen[f->n] = (flags & POINTS_AT_ACCESSES) && touches(&i);
			f->fits[f->n++] = at;
			if (f->n == 1 && k < ENTRY)
				choose(f, at);
		}
		if (is_jump(&i))
			branch(f, start, at, &i);
		at = goes_on(&i) ? at + i.length : next_target(f, at + i.length);
	}
}

static int by_value(const void *a, const void *b)
{
	const uint64_t *x = a, *y = b;

	return *x < *y ? -1 : *x > *y;
}

/* Where the functions of a segment begin, as offsets in the file, sorted. */
struct starts {
	size_t n;
	size_t main; /* the one nearest to main, about which a program's own code lies; n: there is none */
	uint64_t at[];
};

/* A segment of code that is looked through. */
struct scan {
	struct functions f;
	struct symbols *names;
	struct memo_digest digest;
	const Elf64_Phdr *code;
	ZydisDecoder dec;
	unsigned flags;
};

static size_t main_of(const struct scan *c, const struct starts *v)
{
	for (size_t i = 0; i < c->names->n; i++) {
		const struct symbol *y = &c->names->v[i];
		if (strcmp(y->name, "main") && strcmp(y->name, "main.main"))
			continue;
		for (size_t k = 0; k < v->n; k++)
			if (v->at[k] >= y->at - c->code->p_vaddr + c->code->p_offset)
				return k;
	}
	return v->n;
}

/* Heap. Go has names, and no unwind tables. */
static struct starts *starts_of(const struct scan *c)
{
	const struct memo_key key = {c->digest, MEMO_FUNCTIONS, {(uint64_t)(c->code - c->f.file.segments)}};
	size_t all, len;
	const void *known = memo_get(&key, &len);
	struct starts *v;

	if (known)
		return xmemdup(known, len);
	symbols_read(c->names);
	all = c->f.n ? c->f.n : c->names->n;
	v = xmalloc(sizeof *v + all * sizeof *v->at);
	v->n = 0;
	for (size_t i = 0; i < all; i++) {
		uint64_t at = c->f.n ? functions_start(&c->f, i) : c->names->v[i].at;
		if (at >= c->code->p_vaddr && at < c->code->p_vaddr + c->code->p_filesz)
			v->at[v->n++] = at - c->code->p_vaddr + c->code->p_offset;
	}
	v->main = main_of(c, v);
	memo_put(&key, v, sizeof *v + v->n * sizeof *v->at);
	return v;
}

/* Kept function by function: to decode all of a large program would take longer than most runs. */
static void add_function(const struct scan *c, uint64_t start, struct point_places *out)
{
	const uint64_t end = c->code->p_offset + c->code->p_filesz;
	const struct memo_key key = {c->digest, MEMO_POINTS, {start, end << 2 | c->flags}};
	size_t len, n = 0;
	const uint64_t *at = memo_get(&key, &len);
	struct function x;

	if (!at) {
		scan_function(&c->dec, c->f.data, start, end, c->flags, &x);
		for (unsigned i = 0; i < x.n; i++)
			if (x.chosen[i])
				x.fits[n++] = x.fits[i];
		at = x.fits;
		len = n * sizeof *at;
		memo_put(&key, at, len);
	}
	for (size_t i = 0; i < len / sizeof *at && out->n < POINTS_MAX; i++)
		out->at[out->n++] = at[i];
}

/* Mostly main; or any. */
static size_t middle_of(const struct starts *v, struct rng *r)
{
	const size_t any = rng_below(r, v->n);

	return rng_below(r, 4) && v->main < v->n ? v->main : any;
}

static void scan_code(const struct scan *c, unsigned around, struct rng *r, struct point_places *out)
{
	struct starts *v = starts_of(c);
	const size_t middle = v->n ? middle_of(v, r) : 0;

	/* Outwards: there may be more places than are kept. */
	for (size_t k = 0; v->n && k <= 2 * (size_t)around && out->n < POINTS_MAX; k++) {
		size_t i = k % 2 ? middle + (k + 1) / 2 : middle - k / 2;
		if (i < v->n && (!i || v->at[i] != v->at[i - 1]))
			add_function(c, v->at[i], out);
	}
	free(v);
}

void points_scan(struct symbols *names, struct memo_digest digest, unsigned around, unsigned flags, struct rng *r,
		 struct point_places *out)
{
	struct scan c = {.names = names, .digest = digest, .flags = flags};
	size_t n = 0;

	if (!names->image.data || !functions_open(&c.f, names->image.data, names->image.size))
		return;
	X86_ONLY();
	ZydisDecoderInit(&c.dec, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
	for (c.code = c.f.file.segments; c.code < c.f.file.segments + c.f.file.nsegments; c.code++)
		if (functions_code(&c.f, c.code))
			scan_code(&c, around, r, out);
	qsort(out->at, out->n, sizeof *out->at, by_value);
	for (size_t i = 0; i < out->n; i++)
		if (!n || out->at[i] != out->at[n - 1])
			out->at[n++] = out->at[i];
	out->n = n;
	functions_close(&c.f);
}
