/*
 * Finds the file that a page may quote for a location such as "log.c:31". A guest may have printed that name, so the
 * rule is strict: a regular file below the working directory that has the suffix of a programming language. It is not
 * hidden, not private to its owner, not reached through a link, and not in a directory of dependencies.
 *
 * Which code is the program's own is another question, which binary/code/code_role.h and package.h answer for stacks
 * and line coverage. Coverage has whole paths from a line table, so it needs no search.
 */
#ifndef ENGINE_SOURCES_SOURCES_H
#define ENGINE_SOURCES_SOURCES_H

#include "base/buf.h"
#include "base/strvec.h"

/* A page must have every line of source between these two, and escape it. sources_remove() relies on that. */
#define SOURCES_BEGIN "<!--source-->"
#define SOURCES_END "<!--/source-->"

/* All zero at first. */
struct sources {
	struct strvec paths; /* relative to the working directory */
	bool is_listed;
	bool is_partial; /* the tree is too large, so a name may have further files */
};

/* The only such file whose path ends with `name`, as "db/log.c" does with "log.c"; or NULL. `name` may be absolute. */
const char *sources_find(struct sources *s, const char *name);
/*
 * Adds the lines from `first` to `last`, counted from 1, as far as the file has them. They are cut, but not escaped.
 * Returns false if the file is not a regular one, or cannot be read.
 */
bool sources_read(const char *path, unsigned first, unsigned last, struct strvec *lines);
void sources_clear(struct sources *s);

/* Removes the excerpts from the text of a page. Returns whether it had any. */
bool sources_remove(struct buf *page);

#endif
