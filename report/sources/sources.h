/*
 * Finds the file that a page may quote for a location such as "log.c:31". A guest may have printed that name, so the
 * rule is strict: a regular file below the working directory that has the suffix of a programming language. It is not
 * hidden, not private to its owner, not reached through a link, and not in a directory of dependencies.
 *
 * Which code is the program's own is another question, which binary/code/code_role.h and package.h answer for stacks
 * and line coverage. Coverage has whole paths from a line table, so it needs no search.
 */
#ifndef REPORT_SOURCES_SOURCES_H
#define REPORT_SOURCES_SOURCES_H

#include "base/buf.h"
#include "base/strvec.h"
#include "store/rundir/pages.h"

/* The list of the files that may be quoted. It is initially all zero, and is filled at the first search. */
struct sources {
	struct strvec paths; /* relative to the working directory */
	bool is_listed;
	bool is_partial; /* the tree is too large, so a name may have further files */
};

/*
 * Returns the path of the project's one source file whose path ends with `name`, as "db/log.c" does with "log.c".
 * Returns NULL if there is none, or more than one. `name` may be absolute. Only files that are safe to quote count:
 * those below the working directory that are not hidden, private, linked or part of a dependency.
 */
const char *sources_find(struct sources *s, const char *name);
/*
 * Appends the file's lines from `first` to `last`, counted from 1, to *lines. Long lines are truncated, and none is
 * escaped. Returns false if the file is not a regular one, or cannot be read.
 */
bool sources_read(const char *path, unsigned first, unsigned last, struct strvec *lines);
void sources_clear(struct sources *s);

#endif
