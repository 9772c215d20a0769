/* The files that Git tracks in a project: in the repository that holds it, and in those below that, such as submodules.
 */
#ifndef STORE_PACK_TRACKED_H
#define STORE_PACK_TRACKED_H

#include "base/err.h"
#include "base/map.h"
#include "base/strvec.h"

enum tracking {
	UNTRACKED,
	TRACKED,
	TRACKED_BUT_CHANGED, /* it may differ from what Git has: it is modified, exempt from that check, or filtered */
};

enum ignoring { NOT_IGNORED, IGNORED_ALONE, IGNORED_WITH_DIRECTORY };

struct tracked {
	char *top; /* the top directory of the project's repository; NULL: there is none */
	struct strvec repositories;
	struct map by_path, by_stem;
	struct map ignored; /* the set of the paths that Git ignores; those of directories end with a slash */
	struct err error;   /* why Git could not list a repository */
};

/*
 * Lists the files of the Git repository that contains `project`. All paths in this interface are absolute, and have no
 * symbolic links.
 */
void tracked_open(struct tracked *t, const char *project);
enum tracking tracked_state(struct tracked *t, const char *path);
/*
 * Returns whether Git ignores the file itself, or a directory above it. Call tracked_state() for the path first, which
 * lists its repository.
 */
enum ignoring tracked_ignoring(const struct tracked *t, const char *path);
/*
 * Adds to *out the paths of the TRACKED files with the same stem as `path`. The stem is the base name up to its first
 * dot, not counting a leading one.
 */
void tracked_namesakes(const struct tracked *t, const char *path, struct strvec *out);
void tracked_close(struct tracked *t);

#endif
