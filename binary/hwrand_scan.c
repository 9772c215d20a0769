#include "binary/hwrand_scan.h"

#include "arch/sysreg.h"
#include "arch/x86_code.h"
#include "base/array.h"
#include "base/mem.h"
#include "binary/delay.h"
#include "binary/functions.h"

#include <Zydis/Zydis.h>
#include <stdlib.h>
#include <string.h>

/* What it is whose opcode bytes are at `hit`, if decoding from the function's start comes to it. *known is the start of an
 * instruction before it, or 0, and moves on: a function with many hits is decoded once. */
static enum hwrand_kind confirmed(const struct functions *e, const ZydisDecoder *dec, const Elf64_Phdr *p, uint64_t hit, uint64_t *known)
{
	uint64_t start = functions_of(e, p->p_vaddr + hit - p->p_offset), at;
	ZydisDecodedInstruction ins;

	if (!start || start < p->p_vaddr)
		return HW_NONE;
	at = MAX(p->p_offset + (start - p->p_vaddr), *known);
	do {
		if (at > hit || ZYAN_FAILED(ZydisDecoderDecodeInstruction(dec, NULL, e->data + at, e->size - at, &ins)))
			return HW_NONE;
		*known = at;
		at += ins.length;
	} while (at <= hit);
	switch (ins.mnemonic) {
	case ZYDIS_MNEMONIC_RDRAND:
	case ZYDIS_MNEMONIC_RDSEED:
	case ZYDIS_MNEMONIC_RDPID: return at == hit + 3 ? HW_TRAPS : HW_NONE;
	case ZYDIS_MNEMONIC_CPUID: return at == hit + 2 ? HW_CPUID : HW_NONE;
	case ZYDIS_MNEMONIC_RDTSC: return *known == hit ? HW_STOPWATCH : HW_NONE;
	case ZYDIS_MNEMONIC_PAUSE: return at == hit + DELAY_PAUSE_LEN ? HW_PAUSE : HW_NONE;
	case ZYDIS_MNEMONIC_XSAVE: return at == hit + 5 ? HW_XSAVE : HW_NONE;
	case ZYDIS_MNEMONIC_XSAVEC: return at == hit + 5 ? HW_XSAVEC : HW_NONE;
	default: return HW_NONE;
	}
}

/* What the bytes may be, before anything is decoded. */
static bool likely(const unsigned char *from, const unsigned char *c, const unsigned char *end)
{
	const unsigned char linker[3] = {0x64, 0x24, 0x40}; /* 0x40(%rsp), and /4: 0f c7 XSAVEC, 0f ae XSAVE */
	const unsigned char leaf_1[5] = {0xb8, 1, 0, 0, 0}; /* mov $1, %eax: a little before the CPUID */
	enum { LITTLE = 16 };
	const size_t before = (size_t)MIN(c - from, DELAY_REACH);
	struct delay_loop l;

	if (c[0] == 0xf3)
		return delay_loop(c - before, before + (size_t)MIN(end - c, DELAY_REACH), before, &l);
	if (c[1] == 0xa2)
		return memmem(c - from < LITTLE ? from : c - LITTLE, (size_t)MIN(c - from, LITTLE), leaf_1, sizeof leaf_1);
	/* 0f c7 with a register operand: /6 RDRAND (f0 to f7), /7 RDSEED (f8 to ff), or with f3 in front RDPID. */
	return (c[1] == 0xc7 && c[2] >= 0xf0) || !memcmp(c + 2, linker, sizeof linker);
}

static void add(struct hwrand_sites *out, uint64_t hit, enum hwrand_kind kind)
{
	ARRAY_APPEND(out->at, out->n, (struct hwrand_site){hit, kind});
}

static void scan_stopwatches(const struct functions *e, const ZydisDecoder *dec, const Elf64_Phdr *p, struct hwrand_sites *out)
{
	const unsigned char *c = e->data + p->p_offset, *end = c + p->p_filesz;
	uint64_t known = 0;

	for (; (c = memmem(c, (size_t)(end - c), "\x0f\x31", 2)); c++)
		if (confirmed(e, dec, p, (uint64_t)(c - e->data), &known) == HW_STOPWATCH)
			add(out, (uint64_t)(c - e->data), HW_STOPWATCH);
}

static void scan_segment(const struct functions *e, const ZydisDecoder *dec, const Elf64_Phdr *p, struct hwrand_sites *out)
{
	const unsigned char *from = e->data + p->p_offset, *end = from + p->p_filesz, *c = from;
	uint64_t known = 0;
	bool linker = false;

	for (; (c = x86_next_opcode(c, end)); c++) {
		uint64_t hit = (uint64_t)(c - e->data);
		enum hwrand_kind kind;
		if (!likely(from, c, end))
			continue;
		kind = confirmed(e, dec, p, hit, &known);
		if (kind == HW_NONE)
			out->unconfirmed++;
		else
			add(out, hit, kind);
		linker |= kind == HW_XSAVE && e->file.header.e_type == ET_DYN;
	}
	if (linker)
		scan_stopwatches(e, dec, p, out);
}

/* Constants share the segment with code. Go and assembly have no unwind tables, and even .text may hold constants. */
static void scan_sysregs(const struct functions *e, const Elf64_Phdr *p, struct hwrand_sites *out)
{
	size_t text_size = 0;
	const char *text = elf_file_section(&e->file, ".text", &text_size);
	const uint32_t *code, *end;

	if (p->p_offset % sizeof *code)
		return;
	code = (const uint32_t *)(e->data + p->p_offset);
	for (end = code + p->p_filesz / sizeof *code; (code = sysreg_next(code, end)); code++) {
		const uint64_t hit = (uint64_t)((const unsigned char *)code - e->data);

		if (functions_of(e, p->p_vaddr + hit - p->p_offset) ||
		    (text && (uintptr_t)code - (uintptr_t)text < text_size && sysreg_precedes_return(code, end)))
			add(out, hit, HW_TRAPS);
		else
			out->unconfirmed++;
	}
}

void hwrand_scan(const unsigned char *data, size_t size, struct hwrand_sites *out)
{
	struct functions e;
	ZydisDecoder dec;

	*out = (struct hwrand_sites){0};
	if (!functions_open(&e, data, size))
		return;
	ZydisDecoderInit(&dec, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
	for (unsigned i = 0; i < e.file.nsegments; i++) {
		if (!functions_code(&e, e.file.segments + i))
			continue;
		if (ARCH_X86_CODE)
			scan_segment(&e, &dec, e.file.segments + i, out);
		else
			scan_sysregs(&e, e.file.segments + i, out);
	}
	functions_close(&e);
}

void hwrand_sites_free(struct hwrand_sites *s)
{
	free(s->at);
	*s = (struct hwrand_sites){0};
}
