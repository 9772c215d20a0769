/* Where the functions of an ELF file begin, by its unwind tables: what decoding may start from. What a file says is checked. */
#ifndef TRACER_FUNCTIONS_H
#define TRACER_FUNCTIONS_H

#include "binary/elf_file.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct functions {
	const unsigned char *data;
	size_t size;
	struct elf_file file;
	const int32_t (*table)[2]; /* function start and FDE, relative to hdr_vaddr; sorted */
	size_t n;
	uint64_t hdr_vaddr;
};

/* False: it is no program for this machine. A file without tables has no functions. */
bool functions_open(struct functions *f, const unsigned char *data, size_t size);
void functions_close(struct functions *f);
/* The address at which function i begins. */
uint64_t functions_start(const struct functions *f, size_t i);
/* Its length; UINT64_MAX if that is not known. */
uint64_t functions_length(const struct functions *f, size_t i);
/* How many functions begin at vaddr or before. */
size_t functions_until(const struct functions *f, uint64_t vaddr);
/* The start of the function that holds vaddr, or 0. */
uint64_t functions_of(const struct functions *f, uint64_t vaddr);
/*
 * Padding between two functions, which nobody executes: the part of it in [from, to) that begins lowest and has at least n bytes.
 * from == *hi finds the next one.
 */
bool functions_padding(const struct functions *f, const Elf64_Phdr *p, uint64_t from, uint64_t to, unsigned n, uint64_t *lo, uint64_t *hi);
/*
 * Finds the unwind rules (the FDE) of the function that holds vaddr, by a linear search of .eh_frame. It is for files without
 * an index of that section, such as those of `gcc -static`. The results are addresses. Returns false if there are none.
 */
bool functions_search_rules(const struct functions *f, uint64_t vaddr, uint64_t *start, uint64_t *rules);
/* The segment holds code, and lies in the file as a whole. */
bool functions_code(const struct functions *f, const Elf64_Phdr *p);

#endif
