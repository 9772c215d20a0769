/*
 * power-at-sync as it is in stored runs without ORPHAN_RULE. After a crash, the power fails at each later sync or reply
 * with fixed odds. These choices must never change, or those runs would not replay.
 */
#include "tracer/fault/online/at_sync_by_odds.h"

#include "base/mem.h"
#include "kernel/abi/syscalls.h"
#include "base/mix.h"
#include "tracer/disk/disks.h"
#include "tracer/disk/latency.h"
#include "tracer/fault/fault_engine.h"
#include "tracer/fault/online/handover.h"
#include "tracer/fault/survey.h"
#include "tracer/vfs/realfile.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

/* Each event has a probability of one in this number. */
enum {
	NEXT_SYNC_ODDS = 2, /* a node that has acted on cached data loses power before a sync */
	REPLY_ODDS = 8,     /* or after a message to a client, because it may never sync again */
	ONE_FILE_ODDS = 3,  /* the power loss takes only the writes whose sync the crash has prevented */
};

static const int64_t crash_downtime_ns = NS_PER_MS;

struct at_sync {
	struct online online;
	struct callset syncs,
		changes; /* `changes` lacks open() and mkdir(), which mostly change nothing in a recovery */
	struct online_classes classes;
	struct handover handover;
	struct sequence {
		bool has_crashed; /* the node has crashed, and has not lost power since */
		bool has_acted;   /* the node has changed a file or sent something since the crash */
		/* the file whose sync the crash prevented; empty if it was no regular file */
		char file[NAME_PATTERN_MAX];
	} node[ONLINE_NODES_MAX];
};

/*
 * Crashes the node just before the present sync, and remembers that, so that a power loss can follow after the restart.
 */
static void crash(struct at_sync *a, const struct node *n, struct call *c, const struct call_place *place)
{
	struct sequence *seq = &a->node[n->index];
	struct file *file = *place->pattern ? call_file(c, c->arg[0]) : NULL;
	const struct realfile *real = file ? realfile_of(file) : NULL;
	struct fault_spec spec = fault_spec_of("crash");

	fault_spec_put_text(&spec, "node", n->name);
	fault_spec_put(&spec, "downtime", crash_downtime_ns);
	*seq = (struct sequence){.has_crashed = online_add(&a->online, &spec, c, place) != NULL};
	if (real && S_ISREG(real->type) && !writes_synchronously(c))
		memcpy(seq->file, place->pattern, sizeof seq->file);
}

/* Adds a power loss of the node before the present sync or after the present send. */
static void cut_power(struct at_sync *a, const struct node *n, struct call *c, const struct call_place *place)
{
	struct online *o = &a->online;
	struct sequence *seq = &a->node[n->index];
	struct fault_spec spec = fault_spec_of("power");
	char lose[sizeof "write:" + NAME_PATTERN_MAX];

	snprintf(lose, sizeof lose, "write:%s", seq->file);
	if (*seq->file && !rng_below(&o->entry->rng, ONE_FILE_ODDS))
		fault_spec_put_text(&spec, "lose", lose);
	else
		fault_spec_put_text(&spec, "policy", "all-lost");
	spec.after = place->peer != NULL;
	if (handover_cut_power(&a->handover, o, &spec, c, place))
		*seq = (struct sequence){0};
}

/*
 * Decides at random whether a sync gets a fault. Each class of syncs gets equally many, and the class includes the
 * sorts of operation that are unsynced. A sync of the log is then rare, and so more likely to be chosen, while the
 * rename of another file is unsynced too.
 */
static void on_sync(struct at_sync *a, const struct node *n, struct call *c, const struct call_place *place)
{
	struct online *o = &a->online;
	struct sequence *seq = &a->node[n->index];
	const struct pending pending = survey_pending(c->sim, n);
	const bool may_lose = pending.count || writes_synchronously(c) || disks_has_mappings(c->sim, n);
	const uint64_t cls = mix_text(mix_word(pending.set, pending.predates_crash), place->pattern);

	if (!pending.predates_crash)
		*seq = (struct sequence){0};
	if (!may_lose || handover_skips_sync(&a->handover))
		return;
	if (seq->has_crashed) {
		if (seq->has_acted && !rng_below(&o->entry->rng, NEXT_SYNC_ODDS))
			cut_power(a, n, c, place);
	} else if (online_choose_by_class(&a->classes, cls, online_setting(o, "syncs"), &o->entry->rng)) {
		if (online_choose_by_setting(o, "crashes"))
			crash(a, n, c, place);
		else
			cut_power(a, n, c, place);
	}
}

static void on_sync_or_write(struct online *o, struct call *c, const struct call_place *place)
{
	struct at_sync *a = container_of(o, struct at_sync, online);
	const struct node *n = sim_node_of(c->sim, c->proc);
	const struct node *peer = place->peer ? fault_find_node(o->entry->fs, place->peer) : NULL;
	const bool acts = peer || (callset_has(&a->changes, c->nr) && *place->pattern && call_changes_files(c));
	struct sequence *seq = &a->node[n->index % ONLINE_NODES_MAX];
	bool is_for_client, had_crashed;

	if (n->index >= ONLINE_NODES_MAX || node_is_dependency(n) || !online_may_hit(o, n, fault_spec_of("power").kind))
		return;
	is_for_client = peer && peer != n && !handover_see_send(&a->handover, o, peer, c, place);
	had_crashed = seq->has_crashed;
	if (!handover_skips_node(&a->handover, o, n)) {
		if (callset_has(&a->syncs, c->nr) || writes_synchronously(c))
			on_sync(a, n, c, place);
		else if (is_for_client && had_crashed && !rng_below(&o->entry->rng, REPLY_ODDS) &&
			 survey_pending(c->sim, n).predates_crash)
			cut_power(a, n, c, place);
	}
	seq->has_acted |= had_crashed && seq->has_crashed && acts;
}

void at_sync_by_odds_begin(struct fault *f)
{
	struct at_sync *a = xnew(struct at_sync);

	ENSURE(callset_parse("%sync", &a->syncs, &(struct err){0}) == 0);
	ENSURE(callset_parse("%write+ftruncate+rename+renameat+renameat2+unlink+unlinkat", &a->changes,
			     &(struct err){0}) == 0);
	a->online.call = on_sync_or_write;
	online_begin(&a->online, f, "%disk+%sync+%write");
}
