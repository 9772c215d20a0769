/*
 * Tells a program's own functions from those that its toolchain linked in, by the naming rules of C, C++, Rust and Go.
 * The result only steers a search: a wrong answer costs runs, and never changes a verdict.
 */
#ifndef BINARY_CODE_CODE_ROLE_H
#define BINARY_CODE_CODE_ROLE_H

#include "binary/code/code_map.h"

enum code_role {
	CODE_OWN,     /* the code under test, with its third-party packages; also any function without a name */
	CODE_SUPPORT, /* the standard library, and the part of a runtime that implements channels and maps */
	CODE_RUNTIME, /* Go's scheduler, allocator, collector, assembly and test framework */
};

enum code_role code_role_of(struct code_map *m, const struct code_function *f);
/* Whether a call of the function starts a goroutine. */
bool code_starts_goroutine(struct code_map *m, const struct code_function *f);

#endif
