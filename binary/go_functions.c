/* The formats are those of pcHeader and functab in Go's runtime/symtab.go. */
#include "binary/go_functions.h"

#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

/* The first byte of the table names the release that introduced its format. */
enum { GO_1_2 = 0xfb, GO_1_16 = 0xfa, GO_1_18 = 0xf0, GO_1_20 = 0xf1 };
enum { WORD = 8, HEADER_WORDS = 9, FUNCTION_ALIGNMENT = 16, PADDING = 0xcc, SAMPLES = 64 };

static uint64_t word(const unsigned char *header, unsigned index)
{
	uint64_t value;

	memcpy(&value, header + WORD * index, sizeof value);
	return value;
}

/* The table's addresses, relative to the first. NULL unless they lie in the `size` bytes and ascend. */
static uint64_t *read_table(const unsigned char *header, size_t size, size_t *n)
{
	const bool offsets = header[0] == GO_1_18 || header[0] == GO_1_20;
	const size_t field = offsets ? sizeof(uint32_t) : sizeof(uint64_t);
	const uint64_t at = header[0] == GO_1_2 ? 2 * WORD : word(header, offsets ? 8 : 7), count = word(header, 1);
	uint64_t *starts;

	if ((!offsets && header[0] != GO_1_2 && header[0] != GO_1_16) || at > size || count < SAMPLES ||
	    count >= (size - at) / (2 * field))
		return NULL;
	starts = xnewn(uint64_t, count + 1);
	for (size_t i = 0; i <= count; i++) {
		memcpy(&starts[i], header + at + 2 * field * i, field);
		if (i && starts[i] < starts[i - 1]) {
			free(starts);
			return NULL;
		}
	}
	for (size_t i = count + 1; i-- > 0;)
		starts[i] -= starts[0];
	*n = count;
	return starts;
}

/* The linker fills the gaps between functions with INT3, so that byte precedes most of them. */
static bool agrees(const unsigned char *code, const uint64_t *starts, size_t n)
{
	unsigned misses = 0;

	for (size_t i = 1; i <= SAMPLES && misses <= SAMPLES / 4; i++) {
		const uint64_t at = starts[i * (n - 1) / SAMPLES];

		misses += !at || at == starts[n] || code[at - 1] != PADDING || code[at] == PADDING;
	}
	return misses <= SAMPLES / 4;
}

/* The address of the first function, or 0. The header's own value may be left to a relocation, so it is not used. */
static uint64_t find_text(const struct functions *f, const uint64_t *starts, size_t n)
{
	for (size_t i = 0; i < f->file.nsegments; i++) {
		const Elf64_Phdr *p = &f->file.segments[i];

		if (!functions_code(f, p) || starts[n] > p->p_filesz)
			continue;
		for (uint64_t at = -p->p_vaddr % FUNCTION_ALIGNMENT; at <= p->p_filesz - starts[n];
		     at += FUNCTION_ALIGNMENT)
			if (agrees(f->data + p->p_offset + at, starts, n))
				return p->p_vaddr + at;
	}
	return 0;
}

/* Position-independent programs have no section for the table, so it is found by its first bytes. */
uint64_t *go_functions(const struct functions *f, size_t *n)
{
	static const unsigned char magic[] = {0xff, 0xff, 0xff, 0, 0, 1, WORD}; /* after the byte of the release */
	const unsigned char *end = f->data + f->size;

	for (const unsigned char *at = f->data + 1; (at = memmem(at, (size_t)(end - at), magic, sizeof magic)); at++) {
		const size_t size = (size_t)(end - at) + 1;
		uint64_t *starts = size >= HEADER_WORDS * WORD ? read_table(at - 1, size, n) : NULL;
		const uint64_t text = starts ? find_text(f, starts, *n) : 0;

		if (text) {
			for (size_t i = 0; i <= *n; i++)
				starts[i] += text;
			return starts;
		}
		free(starts);
	}
	*n = 0;
	return NULL;
}
