/* Lines of source, from a file's own debug information (libdw). */
#ifndef TRACER_LINES_H
#define TRACER_LINES_H

#include <stdbool.h>
#include <stdint.h>

struct Dwarf;

struct lines {
	struct Dwarf *dwarf; /* NULL: the file has none, or there is no library to read it */
	int fd;
};

/*
 * Loads the library, which takes longer than all the rest of simrun: only where lines are wanted. Before a run's view is
 * entered, whose files guests can change.
 */
void lines_library(void);
void lines_open(struct lines *l, const char *path);
void lines_close(struct lines *l);
/* *file, without its directory, lives as long as `l`. False: the line of this address (as addr2line takes it) is not known. */
bool lines_find(const struct lines *l, uint64_t addr, const char **file, int *line);

#endif
