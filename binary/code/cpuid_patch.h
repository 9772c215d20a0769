/*
 * Rewrites the CPUID instructions of an ELF file so that they take their results from a table. A jump replaces the
 * instruction or one shortly before it, and leads to a trampoline in the unused end of the segment's last page. The
 * trampoline leaves the flags, the stack and all other registers as CPUID does. It executes the real instruction for a
 * leaf that is not in the table. The result is position-independent, and needs no new mapping.
 */
#ifndef BINARY_CODE_CPUID_PATCH_H
#define BINARY_CODE_CPUID_PATCH_H

#include "base/buf.h"
#include "binary/code/code_map.h"
#include "binary/hwrand_scan.h"

enum { CPUID_ANY_SUBLEAF = -1 };

struct cpuid_answer {
	uint32_t leaf;
	int8_t subleaf;
	uint32_t reg[4]; /* eax, ebx, ecx, edx */
};

/* Two ranges of bytes that replace those at these offsets of the file. Both are empty if nothing can be patched. */
struct cpuid_patch {
	uint64_t code_offset, trampolines_offset;
	struct buf code, trampolines;
	unsigned sites;
};

/* `others` is the file's hwrand_scan(). Patches the segment of its first site, and leaves all its sites alone. */
void cpuid_patch_make(struct cpuid_patch *out, struct code_map *m, const struct hwrand_sites *others,
		      const struct cpuid_answer *answers, size_t n);

#endif
