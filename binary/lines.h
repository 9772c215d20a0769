/* Source lines and inlined calls, from debug information (libdw). */
#ifndef BINARY_LINES_H
#define BINARY_LINES_H

#include <stddef.h>
#include <stdint.h>

struct Dwarf;
struct Elf;

struct lines {
	struct Dwarf *dwarf; /* NULL: the file has none */
	struct Dwarf *shared;
	int fd;
};

/* A function, and the line in it that is executing. The strings live as long as the open file. */
struct source_location {
	const char *function; /* the symbol, else the plain name; NULL: unknown */
	const char *scope;    /* for a plain name: the class or namespace around it; else NULL */
	const char *path;     /* of the source file; NULL: unknown */
	int line;
};

/* The line of the code that begins at an address. At address 0, the first line of a function's definition. */
struct line_row {
	uint64_t address;
	struct source_location at; /* only Go's rows have a function */
	const char *directory;     /* at which a relative path begins; NULL: unknown */
	const char *defined;       /* at address 0: the function's symbol, else its plain name; NULL: unknown */
	bool is_unoptimised;       /* its unit is known to be compiled without optimisation */
};

/* Returns false if the row is of no interest. */
typedef bool line_row_fn(void *ctx, const struct line_row *row);

void lines_open(struct lines *l, const char *path);
/* The same for the two parts of a struct debug_file, which must outlive `l`. */
void lines_open_separate(struct lines *l, struct Elf *elf, struct Elf *shared);
void lines_close(struct lines *l);
/* *file, without its directory, lives as long as `l`. False: the line of this address is not known. */
bool lines_find(const struct lines *l, uint64_t addr, const char **file, int *line);
/*
 * The functions that are executing at an address: the innermost inlined one first, and the one that has the code last.
 * Returns their number, which is 0 if the address has no line.
 */
size_t lines_inlined(const struct lines *l, uint64_t addr, struct source_location *out, size_t max);
/* The directory at which the relative paths of this address begin, or NULL. */
const char *lines_directory(const struct lines *l, uint64_t addr);
/* Each row that begins a statement, and then the definitions in each unit that had a row of interest. */
void lines_each(const struct lines *l, line_row_fn *fn, void *ctx);

#endif
