#include "tracer/fault/online/variants.h"

#include "base/mem.h"
#include "kernel/abi/syscalls.h"
#include "run/behaviour.h"
#include "run/config/plan/fault_harm.h"
#include "tracer/disk/disks.h"
#include "tracer/disk/latency.h"
#include "tracer/fault/fault_effects.h"
#include "tracer/fault/fault_engine.h"
#include "tracer/vfs/realfile.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

enum { SHORT_WRITE_MAX = 1 << 20 };

static const unsigned name_actions = 1U << DISK_CREATES | 1U << DISK_RENAMES | 1U << DISK_REMOVES;

const char *variant_kind(enum variant v)
{
	static const char *const kinds[VARIANTS] = {
		[CRASH_NAMES] = "crash",     [CRASH_DATA] = "crash",      [SYNC_ERROR] = "fsync-error",
		[CALL_ERROR] = "disk-error", [SHORT_WRITE] = "disk-full", [GRACEFUL_STOP] = "stop",
	};

	return kinds[v] ?: "power";
}

enum pair_family variant_family(enum variant v)
{
	return crash_pair_family(variant_kind(v));
}

enum orphan_sort variant_orphans(enum variant v, const struct point *at)
{
	static const enum orphan_sort sorts[VARIANTS] = {
		[CRASH_NAMES] = ORPHANS_NAMES, [CRASH_DATA] = ORPHANS_DATA,   [SYNC_ERROR] = ORPHANS_FAILED,
		[CALL_ERROR] = ORPHANS_ERROR,  [SHORT_WRITE] = ORPHANS_ERROR,
	};
	struct file *file = v == SYNC_ERROR ? call_file(at->c, at->c->arg[0]) : NULL;
	const struct realfile *synced = file ? realfile_of(file) : NULL;

	/* The failed sync of a directory leaves its names pending, and marks no write as failed. */
	return synced && S_ISDIR(synced->type) ? ORPHANS_NAMES : sorts[v];
}

/* ---- which variants a point has ---- */

static bool is_named(const struct point *at, const char *names)
{
	return word_index(names, at->c->row->name, strlen(at->c->row->name)) >= 0;
}

/* Returns a bit for each enum disk_action of which several operations are pending. */
static unsigned repeated_actions(const struct pending *pending)
{
	unsigned actions = 0;

	for (unsigned action = 0; action < DISK_ACTIONS; action++)
		actions |= (unsigned)(pending->of_action[action] > 1) << action;
	return actions;
}

/* Returns the power losses that take only a part of what is pending, before a sync or after a send. */
static unsigned partial_losses(const struct point *at)
{
	const unsigned actions = at->pending.actions;
	const bool is_direct = writes_synchronously(at->c);
	const struct run_config *cfg = at->c->sim->cfg;
	const bool is_by_model = run_has(cfg, BEHAVIOUR_PAIRS_OF_ALL_ERRORS);
	/* xfs and btrfs leave no zeros in place of a write, so a try there would use up the pair for nothing. */
	const bool leaves_zeros = cfg->disk == DISK_POSIX || (cfg->disk == DISK_EXT4 && is_by_model);
	unsigned set = actions & (actions - 1) ? actions << LOSE_ACTION : 0;

	if (((actions >> DISK_WRITES & 1) || is_direct) && (leaves_zeros || !is_by_model))
		set |= 1U << TORN_DATA;
	if (at->pending.newest_spans_pages || is_direct)
		set |= 1U << TORN_TAIL | (unsigned)leaves_zeros << TORN_HEAD;
	if (repeated_actions(&at->pending))
		set |= 1U << LOSE_OLDER;
	if (at->pending.count > 1 || disks_has_mappings(at->c->sim, at->node))
		set |= 1U << LOSE_RANDOM;
	return set;
}

unsigned variants_of_errors(const struct point *at)
{
	if (at->is_output || at->event == AT_SEND)
		return 0;
	if (at->event == AT_CHANGE || writes_synchronously(at->c))
		return 1U << CALL_ERROR | (unsigned)(strstr(at->c->row->name, "write") != NULL) << SHORT_WRITE;
	return at->pending.count && is_named(at, "fsync|fdatasync") ? 1U << SYNC_ERROR : 0;
}

unsigned variants_at(const struct point *at)
{
	const unsigned names = at->pending.actions & name_actions, data = at->pending.actions & ~name_actions;
	/* The disk model learns of stores to a mapping, and of a synchronous write, only within the syscall. */
	const bool has_unseen =
		at->event == AT_SYNC && (writes_synchronously(at->c) || disks_has_mappings(at->c->sim, at->node));
	/* What a power loss can leave before a change, it can also leave at the next sync or send. */
	const bool may_lose = at->event != AT_CHANGE && (names || data || has_unseen);
	unsigned set = (unsigned)may_lose << LOSE_ALL;

	if (at->event != AT_SEND && (names || data || has_unseen)) {
		set |= 1U << LOSE_NOTHING | (unsigned)(names != 0) << CRASH_NAMES;
		if (!names || (data && at->event == AT_SYNC))
			set |= 1U << CRASH_DATA;
	}
	if (at->in_recovery)
		return set;
	/* A program that never syncs and never sends may still rely on a rename to replace a file. */
	if (data && is_named(at, "rename|renameat|renameat2"))
		set |= 1U << (LOSE_ACTION + DISK_WRITES);
	if (at->event != AT_SEND && !at->is_output)
		set |= 1U << GRACEFUL_STOP;
	return set | (may_lose ? partial_losses(at) : 0) | variants_of_errors(at);
}

/* ---- their faults ---- */

/* Makes the power loss take one random operation, other than the newest of its sort. */
static void lose_older(struct fault_spec *spec, const struct pending *pending, struct rng *rng)
{
	const unsigned actions = repeated_actions(pending);
	unsigned action;
	char text[32];

	ENSURE(actions);
	do
		action = (unsigned)rng_below(rng, DISK_ACTIONS);
	while (!(actions >> action & 1));
	snprintf(text, sizeof text, "%s:*@%d", disk_selector_word(action, PORTION_ALL),
		 (int)rng_range(rng, 2, pending->of_action[action]));
	fault_spec_put_text(spec, "lose", text);
}

static void set_losses(struct fault_spec *spec, enum variant v, const struct point *at, struct rng *rng)
{
	static const char *const torn[] = {"tail:*@1", "data:*@1", "head:*@1"};
	char text[32];

	spec->after = at->event != AT_SYNC && v != LOSE_NOTHING;
	if (v == LOSE_ALL || v == LOSE_NOTHING) {
		fault_spec_put_text(spec, "policy", v == LOSE_ALL ? "all-lost" : "none-lost");
	} else if (v == LOSE_OLDER) {
		lose_older(spec, &at->pending, rng);
	} else if (v >= TORN_TAIL && v <= TORN_HEAD) {
		fault_spec_put_text(spec, "lose", torn[v - TORN_TAIL]);
		if (writes_synchronously(at->c))
			fault_spec_put_text(spec, "moment", "before-sync");
	} else if (v != LOSE_RANDOM) {
		snprintf(text, sizeof text, "%s:*", disk_selector_word(v - LOSE_ACTION, PORTION_ALL));
		fault_spec_put_text(spec, "lose", text);
	}
}

static void set_error(struct fault_spec *spec, enum variant v, const struct point *at, struct online *o)
{
	fault_spec_put_text(spec, "scope", "data");
	if (at->c->sim->cfg->fail_stop)
		fault_spec_put_text(spec, "then", "restart");
	fault_spec_put(spec, "when", 1);
	if (v == SYNC_ERROR && online_setting(o, "evict"))
		fault_spec_put(spec, "evict", online_setting(o, "evict"));
	if (v == SHORT_WRITE) {
		const int64_t bytes = (int64_t)MIN(fault_asked_for(at->c), (uint64_t)SHORT_WRITE_MAX);

		fault_spec_put(spec, "free", bytes > 1 ? rng_range(&o->entry->rng, 1, bytes - 1) : 0);
		spec->when.last = 2; /* the attempt to write the rest fails */
	}
}

struct fault_spec variant_fault(enum variant v, const struct point *at, struct online *o)
{
	struct fault_spec spec = fault_spec_of(variant_kind(v));

	if (variant_family(v) == PAIR_POWER)
		set_losses(&spec, v, at, &o->entry->rng);
	else if (variant_family(v) == PAIR_ERROR)
		set_error(&spec, v, at, o);
	else if (v == GRACEFUL_STOP)
		fault_make_mild(&spec, at->c->sim->cfg->scenario, &o->entry->rng);
	return spec;
}
