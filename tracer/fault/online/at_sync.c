/*
 * power-at-sync acts just before a random sync, when the node has done the most with its unsynced state. It cuts the
 * power there, or it makes a sequence: the node crashes, recovers from what only the page cache has, acts on that, and
 * then loses power by the orphan rule (orphans.h). In a cluster, a handover (handover.h) keeps the other members from
 * hiding the loss.
 */
#include "base/mem.h"
#include "kernel/abi/syscalls.h"
#include "base/mix.h"
#include "run/behaviour.h"
#include "tracer/disk/disks.h"
#include "tracer/disk/latency.h"
#include "tracer/fault/fault_effects.h"
#include "tracer/fault/fault_engine.h"
#include "tracer/fault/online/at_sync_by_odds.h"
#include "tracer/fault/online/handover.h"
#include "tracer/fault/online/orphans.h"
#include "tracer/fault/survey.h"

enum { ACKS_MAX = 16 };

struct at_sync {
	struct online online;
	struct callset syncs;
	struct callset changes; /* lacks open() and mkdir(), which mostly change nothing in a recovery */
	struct online_classes classes;
	struct handover handover;
	struct orphans orphans[ONLINE_NODES_MAX];
};

/* Crashes the node just before the present sync, and follows either its pending names or its pending data. */
static void crash(struct at_sync *a, const struct node *n, unsigned actions, struct call *c,
		  const struct call_place *place)
{
	const unsigned data = 1U << DISK_WRITES | 1U << DISK_RESIZES;
	struct rng *rng = &a->online.entry->rng;
	const bool follows_names = (actions & ~data) && (!(actions & data) || rng_below(rng, 2));
	struct fault_spec spec = fault_spec_of("crash");

	fault_spec_put_text(&spec, "node", n->name);
	fault_spec_put(&spec, "downtime", orphans_crash_downtime_ns(&a->online));
	if (online_add(&a->online, &spec, c, place))
		orphans_begin(&a->orphans[n->index], c->sim, follows_names ? ORPHANS_NAMES : ORPHANS_DATA,
			      draw_magnitude(rng, 1, ACKS_MAX));
}

/* Cuts the node's power at the present syscall. It loses its orphans, or everything pending if it has none. */
static void cut_power(struct at_sync *a, const struct node *n, struct call *c, const struct call_place *place)
{
	struct orphans *orphans = &a->orphans[n->index];
	struct fault_spec spec = fault_spec_of("power");

	if (orphans->sort)
		orphans_lose(orphans, c, &spec);
	else
		fault_spec_put_text(&spec, "policy", "all-lost");
	spec.after = place->peer != NULL;
	if (handover_cut_power(&a->handover, &a->online, &spec, c, place))
		*orphans = (struct orphans){0};
}

/*
 * Decides at random whether a sync gets a fault. Each class of syncs gets equally many, and the class includes the
 * sorts of operation that are unsynced. A sync of the log is then rare, and so more likely to be chosen, while the
 * rename of another file is unsynced too.
 */
static void on_sync(struct at_sync *a, const struct node *n, struct call *c, const struct call_place *place)
{
	struct online *o = &a->online;
	const struct pending pending = survey_pending(c->sim, n);
	const bool may_lose = pending.count || writes_synchronously(c) || disks_has_mappings(c->sim, n);
	const uint64_t cls = mix_text(mix_word(pending.set, pending.predates_crash), place->pattern);

	if (!may_lose || handover_skips_sync(&a->handover) ||
	    !online_choose_by_class(&a->classes, cls, online_setting(o, "syncs"), &o->entry->rng))
		return;
	if (online_choose_by_setting(o, "crashes"))
		crash(a, n, pending.actions, c, place);
	else
		cut_power(a, n, c, place);
}

static void on_call(struct online *o, struct call *c, const struct call_place *place)
{
	struct at_sync *a = container_of(o, struct at_sync, online);
	const struct node *n = sim_node_of(c->sim, c->proc);
	const struct node *peer = place->peer ? fault_find_node(o->entry->fs, place->peer) : NULL;
	const bool changes = callset_has(&a->changes, c->nr) && *place->pattern && call_changes_files(c);
	const bool syncs = callset_has(&a->syncs, c->nr) || writes_synchronously(c);
	struct orphans *orphans = &a->orphans[n->index % ONLINE_NODES_MAX];
	bool is_due = false;

	if (n->index >= ONLINE_NODES_MAX || node_is_dependency(n) || !online_may_hit(o, n, fault_spec_of("power").kind))
		return;
	if (peer && peer != n)
		handover_see_send(&a->handover, o, peer, c, place);
	if (orphans->sort && (syncs || changes || peer))
		is_due = orphans_see(orphans, c, syncs ? AT_SYNC : peer ? AT_SEND : AT_CHANGE);
	if (handover_skips_node(&a->handover, o, n))
		return;
	if (is_due)
		cut_power(a, n, c, place);
	else if (syncs && !orphans->sort)
		on_sync(a, n, c, place);
}

bool fault_at_sync_start(struct faults *fs, struct fault *f)
{
	struct at_sync *a;

	if (!run_has(fs->s->cfg, BEHAVIOUR_ORPHAN_RULE)) {
		at_sync_by_odds_begin(f);
		return true;
	}
	a = xnew(struct at_sync);
	ENSURE(callset_parse("%sync", &a->syncs, &(struct err){0}) == 0);
	ENSURE(callset_parse("%write+ftruncate+rename+renameat+renameat2+unlink+unlinkat", &a->changes,
			     &(struct err){0}) == 0);
	a->online.call = on_call;
	online_begin(&a->online, f, "%disk+%sync+%write");
	return true;
}
