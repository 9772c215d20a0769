/* The files that Git tracks in a project: in the repository that holds it, and in those below that, such as submodules.
 */
#ifndef PACK_TRACKED_H
#define PACK_TRACKED_H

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
	char *top; /* of the project's repository; NULL: there is none */
	struct strvec repositories;
	struct map by_path, by_stem;
	struct map ignored; /* the set of those files, and of those directories with a final slash */
	struct err error;   /* why Git could not list a repository */
};

/* Paths are absolute, and have no symbolic links. */
void tracked_open(struct tracked *t, const char *project);
enum tracking tracked_state(struct tracked *t, const char *path);
/* Call tracked_state() for the path first. */
enum ignoring tracked_ignoring(const struct tracked *t, const char *path);
/* Adds the TRACKED files whose name is that of `path`, up to the first dot that does not begin it. */
void tracked_namesakes(const struct tracked *t, const char *path, struct strvec *out);
void tracked_close(struct tracked *t);

#endif
