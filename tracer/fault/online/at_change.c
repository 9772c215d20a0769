/*
 * Generators that restart a node briefly at changes and syncs of its files. Each class of such syscalls gets equally
 * many restarts, so the one rename that installs a snapshot is as likely to be hit as all appends to the log together.
 *
 * crash-at-change and power-at-change act just after a change. Most of their restarts are followed by a second one,
 * because many bugs of recovery leave a state that only the next recovery rejects.
 *
 * power-at-sync acts just before a sync, when the node has done the most with its unsynced state. It cuts the power
 * there, or it makes a sequence: the node crashes, recovers from what only the page cache has, acts on that, and then
 * loses power. In a cluster, a handover (handover.h) keeps the other members from hiding the loss.
 */
#include "tracer/fault/online/online.h"

#include "base/parse/line_template.h"
#include "base/map.h"
#include "base/mem.h"
#include "kernel/abi/syscalls.h"
#include "run/behaviour.h"
#include "run/observed.h"
#include "tracer/disk/disks.h"
#include "tracer/disk/latency.h"
#include "tracer/fault/fault_effects.h"
#include "tracer/fault/fault_engine.h"
#include "tracer/fault/online/handover.h"
#include "tracer/fault/survey.h"
#include "tracer/vfs/realfile.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

enum {
	LEAST_ODDS = 4, /* a syscall is chosen with a probability of at most one in this number */
	AGAIN_MIN = 8,  /* the range of the node's writes, sends and syncs before its second restart */
	AGAIN_MAX = 128,
};

/* How often each class of syscalls has occurred. */
struct classes {
	struct map counts;
	uint64_t total;
};

/*
 * Counts a syscall of the class `cls`, a hash that similar syscalls share, and returns at random whether it gets a
 * fault. On average one syscall in `mean` does, and a rare class gets as many faults as a frequent one.
 */
static bool choose_by_class(struct classes *all, uint64_t cls, int64_t mean, struct rng *r)
{
	const uint64_t count = map_increment(&all->counts, cls);
	const uint64_t odds = (uint64_t)mean * all->counts.len * count / ++all->total;

	return !rng_below(r, MAX(odds, (uint64_t)LEAST_ODDS));
}

/* Returns true with the probability that the named setting gives in millionths. */
static bool choose_by_setting(struct online *o, const char *chance)
{
	return (int64_t)rng_below(&o->entry->rng, 1000000) < online_setting(o, chance);
}

/* ---- after changes ---- */

struct at_change {
	struct online online;
	struct callset files;
	struct classes changes;
	struct restarted {
		uint64_t line; /* a hash of the node's last line; the same change after another line is another class */
		int64_t line_ns, again;
	} node[ONLINE_NODES_MAX];
};

static void on_line(struct online *o, const struct node *n, const char *line)
{
	struct at_change *a = container_of(o, struct at_change, online);
	char text[48];

	if (n->index >= ONLINE_NODES_MAX || !line_template(text, sizeof text, line_message(line)))
		return;
	a->node[n->index].line = mix_text(1, text);
	a->node[n->index].line_ns = fault_now(o->entry->fs);
}

/*
 * Decides at random whether the node is restarted at this change of a file. Changes count as alike if they have the
 * same syscall, file and line just printed, and each such class gets equally many restarts.
 */
static bool is_chosen(struct at_change *a, const struct restarted *node, struct call *c, const char *pattern)
{
	struct fault *entry = a->online.entry;
	const uint64_t line = fault_now(entry->fs) - node->line_ns < NS_PER_MS ? node->line : 0;
	const uint64_t cls = mix_text(mix_word(line, (uint64_t)c->nr), pattern);

	return choose_by_class(&a->changes, cls, online_setting(&a->online, "changes"), &entry->rng);
}

static void on_call(struct online *o, struct call *c, const struct call_place *place)
{
	struct at_change *a = container_of(o, struct at_change, online);
	const struct fault_spec *own = &o->entry->spec;
	const struct node *n = sim_node_of(c->sim, c->proc);
	struct fault_spec spec = fault_spec_of(own->kind->flags & KIND_DISK ? "power" : "crash");
	struct restarted *node = &a->node[n->index % ONLINE_NODES_MAX];
	const bool changes = callset_has(&a->files, c->nr) && *place->pattern && call_changes_files(c);
	const bool syncs = strstr(c->row->name, "sync");

	if (n->index >= ONLINE_NODES_MAX || node_is_dependency(n) || !online_may_hit(o, n, spec.kind) ||
	    !(changes || place->peer))
		return;
	/* Restart the node if the countdown to its second restart ends here, or if this change is chosen. */
	if (!node->again || --node->again) {
		if (!changes || syncs || !is_chosen(a, node, c, place->pattern))
			return;
		if (choose_by_setting(o, "again"))
			node->again = draw_magnitude(&o->entry->rng, AGAIN_MIN, AGAIN_MAX);
	}
	fault_spec_put_text(&spec, "node", n->name);
	fault_spec_put(&spec, "downtime", fault_spec_number(own, "down"));
	if ((own->kind->flags & KIND_DISK) && writes_synchronously(c) &&
	    run_has(c->sim->cfg, BEHAVIOUR_TORN_SYNCHRONOUS_WRITES))
		fault_spec_put_text(&spec, "moment", "before-sync");
	else
		spec.after = !syncs;
	online_add(o, &spec, c, place);
}

bool fault_at_change_start(struct faults *fs, struct fault *f)
{
	struct at_change *a = xnew(struct at_change);

	ENSURE(callset_parse("%disk", &a->files, &(struct err){0}) == 0);
	a->online.call = on_call;
	a->online.line = on_line;
	online_begin(&a->online, f, "%disk+%write");
	return true;
}

/* ---- before syncs ---- */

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
	struct classes classes;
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

/*
 * Adds a power loss of the node before the present sync or after the present send. In a cluster, it then lets
 * handover_move() isolate the members that still have the lost writes.
 */
static void cut_power(struct at_sync *a, const struct node *n, struct call *c, const struct call_place *place)
{
	struct online *o = &a->online;
	struct sequence *seq = &a->node[n->index];
	struct fault_spec spec = fault_spec_of("power");
	char lose[sizeof "write:" + NAME_PATTERN_MAX];

	fault_spec_put_text(&spec, "node", n->name);
	fault_spec_put(&spec, "downtime", online_setting(o, "down"));
	snprintf(lose, sizeof lose, "write:%s", seq->file);
	if (*seq->file && !rng_below(&o->entry->rng, ONE_FILE_ODDS))
		fault_spec_put_text(&spec, "lose", lose);
	else
		fault_spec_put_text(&spec, "policy", "all-lost");
	spec.after = place->peer != NULL;
	if (!online_add(o, &spec, c, place))
		return;
	*seq = (struct sequence){0};
	handover_move(&a->handover, o, c, place);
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
	} else if (choose_by_class(&a->classes, cls, online_setting(o, "syncs"), &o->entry->rng)) {
		if (choose_by_setting(o, "crashes"))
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

bool fault_at_sync_start(struct faults *fs, struct fault *f)
{
	struct at_sync *a = xnew(struct at_sync);

	ENSURE(callset_parse("%sync", &a->syncs, &(struct err){0}) == 0);
	ENSURE(callset_parse("%write+ftruncate+rename+renameat+renameat2+unlink+unlinkat", &a->changes,
			     &(struct err){0}) == 0);
	a->online.call = on_sync_or_write;
	online_begin(&a->online, f, "%disk+%sync+%write");
	return true;
}
