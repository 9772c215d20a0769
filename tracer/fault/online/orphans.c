#include "tracer/fault/online/orphans.h"

#include "base/mem.h"
#include "fsfaults/disk_int.h"
#include "fsfaults/selector.h"
#include "kernel/abi/syscalls.h"
#include "base/mix.h"
#include "tracer/disk/disk_int.h"
#include "tracer/fault/fault_engine.h"
#include "tracer/sandbox/alias.h"
#include "tracer/vfs/realfile.h"

#include <inttypes.h>
#include <string.h>

enum {
	EVENTS_FOR_EACH_ACK = 32, /* so many changes and syncs without a send count as one acknowledgement */
	OPS_MAX = 4096,           /* the most pending operations that are examined at one syscall */
	SELECTORS_MAX = 8,        /* in one lose= */
	OLDEST_NTH = 99999,       /* as the end of a selector's range, it includes all older operations */
	DOWNTIME_MAX_MS = 1000,
};

void orphans_begin(struct orphans *o, const struct sim *s, enum orphan_sort sort, int64_t acks)
{
	ENSURE(sort != ORPHANS_NONE && acks > 0);
	/* The fault is added before its syscall, so a short write is not yet among the operations. */
	*o = (struct orphans){.sort = sort,
			      .last_seq = s->disks->disk.seq + (sort == ORPHANS_ERROR),
			      .acks_left = acks,
			      .events_left = acks * EVENTS_FOR_EACH_ACK};
}

static bool is_orphan(const struct orphans *o, unsigned node, const struct disk_op *op)
{
	if (op->seq > o->last_seq || op->owner != node)
		return false;
	if (o->sort == ORPHANS_FAILED)
		return op->failed;
	return o->sort == ORPHANS_ERROR || (op->kind == DISK_NAMES) == (o->sort == ORPHANS_NAMES);
}

/* Returns whether a later write has made the pages of this failed write dirty again, so that a sync would write them.
 */
static bool is_rewritten(const struct disk_op *op)
{
	list_each(w, &op->file->ops, struct disk_op, in_kind)
		if (w->kind == DISK_WRITE && !w->failed && disk_page_down(w->off) <= op->off &&
		    disk_page_up(w->off + w->len) >= op->off + op->len)
			return true;
	return false;
}

/*
 * Returns whether the sync `c` may make the operation durable. A sync covers the data of its own file and the names of
 * its own directory. On a file system with a journal, any sync may commit names.
 */
static bool is_covered(struct call *c, const struct disk_op *op)
{
	const bool names_file = word_index("sync|syncfs|msync", c->row->name, strlen(c->row->name)) < 0;
	struct file *file = names_file ? call_file(c, c->arg[0]) : NULL;
	const struct realfile *real = file ? realfile_of(file) : NULL;
	const struct dnode *synced = real ? map_get(&c->sim->disks->by_key, inodes_key(real->dev, real->ino)) : NULL;

	if (op->failed && op->kind != DISK_NAMES && !is_rewritten(op))
		return false;
	if (!real || (op->kind == DISK_NAMES && c->sim->disks->disk.profile != DISK_POSIX))
		return true;
	if (!synced)
		return false;
	if (op->kind != DISK_NAMES)
		return op->file->id == synced->id;
	return op->change[0].dir == synced->id || op->change[op->nchanges - 1].dir == synced->id;
}

bool orphans_see(struct orphans *o, struct call *c, enum orphan_event event)
{
	const unsigned node = sim_node_of(c->sim, c->proc)->index;
	/* After an error, a node changes files to clean up. Only an acknowledgement shows that it has gone on. */
	const bool has_relied = o->sort == ORPHANS_NAMES || o->sort == ORPHANS_DATA ? o->has_acted : o->has_acked;
	bool has_any = o->sort == ORPHANS_ERROR, covers = false;
	unsigned examined = 0;

	ENSURE(o->sort != ORPHANS_NONE);
	/* Find out whether an orphan is left, and whether this syscall would make one durable. */
	list_each(op, &c->sim->disks->disk.ops, struct disk_op, in_all) {
		if (op->seq > o->last_seq || ++examined > OPS_MAX)
			break;
		if (!is_orphan(o, node, op))
			continue;
		has_any = true;
		covers = event == AT_SYNC && is_covered(c, op);
		if (covers || event != AT_SYNC)
			break;
	}
	if (!has_any) {
		*o = (struct orphans){0};
		return false;
	}
	/* Count the event. */
	o->has_acted |= event != AT_SYNC;
	if (event == AT_SEND) {
		o->acks_left -= o->has_changed;
		o->has_acked |=
			o->has_changed || o->sort == ORPHANS_FAILED; /* its change came before the failed sync */
		o->has_changed = false;
		return o->acks_left <= 0;
	}
	o->has_changed |= event == AT_CHANGE;
	return (covers && has_relied) || --o->events_left <= 0;
}

void orphans_lose(const struct orphans *o, struct call *c, struct fault_spec *spec)
{
	const struct list *ops = &c->sim->disks->disk.ops;
	const unsigned node = sim_node_of(c->sim, c->proc)->index;
	struct map counts = {0}, listed = {0}; /* by action and pattern */
	struct buf lose = {0};

	/* A selector counts the matching operations from the newest, so it begins at the newest orphan. */
	for (const struct list *at = ops->prev; at != ops && listed.len <= SELECTORS_MAX; at = at->prev) {
		const struct disk_op *op = list_entry(at, struct disk_op, in_all);
		char pattern[NAME_PATTERN_MAX];
		uint64_t key, nth;

		if (op->owner != node || !op->path)
			continue;
		name_pattern(pattern, op->path);
		key = mix_text(disk_action_of(op), pattern);
		nth = map_increment(&counts, key);
		if (!is_orphan(o, node, op) || map_increment(&listed, key) > 1)
			continue;
		buf_addf(&lose, "%s%s:%s", lose.len ? "+" : "", disk_selector_word(disk_action_of(op), PORTION_ALL),
			 pattern);
		if (nth > 1)
			buf_addf(&lose, "@%" PRIu64 "-%" PRIu64, nth, MAX(nth, (uint64_t)OLDEST_NTH));
	}
	if (lose.len && listed.len <= SELECTORS_MAX && disk_losses_check(lose.data, &(struct err){0}) == 0)
		fault_spec_put_text(spec, "lose", lose.data);
	else
		fault_spec_put_text(spec, "policy", "all-lost");
	buf_clear(&lose);
	map_clear(&counts);
	map_clear(&listed);
}

int64_t orphans_crash_downtime_ns(struct online *o)
{
	return online_setting(o, "isolation") ? NS_PER_MS
					      : draw_magnitude(&o->entry->rng, 1, DOWNTIME_MAX_MS) * NS_PER_MS;
}
