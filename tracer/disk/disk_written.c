/*
 * Tells whether a lose= setting names files that a node has written. Pending operations cannot answer that, because a
 * program that syncs in time has none.
 */
#include "tracer/disk/disk_int.h"

#include "base/mem.h"
#include "kernel/abi/node_roots.h"
#include "kernel/node.h"
#include "tracer/core/sim.h"

#include <string.h>
#include <xxhash.h>

struct changed_path {
	unsigned owner;
	const char *path;
};

void disk_note_written(struct disks *d, const struct disk_op *op)
{
	const uint64_t key = op->path ? XXH3_64bits_withSeed(op->path, strlen(op->path), op->owner) : 0;
	struct changed_path *changed;

	if (!op->path || map_get(&d->changed, key))
		return;
	changed = arena_alloc(d->arena, sizeof *changed);
	*changed = (struct changed_path){op->owner, op->path};
	map_put(&d->changed, key, changed);
}

static bool has_written(struct disks *d, const struct node *node, const char *pattern)
{
	map_each(&d->changed, slot) {
		const struct changed_path *changed = d->changed.vals[slot];

		if (changed->owner == node->index && disk_pattern_fits(pattern, d->base, changed->path))
			return true;
	}
	/* A write that is durable at once, as with O_SYNC, may be no operation of the model. */
	list_each(n, &d->nodes, struct dnode, link) {
		char path[4096];

		if (n->maker != node->index && !n->shared)
			continue;
		dnode_path(d, n, path);
		if (disk_pattern_fits(pattern, d->base, path + node_root_length(path)))
			return true;
	}
	return false;
}

uint64_t disks_unmatched_losses(struct sim *s, const struct node *node, const char *lose)
{
	struct disk_selectors selectors = {0};
	uint64_t unmatched = 0;

	ENSURE(disk_selectors_add_losses(&selectors, lose, &(struct err){0}) == 0);
	for (size_t i = 0; i < MIN(selectors.n, (size_t)64); i++)
		unmatched |= (uint64_t)!has_written(s->disks, node, selectors.v[i].pattern) << i;
	disk_selectors_clear(&selectors);
	return unmatched;
}
