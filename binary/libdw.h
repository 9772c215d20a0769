/* What the readers of debug information in this folder share. */
#ifndef BINARY_LIBDW_H
#define BINARY_LIBDW_H

#include "binary/lines.h"

#include <dwarf.h>
#include <elfutils/libdw.h>
#include <elfutils/libdwelf.h>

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
