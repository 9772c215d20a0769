#include "search/hunt/faults/tour.h"

#include "base/mem.h"
#include "search/hunt/faults/draft_parts.h"
#include "vclock/clock.h"

#include <stdlib.h>

static bool loses_power(unsigned kind)
{
	return fault_kind_has(&fault_kinds[kind], "lose");
}

static bool kills(unsigned kind)
{
	return restarts_node(kind) && !(fault_kinds[kind].flags & (KIND_GRACEFUL | KIND_DISK));
}

static bool pauses(unsigned kind)
{
	return fault_kinds[kind].group == FAULT_NODES && (fault_kinds[kind].flags & KIND_DOWN) && !restarts_node(kind);
}

static bool partitions(unsigned kind)
{
	return fault_kind_has(&fault_kinds[kind], "groups");
}

static bool slows_link(unsigned kind)
{
	return fault_kind_has(&fault_kinds[kind], "from") && fault_kind_has(&fault_kinds[kind], "jitter");
}

static bool slows_disk(unsigned kind)
{
	return fault_kinds[kind].flags & KIND_STALL;
}

static bool steps_clock(unsigned kind)
{
	const struct fault_kind *k = &fault_kinds[kind];
	const int by = fault_param_index(k, "by", strlen("by"));

	return k->group == FAULT_CLOCKS && by >= 0 && k->params[by].type == FV_TIME && k->params[by].min < 0;
}

enum { SINGLE = 1, REPLICATED = 2, BOTH = SINGLE | REPLICATED };
enum { TOTAL_LOSS_STEP = 5 };
enum rank { LEADER, FOLLOWER, DEPENDENCY, RANKS };

struct step {
	bool (*fits)(unsigned kind);
	enum rank rank;
	unsigned first_for; /* the systems that get it before the other steps */
	int from, to;       /* its start, in percent of the workload */
	const char *setting, *text;
	int64_t ns; /* the value if there is no text */
	bool needs_posix;
	bool with_leader; /* and all other followers, as when their time server is wrong */
};

/*
 * The first power loss takes only data, as ext4 can. A total loss often shows no more than an unsynced directory. A
 * follower's pause begins early, so that it misses much; a restart comes late, so that there is much to forget. A
 * dependency stays down for as long as a fault may last, so that its client runs out of retries.
 */
static const struct step steps[] = {
	{loses_power, LEADER, BOTH, 50, 90, "lose", .text = "write:*"},
	{loses_power, LEADER, SINGLE, 30, 90, "policy", "posix-random", .needs_posix = true},
	{loses_power, LEADER, SINGLE, 30, 90, "lose", "head:*", .needs_posix = true},
	{partitions, LEADER, REPLICATED, .from = 20, .to = 60},
	{kills, LEADER, BOTH, .from = 50, .to = 90},
	[TOTAL_LOSS_STEP] = {loses_power, LEADER, REPLICATED, 50, 90, "policy", .text = "all-lost"},
	{pauses, FOLLOWER, REPLICATED, .from = 5, .to = 25},
	{slows_link, LEADER, REPLICATED, 10, 40, "delay", .ns = 700 * NS_PER_MS},
	{slows_disk, LEADER, REPLICATED, .from = 20, .to = 60},
	{steps_clock, LEADER, BOTH, 20, 60, "by", .ns = 120 * NS_PER_S},
	{steps_clock, FOLLOWER, 0, 20, 60, "by", .ns = 120 * NS_PER_S, .with_leader = true},
	{pauses, LEADER, .from = 20, .to = 60},
	{steps_clock, LEADER, 0, 20, 60, "by", .ns = -120 * NS_PER_S},
	{kills, DEPENDENCY, .from = 10, .to = 40},
};
enum { DEPENDENCY_STEP = ARRAY_LEN(steps) - 1 };

struct cast {
	unsigned kind;
	uint64_t nodes[RANKS]; /* by rank; empty if no kind fits */
};

/* The target that sends most is taken for the leader, and the others with its program for its followers. */
static struct cast cast_of(const struct profile *p, const struct step *step)
{
	const struct observed_node *node = p->seen.node;
	struct cast c = {0};
	uint64_t servers;
	int leader;

	while (!step->fits(c.kind) || p->weight[c.kind] == 0)
		if (++c.kind == fault_nkinds())
			return (struct cast){0};
	servers = p->targets[c.kind] == 1 ? 1 : p->targets[c.kind] & ~1ULL;
	leader = __builtin_ctzll(servers);
	for (int i = 0; i < (int)p->seen.run.nnodes; i++)
		if ((servers >> i & 1) && node[i].sends > node[leader].sends)
			leader = i;
	c.nodes[LEADER] = 1ULL << leader;
	for (int i = 0; i < (int)p->seen.run.nnodes; i++)
		if ((servers >> i & 1) && i != leader && node[i].program == node[leader].program)
			c.nodes[FOLLOWER] |= 1ULL << i;
	for (unsigned i = 0; i < p->seen.run.nnodes; i++)
		c.nodes[DEPENDENCY] |= servers & (uint64_t)node[i].is_dependency << i;
	return c;
}

struct tour tour_of(const struct profile *p)
{
	struct tour tour = {0};

	for (unsigned i = 0; i < DEPENDENCY_STEP; i++) {
		const struct cast c = cast_of(p, &steps[i]);

		if (!c.nodes[steps[i].rank])
			continue;
		if (steps[i].first_for & (c.nodes[FOLLOWER] ? REPLICATED : SINGLE))
			tour.first |= 1U << i;
		else
			tour.later |= 1U << i;
	}
	return tour;
}

static struct tour tour_of_step(const struct profile *p, unsigned i)
{
	return (struct tour){.later = cast_of(p, &steps[i]).nodes[steps[i].rank] ? 1U << i : 0};
}

struct tour tour_of_one_loss(const struct profile *p)
{
	return tour_of_step(p, TOTAL_LOSS_STEP);
}

struct tour tour_of_dependency(const struct profile *p)
{
	return tour_of_step(p, DEPENDENCY_STEP);
}

/* Replaces the random choice of further nodes. */
static void aim(struct fault_spec *spec, const struct profile *p, const struct chosen_fault *f)
{
	const uint64_t node = 1ULL << f->node, others = p->targets[f->kind] & ~node;
	const uint64_t peers = profile_peers(p, f->kind, f->node);

	fault_spec_drop(spec, "with|spec|groups|nodes|from|to");
	if (loses_power(f->kind)) {
		fault_entry_nodes(spec, "with", p, others, 0);
	} else if (partitions(f->kind)) {
		fault_entry_nodes(spec, "groups", p, node, others | peers);
	} else if (slows_link(f->kind)) {
		fault_entry_nodes(spec, "from", p, node, 0);
		fault_entry_nodes(spec, "to", p, peers, 0);
	}
}

/* An idle node has often synced all. This is soon after the nearest known one of its most frequent file changes. */
static int64_t busy_time_ns(const struct draft *d, const struct chosen_fault *f)
{
	const struct observed *seen = &d->profile->seen;
	const struct event_class *most = NULL;
	int64_t ns;

	for (const struct event_class *cls = seen->cls; cls < seen->cls + seen->run.nclasses; cls++)
		if (cls->node == f->node && cls->kind == EVENT_FILE &&
		    cls->sampled > (most ? most->sampled : OBSERVED_SAMPLES))
			most = cls;
	if (!most)
		return f->when.time_ns;
	ns = most->sample[0].time_ns;
	for (unsigned i = 1; i < OBSERVED_SAMPLES; i++)
		if (llabs(most->sample[i].time_ns - f->when.time_ns) < llabs(ns - f->when.time_ns))
			ns = most->sample[i].time_ns;
	return (ns + draft_brief_ns(d)) / NS_PER_US * NS_PER_US;
}

static void add_fault(struct draft *d, const struct step *step, const struct chosen_fault *f)
{
	struct fault_spec *spec;

	draft_add_fault(d, f);
	if (!profile_takes_any_setting(d->profile, d->options, f->kind))
		return;
	spec = &d->trial->plan.v[d->trial->plan.n - 1].spec;
	aim(spec, d->profile, f);
	if (step->ns)
		fault_spec_put(spec, step->setting, step->ns);
	else if (step->text && (!step->needs_posix || d->trial->disk == DISK_POSIX))
		fault_spec_put_text(spec, step->setting, step->text);
}

void tour_add_step(struct tour *tour, struct draft *d)
{
	unsigned *left = tour->first ? &tour->first : &tour->later;
	const struct step *step = &steps[__builtin_ctz(*left)];
	const struct cast c = cast_of(d->profile, step);
	struct chosen_fault f = {.kind = c.kind, .node = random_member(d->rng, c.nodes[step->rank])};

	*left &= *left - 1;
	f.when = draft_random_time(d, step->from, step->to);
	if (loses_power(f.kind))
		f.when.time_ns = busy_time_ns(d, &f);
	f.duration_ns = restarts_node(f.kind) && step->rank != DEPENDENCY ? draft_brief_ns(d) : d->profile->longest_ns;
	if (!step->with_leader) {
		add_fault(d, step, &f);
		return;
	}
	for (uint64_t all = c.nodes[LEADER] | c.nodes[FOLLOWER]; all && !draft_is_full(d); all &= all - 1) {
		f.node = (unsigned)__builtin_ctzll(all);
		add_fault(d, step, &f);
	}
}
