/* Internal to the sandbox: building its tree before the first guest starts. */
#ifndef TRACER_SANDBOX_BUILDER_H
#define TRACER_SANDBOX_BUILDER_H

#include "tracer/sandbox/mount_table.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/parts.h"
#include "tracer/sandbox/shared_dir.h"

struct builder {
	struct mount_table mounts; /* the host's, with their original flags */
	char cwd[PATH_MAX];
	const char **hidden;          /* host paths that guests must not see; ends with NULL */
	struct shared_dirs *shared;   /* NULL while the tree of -at is built */
	const char *at;               /* set while the tree of -at is built */
	bool root_files;              /* see view_show_root_files() */
	unsigned overlays;            /* mounted so far */
	int overlay_error;            /* errno of the first that failed */
	const struct view_tree *tree; /* NULL: the host's */
	struct err *e;
};

/* The sandbox with namespaces: enters them and builds the tree at SANDBOX_ROOT, with an empty /dev; then enters that.
 */
int namespaces_build(struct builder *b);
int namespaces_enter(struct builder *b, const char *at);

/* Builds the whole tree, except /proc, /sys and /dev, at SANDBOX_ROOT. */
int tree_build(struct builder *b);
/* Shows the current directory at `at` too. */
int tree_add_launch_dir(struct builder *b, const char *at);

/* Creates the upper directory of `p`, with the entries that it needs from the start. -1 with errno. */
int upper_prepare(const struct builder *b, const struct part *p, int lower, const struct stat *st);
/* Mounts a new instance of `p` on dir/name. -1 with errno. */
int overlay_mount(struct part *p, int dir, const char *name);

#endif
