/*
 * Distinguishes a program from the packages that it has installed; code_role.h counts both as own code. Each function
 * returns a number that identifies the package, or 0 for the program. `path` is that of the source, or NULL.
 */
#ifndef BINARY_CODE_PACKAGE_H
#define BINARY_CODE_PACKAGE_H

#include <stdint.h>

struct code_map;

uint64_t package_in_go(const struct code_map *m, const char *function, const char *path);
uint64_t package_in_native(const struct code_map *m, uint64_t address, const char *path);
/* Python or Java. A class does not show where it came from, so only one without a package gives 0. */
uint64_t package_in_managed(const char *function, const char *path);

#endif
