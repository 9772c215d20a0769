/* The private view of the host's file system in which a run lives (DESIGN: copy-on-write, nothing outside changes). */
#ifndef TRACER_VIEW_H
#define TRACER_VIEW_H

#include "base/err.h"
#include "tracer/sandbox/space.h"
#include "tracer/sandbox/shared_dir.h"

#include <stdbool.h>
#include <sys/types.h>

/* Call before view_enter(). The plain sandbox has no namespaces; files.h serves both. */
void view_use_plain(bool on);
bool view_is_plain(void);

/*
 * Unless the sandbox is plain, moves this process into namespaces of its own:
 * user (unless root), mount, network, IPC, UTS, and pid for its children.
 * Builds the view and enters it; `at`: where the current directory is bound, or NULL; `hidden`: files that are not in it, by
 * absolute paths, NULL-terminated, or NULL; `shared`: where what the run makes in these directories is found. The current
 * directory afterwards is the launch directory inside the view. /proc is mounted by view_init_process().
 */
int view_enter(const char *at, const char *const *hidden, struct shared_dirs *shared, struct err *e);

/* A mirror's lower layer has NODE_ROOTS below this directory, which /dev covers. A root appears when its node starts. */
#define MIRROR_ROOTS "dev"

struct builder;
struct inputs;

/* A tree that takes the place of the host's, and the user whom guests run as. */
struct view_tree {
	uid_t uid;
	gid_t gid;
	const char *cwd;
	int (*build)(struct builder *b); /* in place of tree_build() */
	void *ctx;
	const struct inputs *recorded;
};

int view_enter_tree(const struct view_tree *tree, struct shared_dirs *shared, struct err *e);
/* Call before view_enter(). Whether an ordinary user's guests see the files directly in "/"; in 0.1.0 they did not. */
void view_show_root_files(bool on);
/* The same for OWN_BINARY_PATH; own_binary_install() explains `hide_directory`. */
void view_show_own_binary(bool on, bool hide_directory);
/* Forks pid 1 of the new pid namespace, which mounts /proc and then only sleeps; it dies with the supervisor and takes
 * every guest with it. Its pid, or -1. The plain sandbox has none: 0. */
pid_t view_init_process(struct err *e);
/* The user and group of the first guest. With a tree they need not be the supervisor's. */
uid_t view_uid(void);
gid_t view_gid(void);
/* Puts the sandbox's regular file `with` over another, whatever its permissions. -1 with errno. */
int view_cover(const char *path, const char *with);
/* Calls the function with the host's root directory, so that it reads files that no guest has changed. */
void view_call_on_host(void (*function)(void));

#endif
