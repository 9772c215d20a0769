#include "binary/code/cpuid_patch.h"

#include "base/mem.h"
#include "binary/code/code_scan.h"
#include "binary/memo.h"
#include "binary/x86.h"

#include <string.h>
#include <sys/stat.h>

#define CPUID "\x0f\xa2"
#define EMIT(b, bytes) buf_add(b, bytes, sizeof(bytes) - 1)

enum {
	PAGE = 4096,
	CPUID_LEN = 2,
	LEAD_MAX = 3,        /* instructions before CPUID that a trampoline may execute */
	SPAN_MAX = 4 * PAGE, /* each patched page is copied in every process */
};

struct patcher {
	struct cpuid_patch *out;
	struct code_map *map;
	const Elf64_Phdr *segment;
	const struct hwrand_sites *others;
	uint64_t code, trampolines; /* the addresses of the two ranges */
	size_t room;                /* for trampolines */
};

static void emit32(struct buf *b, uint32_t value)
{
	buf_add(b, &value, sizeof value);
}

/* `base` is the address of the buffer. */
static void emit_jump(struct buf *b, uint64_t base, uint64_t target)
{
	EMIT(b, "\xe9");
	emit32(b, (uint32_t)(target - (base + b->len + sizeof(uint32_t))));
}

/*
 * The routine that all trampolines share. It returns to rdx with eax and ecx unchanged if the leaf is not in the table,
 * or else to rdx + 4 with the address of the results in rbx. LEA and JRCXZ compare without changing a flag.
 */
static void emit_lookup(struct buf *b, const struct cpuid_answer *answers, size_t n)
{
	enum { SUBLEAF_TEST = 7, ENTRY = 13 + sizeof answers->reg };

	EMIT(b, "\x89\xcb"); /* mov %ecx, %ebx */
	for (const struct cpuid_answer *a = answers; a < answers + n; a++) {
		const bool any = a->subleaf == CPUID_ANY_SUBLEAF;

		EMIT(b, "\x8d\x88"); /* lea -leaf(%rax), %ecx */
		emit32(b, -a->leaf);
		EMIT(b, "\xe3\x02\xeb"); /* jrcxz .+4; jmp next */
		buf_addc(b, (char)(ENTRY + (any ? 0 : SUBLEAF_TEST)));
		if (!any) {
			EMIT(b, "\x8d\x4b"); /* lea -subleaf(%rbx), %ecx */
			buf_addc(b, (char)-a->subleaf);
			EMIT(b, "\xe3\x02\xeb");
			buf_addc(b, ENTRY);
		}
		EMIT(b, "\x48\x8d\x1d\x06\0\0\0"); /* lea results(%rip), %rbx */
		EMIT(b, "\x48\x8d\x52\x04");       /* lea 4(%rdx), %rdx */
		EMIT(b, "\xff\xe2");               /* jmp *%rdx */
		buf_add(b, a->reg, sizeof a->reg);
	}
	EMIT(b, "\x89\xd9\xff\xe2"); /* mov %ebx, %ecx; jmp *%rdx */
}

/* Executes [from, to), which has the CPUID at `at`. */
static void emit_trampoline(struct patcher *p, uint64_t from, uint64_t at, uint64_t to)
{
	const unsigned char *code = code_map_bytes(p->map, from, to - from);
	struct buf *b = &p->out->trampolines;

	buf_add(b, code, at - from);
	EMIT(b, "\x48\x8d\x15\x05\0\0\0"); /* lea miss(%rip), %rdx */
	emit_jump(b, p->trampolines, p->trampolines);
	EMIT(b, CPUID "\xeb\x0b");                               /* miss: cpuid; jmp done */
	EMIT(b, "\x8b\x03\x8b\x4b\x08\x8b\x53\x0c\x8b\x5b\x04"); /* loads eax, ecx, edx and ebx from (%rbx) */
	buf_add(b, code + (at + CPUID_LEN - from), to - at - CPUID_LEN);
	emit_jump(b, p->trampolines, to);
}

/* The instruction has the same effect at any address, and cannot fault. */
static bool is_plain(const struct patcher *p, const struct code_insn *i)
{
	ZydisDecodedOperand op[ZYDIS_MAX_OPERAND_COUNT];
	ZydisDecodedInstruction d;

	return i->movable && !i->ends_block && !i->may_fault &&
	       insn_decode(code_map_bytes(p->map, i->address, i->length), i->length, &d, op) &&
	       !(d.attributes & ZYDIS_ATTRIB_IS_RELATIVE);
}

static bool is_available(const struct patcher *p, uint64_t from, uint64_t to)
{
	const uint64_t offset = from - p->segment->p_vaddr + p->segment->p_offset;

	for (size_t i = 0; i < p->others->n; i++)
		if (p->others->at[i].off - offset < to - from)
			return false;
	return !p->out->sites || (from >= p->code + p->out->code.len && to - p->code <= SPAN_MAX);
}

/* Puts the jump at `first`. False if that is not possible. */
static bool divert(struct patcher *p, const struct code_body *b, const struct code_insn *first,
		   const struct code_insn *cpuid)
{
	const uint64_t from = first->address, window = code_window(p->map, b, first);
	const uint64_t to = MAX(from + window, cpuid->address + CPUID_LEN);
	struct cpuid_patch *out = p->out;
	const size_t before = out->trampolines.len;

	if (!window || !is_available(p, from, to))
		return false;
	for (const struct code_insn *i = first; i < b->v + b->n && i->address < to; i++)
		if (i != cpuid && !is_plain(p, i))
			return false;
	emit_trampoline(p, from, cpuid->address, to);
	if (out->trampolines.len > p->room) {
		out->trampolines.len = before;
		return false;
	}
	if (!out->sites++)
		p->code = from;
	buf_add(&out->code, code_map_bytes(p->map, p->code + out->code.len, 1), from - p->code - out->code.len);
	emit_jump(&out->code, p->code, p->trampolines + before);
	/* A branch may enter after the window, and still finds the real instruction there. */
	buf_add(&out->code, code_map_bytes(p->map, from, to - from) + JMP_LEN, to - from - JMP_LEN);
	return true;
}

static void patch_function(struct patcher *p, const struct code_function *f)
{
	struct code_body b;

	if (!code_scan(p->map, f, &b))
		return;
	for (struct code_insn *i = b.v; i < b.v + b.n; i++) {
		if (i->length != CPUID_LEN || memcmp(f->bytes + (i->address - f->address), CPUID, CPUID_LEN) != 0)
			continue;
		i->movable = true;
		for (long lead = 0; lead <= LEAD_MAX && lead <= i - b.v && !divert(p, &b, i - lead, i); lead++)
			continue;
		i->movable = false;
	}
	code_body_clear(&b);
}

static const Elf64_Phdr *segment_at(const struct code_map *m, uint64_t offset)
{
	for (size_t i = 0; i < m->unwind.file.nsegments; i++) {
		const Elf64_Phdr *s = &m->unwind.file.segments[i];

		if (functions_code(&m->unwind, s) && offset - s->p_offset < s->p_filesz)
			return s;
	}
	return NULL;
}

/* The bytes between the end of the segment and the end of its page, unless another segment uses that page. */
static size_t unused_end(const struct code_map *m, const Elf64_Phdr *s)
{
	const uint64_t end = s->p_vaddr + s->p_filesz, room = -end % PAGE;

	for (size_t i = 0; i < m->unwind.file.nsegments; i++) {
		const Elf64_Phdr *other = &m->unwind.file.segments[i];

		if (other->p_type == PT_LOAD && other->p_vaddr - end < room)
			return 0;
	}
	return s->p_memsz == s->p_filesz ? room : 0;
}

/* out->trampolines holds the shared routine. */
static void patch_segment(struct cpuid_patch *out, struct code_map *m, const Elf64_Phdr *s,
			  const struct hwrand_sites *others)
{
	struct patcher p = {.out = out, .map = m, .segment = s, .others = others};
	const unsigned char *code = m->symbols.map + s->p_offset, *hit;

	p.trampolines = s->p_vaddr + s->p_filesz;
	p.room = unused_end(m, s);
	for (uint64_t at = 0; at < s->p_filesz && (hit = memmem(code + at, s->p_filesz - at, CPUID, CPUID_LEN));) {
		struct code_function f;

		at = (uint64_t)(hit - code) + 1;
		if (code_map_find(m, s->p_vaddr + at - 1, &f)) {
			patch_function(&p, &f);
			at = MAX(at, f.address + f.size - s->p_vaddr);
		}
	}
	if (!out->sites)
		buf_clear(&out->trampolines);
	out->code_offset = p.code - s->p_vaddr + s->p_offset;
	out->trampolines_offset = s->p_offset + s->p_filesz;
}

/* An entry of the analysis cache is the struct, followed by the bytes of its two buffers. */
static void store(const struct memo_key *key, const struct cpuid_patch *patch)
{
	struct buf entry = {0};

	buf_add(&entry, patch, sizeof *patch);
	buf_add(&entry, patch->code.data, patch->code.len);
	buf_add(&entry, patch->trampolines.data, patch->trampolines.len);
	memo_put(key, entry.data, entry.len);
	buf_clear(&entry);
}

static bool recall(const struct memo_key *key, struct cpuid_patch *out)
{
	const struct cpuid_patch *known = memo_get(key, &(size_t){0});

	if (!known)
		return false;
	buf_clear(&out->trampolines);
	*out = *known;
	out->code = out->trampolines = (struct buf){0};
	buf_add(&out->code, known + 1, known->code.len);
	buf_add(&out->trampolines, (const char *)(known + 1) + known->code.len, known->trampolines.len);
	return true;
}

void cpuid_patch_make(struct cpuid_patch *out, struct code_map *m, const struct hwrand_sites *others,
		      const struct cpuid_answer *answers, size_t n)
{
	const Elf64_Phdr *s = others->n ? segment_at(m, others->at[0].off) : NULL;
	struct memo_key key = {.kind = MEMO_CPUID};
	struct memo_digest table;
	struct stat st;

	*out = (struct cpuid_patch){0};
	if (!s || stat(m->path, &st) < 0)
		return;
	emit_lookup(&out->trampolines, answers, n);
	table = memo_digest(out->trampolines.data, out->trampolines.len);
	key.of = memo_digest_file(m->path, &st, m->symbols.map, m->symbols.len);
	key.part[0] = table.lo;
	key.part[1] = table.hi;
	if (recall(&key, out))
		return;
	patch_segment(out, m, s, others);
	store(&key, out);
}
