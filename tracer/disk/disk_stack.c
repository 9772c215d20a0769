/* The stacks that made operations of the disk model. Only the run that explains a power loss takes any. */
#include "tracer/disk/disk_int.h"

#include "tracer/core/sim.h"

#include <string.h>

static bool is_wanted(const struct disks *d, const struct disk_op *op)
{
	const json_t *numbers = d->s->cfg->disk_stacks;

	for (size_t i = 0; i < json_array_size(numbers); i++)
		if ((uint64_t)json_integer_value(json_array_get(numbers, i)) == op->number)
			return true;
	return false;
}

void disk_stack_of_op(struct disks *d, const struct disk_op *op)
{
	struct sim *s = d->s;
	json_t *stack;

	if (!is_wanted(d, op))
		return;
	if (!strcmp(op->call, "store"))
		stack = json_incref(((const struct dnode *)op->file->host)->mapped_from);
	else if (s->current && s->current->call.aio)
		stack = json_incref(s->current->call.aio->stack);
	else
		stack = s->hooks->stack_json(s, s->current);
	if (stack)
		map_put(&d->stacks, op->number, stack);
}

void disk_stack_of_mapping(struct disks *d, struct dnode *n, struct task *t)
{
	if (!json_array_size(d->s->cfg->disk_stacks))
		return;
	json_decref(n->mapped_from);
	n->mapped_from = d->s->hooks->stack_json(d->s, t);
}

json_t *disk_stack_json(const struct disks *d, const struct disk_op *op)
{
	return map_get(&d->stacks, op->number);
}
