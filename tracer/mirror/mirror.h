/*
 * A mirror is a sandbox whose files come from the record of a run's inputs instead of the host's tree. It has the
 * recorded paths, mounts, owners, rights and times, and guests run as the recorded user.
 */
#ifndef TRACER_MIRROR_MIRROR_H
#define TRACER_MIRROR_MIRROR_H

#include "base/err.h"
#include "tracer/host_files/access_log.h"
#include "tracer/sandbox/shared_dir.h"

struct input_root;

/* Enters the sandbox that s->cfg describes, and starts the access log if the run needs one. */
int mirror_or_host_enter(struct sim *s, struct shared_dirs *shared, struct err *e);
/*
 * Mounts the image `source` at `path` as the root of a node, unless that is done. Both are paths of the sandbox.
 * Returns a reference to the image's configuration (struct image), or NULL with *e.
 */
struct json_t *mirror_or_host_root(struct sim *s, const char *path, const char *source, struct err *e);

/* Sets the ids in the record of a root that the function above has mounted. */
void mirror_or_host_identify(struct sim *s, struct input_root *record);

/* These do nothing without a mirror. */
/* Takes from the host what an access needs and the record lacks. A replay of the recorded run lacks nothing. */
void mirror_prepare(struct sim *s, const struct access *a);
/* Gives the entries of a directory the recorded inode numbers. */
void mirror_adjust_listing(struct sim *s, dev_t dev, ino_t ino, struct vdir *list);

/* After the result is filled in: completes the access log, and reports what a mirror could not provide. */
void mirror_end(struct sim *s);

#endif
