/*
 * Finds the calls in a Go program's modules that change files. Line coverage leaves the modules out, because they are
 * large. But a program often keeps its data in one, so a test that never reaches these calls has a gap.
 */
#ifndef BINARY_CODE_MODULE_CALLS_H
#define BINARY_CODE_MODULE_CALLS_H

#include "binary/code/code_map.h"

/* The texts live as long as the code map. A line that Go has inlined has one call for each copy. */
struct module_call {
	const char *path;   /* of the source file */
	const char *callee; /* the symbol of a function of the standard library */
	uint32_t line;
	uint32_t offset; /* of the instruction, in the program's file */
};

/* Returns the calls, and sets *n to their number. The caller frees the array. */
struct module_call *module_calls_find(struct code_map *m, size_t *n);

#endif
