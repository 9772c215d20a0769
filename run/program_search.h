/* Searches the PATH for a program, in the file system of this process or in that of a guest. */
#ifndef TRACER_TOOL_PROGRAM_SEARCH_H
#define TRACER_TOOL_PROGRAM_SEARCH_H

#include <stdio.h>

struct call;

/*
 * Finds `program` as execvp(3) would. `guest` is a syscall of the process that searches, or NULL for this process.
 * `path` is the value of PATH, or NULL. Returns a heap string, or NULL with errno set to ENOENT or EACCES.
 */
char *program_search(struct call *guest, const char *program, const char *path);

/* Returns 0 if the search succeeds. Otherwise prints the reason to `err` and returns the exit status of a shell. */
int program_check(struct call *guest, const char *program, const char *path, FILE *err);

#endif
