/* The class and the position of each operation that a power loss affects: what -durable and lose= would select it by.
 */
#include "tracer/disk/disk_int.h"

#include "base/mem.h"
#include "base/parse/json_text.h"
#include "tracer/core/sim.h"

#include <stdlib.h>
#include <string.h>

/* Each class costs one pass over the pending operations. Those of further classes are listed without one. */
enum { CLASSES_MAX = 64 };

static json_t *shown_path(const struct disks *d, const char *path)
{
	path = disk_path_from(d->base, path);
	return json_bytes(path, strlen(path));
}

/* The nearest of the states that lose= can describe. */
static enum disk_portion portion_of(const struct disk_loss *l)
{
	if (l->op->kind == DISK_NAMES)
		return l->fate != DISK_TORN ? PORTION_ALL : l->half == 1 ? PORTION_NEW_NAME : PORTION_REMOVAL;
	if (l->op->kind != DISK_WRITE)
		return PORTION_ALL;
	if (l->fate == DISK_LOST)
		return l->size_kept && l->op->resizes ? PORTION_DATA : PORTION_ALL;
	if (l->kept && !l->start_kept)
		return PORTION_HEAD;
	if (l->size_lost && !l->size)
		return PORTION_ALL;
	return l->size_with_data || (l->size && l->size < l->op->new_size) ? PORTION_TAIL : PORTION_TAIL_DATA;
}

static void describe(const struct disks *d, const struct disk_loss *l, json_t *j)
{
	const struct disk_op *op = l->op;
	const struct disk_change *last = &op->change[op->nchanges ? op->nchanges - 1 : 0];
	const struct dnode *named = dnode_of(d, last->after ? last->after : last->before);

	json_object_set_new(j, "number", json_integer((json_int_t)op->number));
	json_object_set_new(j, "name", shown_path(d, op->path));
	if (op->old_path)
		json_object_set_new(j, "old_name", shown_path(d, op->old_path));
	if (named && S_ISDIR(named->mode))
		json_object_set_new(j, "directory", json_true());
	if (op->previous_ns)
		json_object_set_new(j, "previous_ns", json_integer(op->previous_ns - d->s->boot_ns));
	json_object_set_new(j, "selector", json_string(disk_selector_word(disk_action_of(op), portion_of(l))));
	if (disk_stack_json(d, op))
		json_object_set(j, "stack", disk_stack_json(d, op));
}

static char *class_of(const struct disks *d, const struct disk_op *op, const struct node *node)
{
	struct buf pattern = {0};

	/* The driver counts as a node. Only replicas need their own name replaced. */
	disk_class_pattern(disk_action_of(op), d->base, op->path, d->s->nnodes > 2 ? node->name : NULL, &pattern);
	return pattern.data;
}

/* Marks the listed operations of the class of operation `of`, and counts them as lose= does. */
static void mark_class(const struct disks *d, const struct disk_crash *c, const struct node *node, json_t **listed,
		       size_t of)
{
	const enum disk_action action = disk_action_of(c->loss[of].op);
	char *pattern = class_of(d, c->loss[of].op, node);
	json_int_t nth = 0;

	for (size_t i = c->nloss; i-- > of;) {
		const struct disk_op *op = c->loss[i].op;
		char *own;

		if (disk_action_of(op) != action || !disk_pattern_fits(pattern, d->base, op->path))
			continue;
		nth++;
		own = listed[i] ? class_of(d, op, node) : NULL;
		if (own && !strcmp(own, pattern)) {
			json_object_set_new(listed[i], "class",
					    json_sprintf("%s:%s", disk_selector_word(action, PORTION_ALL), pattern));
			json_object_set_new(listed[i], "nth", json_integer(nth));
		}
		free(own);
	}
	free(pattern);
}

void disk_classify(const struct disks *d, const struct disk_crash *c, const struct node *node, json_t **listed)
{
	unsigned classes = 0;

	for (size_t i = 0; i < c->nloss; i++) {
		if (!listed[i])
			continue;
		describe(d, &c->loss[i], listed[i]);
		if (!json_object_get(listed[i], "class") && classes++ < CLASSES_MAX)
			mark_class(d, c, node, listed, i);
	}
}
