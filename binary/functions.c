#include "binary/functions.h"

#include "arch/x86_code.h"
#include "base/mem.h"

#include <Zydis/Zydis.h>
#include <string.h>

/* DW_EH_PE encodings of .eh_frame_hdr that linkers write (LSB core, "DWARF Extensions"). */
enum { EH_SDATA4_DATAREL = 0x3b, EH_UDATA4 = 0x03, EH_SDATA4_PCREL = 0x1b };

static bool inside(const struct functions *f, uint64_t off, uint64_t n)
{
	return off <= f->size && n <= f->size - off;
}

static void find_table(struct functions *f)
{
	for (unsigned i = 0; i < f->file.nsegments; i++) {
		const Elf64_Phdr *p = f->file.segments + i;
		const unsigned char *h;
		uint32_t count;
		if (p->p_type != PT_GNU_EH_FRAME || p->p_filesz < 12 || p->p_offset % 4 || !inside(f, p->p_offset, p->p_filesz))
			continue;
		h = f->data + p->p_offset;
		if (h[0] != 1 || h[1] != EH_SDATA4_PCREL || h[2] != EH_UDATA4 || h[3] != EH_SDATA4_DATAREL)
			return;
		memcpy(&count, h + 8, sizeof count);
		if (count > (p->p_filesz - 12) / 8)
			return;
		f->table = (const void *)(h + 12);
		f->n = count;
		f->hdr_vaddr = p->p_vaddr;
	}
}

bool functions_open(struct functions *f, const unsigned char *data, size_t size)
{
	*f = (struct functions){.data = data, .size = size};
	if (!elf_file_open_memory(&f->file, data, size) || f->file.header.e_machine != ARCH_ELF_MACHINE || !f->file.nsegments) {
		functions_close(f);
		return false;
	}
	find_table(f);
	return true;
}

void functions_close(struct functions *f)
{
	elf_file_close(&f->file);
}

uint64_t functions_start(const struct functions *f, size_t i)
{
	return f->hdr_vaddr + (uint64_t)(int64_t)f->table[i][0];
}

/*
 * The length of function i, as its FDE says: length, CIE, start relative to itself, length (LSB core, "The Common Frame Information
 * Format"), each of four bytes as linkers write them where the table looks as it does. UINT64_MAX: it says something else.
 */
uint64_t functions_length(const struct functions *f, size_t i)
{
	uint64_t at = f->hdr_vaddr + (uint64_t)(int64_t)f->table[i][1];
	int32_t start;
	uint32_t n;

	for (unsigned k = 0; k < f->file.nsegments; k++) {
		const Elf64_Phdr *p = f->file.segments + k;
		const unsigned char *fde;
		if (p->p_type != PT_LOAD || at < p->p_vaddr || at - p->p_vaddr + 16 > p->p_filesz || !inside(f, p->p_offset, p->p_filesz))
			continue;
		fde = f->data + p->p_offset + (at - p->p_vaddr);
		memcpy(&start, fde + 8, sizeof start);
		memcpy(&n, fde + 12, sizeof n);
		return at + 8 + (uint64_t)(int64_t)start == functions_start(f, i) ? n : UINT64_MAX;
	}
	return UINT64_MAX;
}

size_t functions_until(const struct functions *f, uint64_t vaddr)
{
	int64_t want = (int64_t)(vaddr - f->hdr_vaddr);
	size_t lo = 0, hi = f->n;

	while (lo < hi) {
		size_t mid = (lo + hi) / 2;
		if (f->table[mid][0] <= want)
			lo = mid + 1;
		else
			hi = mid;
	}
	return lo;
}

uint64_t functions_of(const struct functions *f, uint64_t vaddr)
{
	size_t lo = functions_until(f, vaddr);

	/* The code of Go in a program with some C lies behind the last function of C, megabytes of it. */
	return lo && vaddr - functions_start(f, lo - 1) < functions_length(f, lo - 1) ? functions_start(f, lo - 1) : 0;
}

/* It reads FDEs in the one encoding that functions_length() knows. */
bool functions_search_rules(const struct functions *f, uint64_t vaddr, uint64_t *start, uint64_t *rules)
{
	struct {
		uint32_t length, cie; /* `length` does not count itself; `cie` is 0 in a CIE */
		int32_t start;        /* relative to this member */
		uint32_t size;
	} entry;
	size_t size = 0;
	const char *section = elf_file_section(&f->file, ".eh_frame", &size);
	const uint64_t offset = (uintptr_t)section - (uintptr_t)f->data;

	if (!section || !inside(f, offset, size))
		return false;
	for (uint64_t at = 0; at + sizeof entry <= size; at += sizeof entry.length + (uint64_t)entry.length) {
		memcpy(&entry, section + at, sizeof entry);
		*rules = elf_file_address(&f->file, offset + at);
		*start = *rules + sizeof entry.length + sizeof entry.cie + (uint64_t)(int64_t)entry.start;
		if (entry.length && entry.cie && vaddr - *start < entry.size)
			return true;
	}
	return false;
}

static bool is_padding(const unsigned char *code, const unsigned char *end)
{
	ZydisDecodedInstruction i;
	ZydisDecoder dec;

	X86_ONLY();
	ZydisDecoderInit(&dec, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
	for (; code < end; code += i.length)
		if (ZYAN_FAILED(ZydisDecoderDecodeInstruction(&dec, NULL, code, (size_t)(end - code), &i)) ||
		    (i.mnemonic != ZYDIS_MNEMONIC_NOP && i.mnemonic != ZYDIS_MNEMONIC_INT3))
			return false;
	return true;
}

bool functions_padding(const struct functions *f, const Elf64_Phdr *p, uint64_t from, uint64_t to, unsigned n, uint64_t *lo, uint64_t *hi)
{
	for (size_t i = MAX(functions_until(f, from), (size_t)1); i < f->n; i++) {
		uint64_t start = functions_start(f, i - 1), end = start + functions_length(f, i - 1), next = functions_start(f, i);
		if (start >= to)
			return false;
		if (start < p->p_vaddr || end < start || end >= next || next > p->p_vaddr + p->p_filesz)
			continue;
		*lo = MAX(end, from);
		*hi = MIN(next, to);
		/* Decoded from the function's end on, as it was written. */
		if (*lo < *hi && *hi - *lo >= n &&
		    is_padding(f->data + p->p_offset + (end - p->p_vaddr), f->data + p->p_offset + (next - p->p_vaddr)))
			return true;
	}
	return false;
}

bool functions_code(const struct functions *f, const Elf64_Phdr *p)
{
	return p->p_type == PT_LOAD && (p->p_flags & PF_X) && inside(f, p->p_offset, p->p_filesz);
}
