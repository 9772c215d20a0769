/* Where the sandbox has the root directories of nodes (docs/reference/services.md). */
#ifndef ABI_NODE_ROOTS_H
#define ABI_NODE_ROOTS_H

#include <string.h>

/* The root of the node NAME is NODE_ROOTS/NAME. */
#define NODE_ROOTS "/simrun-roots"
/* The named volume NAME is VOLUMES/NAME. */
#define VOLUMES "/simrun-volumes"

/* The length of the prefix of `path` that names a node's root, or 0. */
static inline size_t node_root_length(const char *path)
{
	const size_t start = sizeof NODE_ROOTS;

	if (strncmp(path, NODE_ROOTS "/", start) != 0 || !path[start])
		return 0;
	return start + strcspn(path + start, "/");
}

#endif
