/* A loss of power of one node: what the model decides is carried out, and told in words that a maintainer can check. */
#include "tracer/disk/disk_int.h"

#include "base/map.h"
#include "base/mem.h"
#include "base/mix.h"
#include "base/parse/json_get.h"
#include "kernel/node.h"
#include "run/result/trace/events.h"
#include "tracer/core/host_signals.h"
#include "tracer/core/nodehost.h"
#include "run/result.h"
#include "tracer/core/sim.h"
#include "tracer/core/trace.h"
#include "tracer/vfs/vfs.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <xxhash.h>

enum { TOLD_MAX = 2000 }; /* of one loss, in the results; all are in a file of the run folder then */

static const char *fate_text(const struct disk_loss *l)
{
	if (l->fate == DISK_TORN)
		return "torn";
	if (l->fate == DISK_LOST)
		return "lost";
	return l->out_of_order ? "reordered" : NULL;
}

static const char *kind_text(const struct disk_op *op)
{
	switch (op->kind) {
	case DISK_WRITE:
		return "write";
	case DISK_RESIZE:
		return "resize";
	case DISK_PUNCH:
		return "punch";
	case DISK_COLLAPSE:
		return "collapse";
	case DISK_INSERT:
		return "insert";
	default:
		return "names";
	}
}

static json_t *loss_json(struct disks *d, const struct disk_loss *l)
{
	const struct disk_op *op = l->op;
	json_t *j = json_object();
	char path[4096];

	json_object_set_new(j, "fate", json_string(fate_text(l)));
	json_object_set_new(j, "what", json_string(kind_text(op)));
	json_object_set_new(j, "call", json_string(op->call));
	json_object_set_new(j, "at_ns", json_integer(op->at_ns - d->s->boot_ns));
	if (op->at_ns <= node_host(d->s->nodes[op->owner])->crashed_ns)
		json_object_set_new(j, "before_crash", json_true());
	if (op->kind == DISK_NAMES) {
		json_object_set_new(j, "path", json_bytes(op->text, strlen(op->text)));
		if (l->fate == DISK_TORN)
			json_object_set_new(j, "there", json_string(l->half == 1 ? "removal" : "new name"));
		return j;
	}
	dnode_path(d, op->file->host, path);
	json_object_set_new(j, "path", json_bytes(path, strlen(path)));
	if (op->kind == DISK_RESIZE) {
		json_object_set_new(j, "from", json_integer((json_int_t)op->old_size));
		json_object_set_new(j, "to", json_integer((json_int_t)op->new_size));
		return j;
	}
	json_object_set_new(j, "offset", json_integer((json_int_t)op->off));
	json_object_set_new(j, "length", json_integer((json_int_t)op->len));
	if (l->fate == DISK_TORN)
		json_object_set_new(j, "kept", json_integer((json_int_t)l->kept));
	if (l->size_kept)
		json_object_set_new(j, "size_kept", json_true());
	if (l->size_lost)
		json_object_set_new(j, "size_lost", json_true());
	if (op->failed)
		json_object_set_new(j, "fsync_failed", json_true());
	if (op->overtaken || op->sync_unfinished)
		json_object_set_new(j, "sync", json_string(op->overtaken ? "too-early" : "unfinished"));
	return j;
}

/* What is not as it was; how many. */
static size_t count_losses(const struct disk_crash *c, struct power_loss *p)
{
	size_t n = 0;

	for (size_t i = 0; i < c->nloss; i++) {
		p->lost += c->loss[i].fate == DISK_LOST;
		p->torn += c->loss[i].fate == DISK_TORN;
		n += fate_text(&c->loss[i]) != NULL;
	}
	p->pending = (unsigned)c->nloss;
	return n;
}

static void add_line(struct buf *to, const json_t *j)
{
	char *text = json_dumps(j, JSON_COMPACT | JSON_PRESERVE_ORDER);

	buf_addf(to, "%s\n", text ? text : "{}");
	free(text);
}

/*
 * Returns whether the results list the operation `j`, after `listed` others. Beyond TOLD_MAX they have only the first of
 * each sort on each path, because a find can blame only a listed operation. `seen` has the sorts and paths so far.
 */
static bool is_told(const json_t *j, size_t listed, struct map *seen)
{
	const uint64_t key = mix_text(mix_text(0, json_text_at(j, "path")), json_text_at(j, "what"));
	const bool is_first = !map_get(seen, key);

	map_put(seen, key, seen);
	return listed < (size_t)(is_first ? 2 * TOLD_MAX : TOLD_MAX);
}

/* The list. Before names are set back: paths are those that the node knew. */
static json_t *losses_json(struct disks *d, struct disk_crash *c, const struct power_loss *p, bool too_many)
{
	json_t *list = json_array(), **listed = xnewn(json_t *, c->nloss + 1);
	struct map seen = {0};

	for (size_t i = 0; i < c->nloss; i++) {
		json_t *j = fate_text(&c->loss[i]) ? loss_json(d, &c->loss[i]) : NULL;
		if (j && is_told(j, json_array_size(list), &seen)) {
			json_array_append(list, j);
			listed[i] = c->loss[i].fate != DISK_KEPT && !p->back_ns ? j : NULL;
		}
		if (j && too_many) {
			json_object_set_new(j, "fault", json_string(p->fault));
			json_object_set_new(j, "node", json_string(p->node->name));
			add_line(&d->s->res->lost, j);
		}
		json_decref(j);
	}
	disk_classify(d, c, p->node, listed);
	free(listed);
	map_clear(&seen);
	return list;
}

static const char *policy_text(const struct disk_crash *c)
{
	return c->chosen ? "chosen" : disk_policy_name(c->policy);
}

static void tell(struct disks *d, struct disk_crash *c, struct power_loss *p)
{
	json_t *j = json_object();
	size_t n = count_losses(c, p);
	const int64_t changed_ns = (int64_t)(intptr_t)map_get(&d->last_op_ns, c->owner);

	json_object_set_new(j, "fault", json_string(p->fault));
	json_object_set_new(j, "node", json_string(p->node->name));
	json_object_set_new(j, "at_ns", json_integer(sim_elapsed_ns(d->s)));
	json_object_set_new(j, "profile", json_string(disk_profile_name(d->disk.profile)));
	json_object_set_new(j, "policy", json_string(policy_text(c)));
	if (p->back_ns)
		json_object_set_new(j, "set_back_ns", json_integer(p->back_ns));
	if (changed_ns)
		json_object_set_new(j, "changed_ns", json_integer(changed_ns - d->s->boot_ns));
	json_object_set_new(j, "pending", json_integer(p->pending));
	json_object_set_new(j, "lost", json_integer(p->lost));
	json_object_set_new(j, "torn", json_integer(p->torn));
	json_object_set_new(j, "operations", losses_json(d, c, p, n > TOLD_MAX));
	n -= json_array_size(json_object_get(j, "operations"));
	if (n)
		json_object_set_new(j, "more", json_integer((json_int_t)n));
	add_line(&d->s->res->disks, j);
	json_decref(j);
	if (p->back_ns)
		sim_event(d->s, NULL, TRACED_POWER_LOSS "%s, and its disk is set back: of %u operations %u are gone", p->node->name,
			  p->pending, p->lost);
	else
		sim_event(d->s, NULL, TRACED_POWER_LOSS "%s (%s, %s): %u operations not durable, %u lost, %u torn", p->node->name,
			  disk_profile_name(d->disk.profile), policy_text(c), p->pending, p->lost, p->torn);
}

/* One tree for all nodes, as natively: where two write to one file, losing what one wrote is no state of any real disk. */
static void name_shared_files(struct disks *d, const struct node *n)
{
	list_each(f, &d->disk.files, struct disk_file, link) {
		bool own = false, other = false;
		char path[4096];
		list_each(op, &f->ops, struct disk_op, in_kind) {
			own |= op->owner == n->index;
			other |= op->owner && op->owner != n->index;
		}
		if (!own || !other)
			continue;
		dnode_path(d, f->host, path);
		sim_warn(d->s, "several nodes have unsynced writes to %s: power loss on one can leave a state that no real disk would",
			 path);
	}
}

/* What others have written goes with a directory that only this node has made: so it is, where nobody has made that durable. */
static void name_lost_directories(struct disks *d, const struct disk_crash *c, const struct node *n)
{
	struct map lost = {0}; /* a set of the hashes of their paths */
	char path[4096];

	for (size_t i = 0; i < c->nentries; i++) {
		const struct dnode *dir = c->entry[i].now != c->entry[i].then ? dnode_of(d, c->entry[i].now) : NULL;
		if (!dir || !S_ISDIR(dir->mode))
			continue;
		dnode_path(d, dir, path);
		map_increment(&lost, XXH3_64bits(path, strlen(path)));
	}
	list_each(f, &d->nodes, struct dnode, link) {
		if (!lost.len || !f->maker || f->maker == n->index)
			continue;
		dnode_path(d, f, path);
		for (size_t len = strlen(path); len-- > 1;)
			if (path[len] == '/' && map_get(&lost, XXH3_64bits(path, len)))
				sim_warn(d->s, "%s lost the directory %.*s, which it created but did not sync, including other "
					       "nodes' files in it", n->name, (int)len, path);
	}
	map_clear(&lost);
}

/* Where the node's output went on is not beyond what is left of it. */
static void clamp_positions(struct sim *s, const struct node *n)
{
	struct fdtab *t = node_host(n)->kept;

	for (unsigned fd = 0; t && fd < t->cap; fd++) {
		struct file *f = t->ent[fd].file;
		int64_t end = f && f->ops->end ? f->ops->end(&s->kern, f) : -1;
		if (end >= 0 && f->pos > end)
			f->pos = end;
	}
}

/* As the model decides, and the report is told. */
static void lose(struct disks *d, struct disk *m, struct disk_crash *c, struct power_loss *p)
{
	c->policy = p->policy;
	sim_hold_signals(true);
	disk_crash(m, c);
	tell(d, c, p);
	name_lost_directories(d, c, p->node);
	disk_restore_names(d, c);
	for (struct disk *other = &d->disk; other; other = disk_next_model(d, other))
		list_each(op, &other->names, struct disk_op, in_kind)
			if (op->owner != c->owner)
				disks_hold_again(d, op);
	disk_crash_end(m, c);
	d->renames++; /* files may be back under their old names */
	sim_hold_signals(false);
	disk_map_settle_all(d);
}

/* What it did since then is taken back, durable or not. */
static void set_back(struct disks *d, struct disk_crash *c, struct power_loss *p)
{
	int64_t then = d->s->kern.clock.now_ns - p->back_ns;

	c->pick = 0;
	list_each(op, &d->history->ops, struct disk_op, in_all)
		c->pick += op->owner == c->owner && op->at_ns <= then;
	p->policy = DISK_PREFIX;
	disk_sync_owner(&d->disk, c->owner);
	lose(d, d->history, c, p);
}

static uint64_t next_round(struct disks *d, const char *fault)
{
	const uint64_t key = XXH3_64bits(fault, strlen(fault));
	const uintptr_t round = (uintptr_t)map_get(&d->rounds, key) + 1;

	map_put(&d->rounds, key, (void *)round);
	return round;
}

void disks_power_loss(struct sim *s, struct power_loss *p)
{
	struct disks *d = s->disks;
	struct disk_crash c = {.owner = p->node->index, .pick = p->pick, .rng = p->rng, .base = d->base};
	struct disk_selectors chosen = {0};
	const uint64_t round = next_round(d, p->fault);

	if (p->lose && !p->back_ns) {
		ENSURE(disk_selectors_add_losses(&chosen, p->lose, &(struct err){0}) == 0);
		disk_selectors_keep_round(&chosen, round);
		c.chosen = &chosen;
		p->policy = DISK_EACH;
	}
	disk_map_look_all(d);
	disk_expire(&d->disk, s->kern.clock.now_ns);
	name_shared_files(d, p->node);
	if (p->policy == DISK_POLICIES)
		p->policy = disk_policy_draw(d->disk.profile, p->rng);
	if (p->back_ns) {
		set_back(d, &c, p);
	} else {
		lose(d, &d->disk, &c, p);
		if (d->history)
			disk_sync_owner(d->history, c.owner);
	}
	if (p->wipe)
		disk_wipe(d, p->node);
	disk_forget_removed(d);
	clamp_positions(s, p->node);
	disk_selectors_clear(&chosen);
}
