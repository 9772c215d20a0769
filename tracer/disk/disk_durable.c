/* The option -durable: operations after which simrun syncs in the program's place, and the paths that select them. */
#include "tracer/disk/disk_int.h"

#include "kernel/abi/node_roots.h"
#include "base/arena.h"
#include "base/mem.h"
#include "run/host_files/record.h"
#include "tracer/core/sim.h"
#include "tracer/core/trace.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/vfs.h"

#include <jansson.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>

static char *current_directory(void)
{
	char path[PATH_MAX];

	return xstrdup(view_getcwd(path, sizeof path) ? path : "/");
}

void disk_rules_begin(struct disks *d)
{
	const struct run_config *cfg = d->s->cfg;
	const json_t *rules = cfg->durable;

	if (!run_has(cfg, BEHAVIOUR_PATTERNS_FOLLOW_AT))
		d->base = cfg->mirror ? xstrdup(cfg->mirror->directory) : current_directory();
	for (size_t i = 0; i < json_array_size(rules); i++) {
		const char *rule = json_string_value(json_array_get(rules, i));
		struct err e = {0};

		if (!strcmp(rule, DURABLE_SETUP))
			d->setup_is_durable = true;
		else if (disk_selectors_add_rule(&d->rules, rule, &e) < 0)
			BUG("-durable was not validated: %s", e.msg);
	}
}

void disks_note_launch_dir(struct sim *s)
{
	if (run_has(s->cfg, BEHAVIOUR_PATTERNS_FOLLOW_AT))
		s->disks->base = current_directory();
}

const char *disk_keep_path(struct disks *d, const char *path)
{
	const char *own = path + node_root_length(path);
	const size_t size = strlen(own) + 1;

	return memcpy(arena_alloc(d->arena, size), own, size);
}

const char *disk_path_now(struct disks *d, struct dnode *n)
{
	char path[PATH_MAX];

	if (n->path && n->path_as_of == d->renames)
		return n->path;
	if (vfs_fd_name(d->s, dnode_fd(d, n), path) < 0)
		strcpy(path, "?");
	if (!n->path || strcmp(n->path, path + node_root_length(path)) != 0)
		n->path = disk_keep_path(d, path);
	n->path_as_of = d->renames;
	return n->path;
}

static bool has_rule(const struct disks *d, const struct disk_op *op, bool at_restart)
{
	for (size_t i = 0; i < d->rules.n; i++)
		if (d->rules.v[i].at_restart == at_restart && d->rules.v[i].action == disk_action_of(op) &&
		    disk_pattern_fits(d->rules.v[i].pattern, d->base, op->path))
			return true;
	return false;
}

/* The sync is that of the file system, so it takes along whatever the program's own would. It frees the operation. */
static void sync_after(struct disk *model, const struct disk_op *op)
{
	const unsigned owner = op->owner, nchanges = op->nchanges;
	const uint64_t dirs[2] = {op->change[0].dir, op->change[1].dir};

	if (op->file)
		disk_sync_file(model, owner, op->file->id, false);
	for (unsigned i = nchanges; i-- > 0;)
		disk_sync_dir(model, owner, dirs[i]);
}

/* Warns if the model has written back a part of the file early. No power loss can lose those writes. */
static void warn_of_overflow(struct disks *d, const struct disk *model, struct disk_file *f, const char *path)
{
	if (!f || !f->overflowed)
		return;
	f->overflowed = false;
	if (model == &d->disk)
		sim_warn(d->s, "%s has too many unsynced changes: the older half counts as durable", path);
	else
		sim_warn(d->s, "%s has too many changes: setting its disk back cannot undo the older half", path);
}

void disk_op_made(struct disks *d, struct disk *model, struct disk_op *op, const char *path)
{
	op->path = path;
	warn_of_overflow(d, model, op->file, path);
	if (model != &d->disk || !op->owner)
		return;
	op->number = ++d->node_ops;
	disk_note_written(d, op);
	op->overtaken = d->s->current && d->s->current->call.aio && d->s->current->call.aio->overtaken;
	op->previous_ns = (int64_t)(intptr_t)map_get(&d->last_op_ns, op->owner);
	if (op->at_ns)
		map_put(&d->last_op_ns, op->owner, (void *)(intptr_t)op->at_ns);
	disk_stack_of_op(d, op);
	if (has_rule(d, op, false))
		sync_after(model, op);
}

/* Returns the node's oldest pending operation after number `seq` that a rule syncs at a restart, or NULL. */
static const struct disk_op *next_for_restart(struct disks *d, const struct node *n, uint64_t seq)
{
	list_each(op, &d->disk.ops, struct disk_op, in_all)
		if (op->seq > seq && op->owner == n->index && op->path && has_rule(d, op, true))
			return op;
	return NULL;
}

void disks_node_restarts(struct sim *s, const struct node *n)
{
	struct disks *d = s->disks;
	bool has_rules = false;
	uint64_t seq = 0;

	if (!d)
		return;
	disk_evict_at_restart(d, n);
	for (size_t i = 0; i < d->rules.n; i++)
		has_rules |= d->rules.v[i].at_restart;
	if (!has_rules)
		return;
	disk_map_look_all(d);
	/* A sync frees other operations too, so each search starts again. */
	for (const struct disk_op *op; (op = next_for_restart(d, n, seq));) {
		seq = op->seq;
		sync_after(&d->disk, op);
	}
}

void disks_setup_ends(struct sim *s)
{
	struct disks *d = s->disks;

	if (!d->setup_is_durable)
		return;
	d->setup_is_durable = false;
	disk_map_look_all(d);
	disk_sync_all(&d->disk); /* no event: a run has the disk model also if only its branches need it */
}

void disks_end(struct sim *s)
{
	if (s->disks->setup_is_durable)
		buf_adds(&s->res->warnings,
			 "-durable setup had no effect: no program reported that setup is complete\n");
}
