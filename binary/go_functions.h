/* The functions of a Go program, from the table that its runtime needs and that strip(1) therefore keeps (pclntab). */
#ifndef BINARY_GO_FUNCTIONS_H
#define BINARY_GO_FUNCTIONS_H

#include "binary/functions.h"

#include <stddef.h>
#include <stdint.h>

/*
 * Returns *n + 1 ascending addresses on the heap: the start of each function, then the end of the last. All lie in one
 * code segment. Returns NULL if the file has no table that agrees with its code.
 */
uint64_t *go_functions(const struct functions *f, size_t *n);

#endif
