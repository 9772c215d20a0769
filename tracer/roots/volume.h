/*
 * Named volumes and host paths in a node's root (docs/reference/services.md). Each is a bind mount within the sandbox,
 * so the host stays as it is. A named volume is the directory of the first root that has it, and so begins with that
 * image's files.
 */
#ifndef TRACER_ROOTS_VOLUME_H
#define TRACER_ROOTS_VOLUME_H

#include "tracer/roots/inside.h"

struct part;

struct bind_mount {
	char *path, *source; /* in the sandbox, without links */
	uint64_t mount_id;
	bool read_only, of_host, tmpfs;
	bool for_script;            /* `path` is VOLUMES/NAME */
	const struct part *overlay; /* for VOLUMES/NAME with namespaces: the root that holds `source`; else NULL */
	struct bind_mount *next;
};

/*
 * These two need an elevation. `volumes` has the texts of volume_spec_parse(), and may be NULL. A relative host path
 * begins at `cwd`. -1 with *e.
 */
/* Prepares the host paths, and creates the missing named volumes for which the image has a directory. */
int volumes_offer(struct sim *s, const struct node_root *r, char *const *volumes, const char *cwd, struct err *e);
/* Mounts them all, unless the root has them already. */
int volumes_mount(struct sim *s, const struct node_root *r, char *const *volumes, const char *cwd, struct err *e);

/* Removes the files of each tmpfs in this root, and returns whether it has one. This needs an elevation too. */
bool volumes_empty_tmpfs(const struct node_root *r);

/* True if a volume is mounted at exactly this path of the node. */
bool volume_covers(const struct node_root *r, const char *target);
/* NULL for any other mount. */
const struct bind_mount *volume_mount_with_id(uint64_t mount_id);
/*
 * Opens a file of a volume again with O_PATH, through the same writable mount whichever node has found it. link() and
 * rename() do not work between mounts. -1: `fd` is not in a volume, or is the best descriptor that there is.
 */
int volume_reopen(int fd, const struct stat *st);
/* Fails if a host path is no longer what its mounts show. A snapshot could not restore such a mount. */
int volumes_verify(struct err *e);

#endif
