/*
 * Internal to the sandbox: changes that overlayfs cannot make for an ordinary user are made in the upper directory
 * itself. A mounted overlay does not notice them, so a new instance on the same layers replaces it. No guest runs
 * meanwhile.
 */
#ifndef TRACER_SANDBOX_REMOUNT_H
#define TRACER_SANDBOX_REMOUNT_H

#include "tracer/sandbox/mount_table.h"
#include "tracer/sandbox/parts.h"

#include <sys/capability.h>

struct sim;

/* Between begin and end the supervisor has its own identity and capabilities, and sandbox.proc is its directory. */
struct elevation {
	cap_t caps;
	uid_t fsuid;
	gid_t fsgid;
	int cwd;
	struct file_caller caller;
};
int elevation_begin(struct elevation *el); /* -1 with errno */
void elevation_end(struct elevation *el);  /* preserves errno */

/* An edit of one overlay's upper directory. */
struct upper_edit {
	struct sim *sim;
	struct part *part;
	struct mount_table mounts;
	const char *where; /* the overlay's mount point */
	int merged, upper, lower;
	const char *moved_from, *moved_to; /* a directory that the edit renames, or NULL */
	bool changed;                      /* set by the editor: a new instance is needed */
	struct elevation elevation;
};

/* Begins an edit of the overlay that holds `fd`. -1: there is none, and the edit needs no end. */
int upper_edit_begin(struct upper_edit *ed, struct sim *s, int fd);
/* The path of dir/name ("" for `dir` itself) relative to the overlay's root. -1 with errno. */
int upper_edit_path(const struct upper_edit *ed, int dir, const char *name, char out[PATH_MAX]);
/* Replaces the instance if something has changed, and ends the run if it cannot. Preserves errno. */
void upper_edit_end(struct upper_edit *ed);

/* Makes the supervisor's descriptors on the file bind mount `mount_id` refer to `file`. -1 with errno. */
int redirect_to_file(uint64_t mount_id, int file);

#endif
