/* libdw as lines_library() has loaded it, for the readers of debug information in this folder. */
#ifndef BINARY_LIBDW_H
#define BINARY_LIBDW_H

#include "binary/lines.h"

#include <dwarf.h>
#include <elfutils/libdw.h>
#include <elfutils/libdwelf.h>

/* clang-format off */
#define LIBDW_FUNCTIONS(X)                                                                                     \
	X(begin) X(end) X(addrdie) X(get_units) X(haspc) X(getsrc_die) X(lineno) X(linesrc) X(child)           \
	X(siblingof) X(tag) X(attr_integrate) X(formstring) X(formudata) X(getsrcfiles) X(filesrc)             \
	X(formref_die) X(getscopes_die) X(getlocation_addr) X(peel_type) X(aggregate_size) X(decl_file)    \
	X(getsrclines) X(onesrcline) X(lineaddr) X(linebeginstatement) X(lineendsequence) X(decl_line) X(hasattr) \
	X(begin_elf) X(setalt)
/* clang-format on */

struct libdw {
	bool loaded;
#define X(name) __typeof__(dwarf_##name) *(name);
	LIBDW_FUNCTIONS(X)
#undef X
	__typeof__(dwelf_elf_gnu_build_id) *build_id;
	__typeof__(dwelf_elf_gnu_debuglink) *debuglink;
};

extern struct libdw dw;

/* Limits the recursion in a damaged file. */
enum { NESTING_MAX = 128 };

/* The function that holds an address, and then the calls that are inlined there, from the outermost on. */
struct scopes {
	uint64_t addr;
	Dwarf_Die v[NESTING_MAX];
	size_t n;
};

/* False if the file describes no function at this address. */
bool lines_scopes(const struct lines *l, uint64_t addr, struct scopes *out);
/* NULL if the entry has no such string. */
const char *die_text(Dwarf_Die *die, unsigned attribute);

#endif
