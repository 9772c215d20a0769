/* Names of functions in ELF files, by offset in the file: of .symtab, else of .dynsym. What a file says is checked. */
#ifndef TRACER_SYMBOLS_H
#define TRACER_SYMBOLS_H

#include "binary/elf_file.h"
#include "binary/mapped_file.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct symbol {
	uint64_t at, size;
	const char *name;
};

struct symbols {
	struct mapped_file image; /* no data: it could not be mapped */
	struct elf_file file;
	struct symbol *v; /* by address */
	size_t n;
	unsigned scans; /* of symbols_look_up() */
};

/* Never fails: a file without names has none. */
void symbols_open(struct symbols *s, const char *path);
/* The same in two parts, for who may not need the names: sorting them takes long. They are read once. */
void symbols_map(struct symbols *s, const char *path);
void symbols_read(struct symbols *s);
void symbols_close(struct symbols *s);
/* The address that the byte of the file has in the program headers, as addr2line(1) takes it; the offset itself if none. */
uint64_t symbols_address(const struct symbols *s, uint64_t off);
/* The function that holds the address; NULL: none is known. */
const struct symbol *symbols_find(const struct symbols *s, uint64_t addr);
/* The same without symbols_read(), since most runs name only a few places. The name is NULL if none is known. */
struct symbol symbols_look_up(struct symbols *s, uint64_t addr);

#endif
