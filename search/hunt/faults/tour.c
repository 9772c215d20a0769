/* The tour: what a person would try first with a store or a cluster, one fault in each run. */
#include "search/hunt/faults/draft.h"

#include "base/mem.h"
#include "search/hunt/disks.h"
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

enum { SINGLE = 1, REPLICATED = 2, BOTH = SINGLE | REPLICATED, UNSYNCED = 4 };
enum rank { LEADER, FOLLOWER, RANKS };

struct step {
	bool (*fits)(unsigned kind);
	enum rank rank;
	unsigned first_for; /* flags for the systems that get this step before the later ones */
	int from, to;       /* the range of the fault's start, in percent of the workload */
	const char *setting, *text;
	int64_t ns;            /* the value of `setting` if there is no text */
	const char *on_posix;  /* replaces `text` with -disk posix; or NULL */
	bool loses_names;      /* the run gets the file system that loses most directory changes */
	bool at_first_request; /* the fault begins with the load, and `from` and `to` do not apply */
	bool with_leader;      /* the leader and all followers get the fault, as from a wrong time server */
};

/*
 * The steps of the tour, in their order. The first power loss takes only data, since a total loss often
 * shows no more than an unsynced directory. A follower's pause begins early, so that it misses much. A restart comes
 * late, so that there is much to forget. One power loss comes at the first request, before any commit has synced what
 * the first start has written.
 */
static const struct step steps[] = {
	{loses_power, LEADER, BOTH, 50, 90, "lose", .text = "write:*"},
	{loses_power, LEADER, SINGLE, 30, 90, "policy", "all-lost", .on_posix = "posix-random", .loses_names = true},
	{loses_power, LEADER, SINGLE, 30, 90, "lose", .text = "head:*"},
	{partitions, LEADER, REPLICATED, .from = 20, .to = 60},
	{kills, LEADER, BOTH, .from = 50, .to = 90},
	{loses_power, LEADER, REPLICATED | UNSYNCED, 50, 90, "policy", "all-lost", .loses_names = true},
	{pauses, FOLLOWER, REPLICATED, .from = 5, .to = 25},
	{slows_link, LEADER, REPLICATED, 10, 40, "delay", .ns = 700 * NS_PER_MS},
	{slows_disk, LEADER, REPLICATED, .from = 20, .to = 60},
	{steps_clock, LEADER, BOTH, 20, 60, "by", .ns = 120 * NS_PER_S},
	{loses_power, LEADER, SINGLE, .setting = "lose", .text = "write:*", .at_first_request = true},
	{steps_clock, FOLLOWER, 0, 20, 60, "by", .ns = 120 * NS_PER_S, .with_leader = true},
	{pauses, LEADER, .from = 20, .to = 60},
	{steps_clock, LEADER, 0, 20, 60, "by", .ns = -120 * NS_PER_S},
};

struct cast {
	unsigned kind;
	uint64_t nodes[RANKS]; /* the leader and the followers; both are empty if no kind fits */
};

/*
 * Returns the kind of fault for one step of the tour, such as "crash the leader", and the leader and followers that it
 * can hit. The node under test that sends most is taken for the leader, and its replicas for its followers.
 */
static struct cast choose_cast(const struct profile *p, const struct step *step)
{
	const struct observed_node *node = p->seen.node;
	struct cast c = {0};
	uint64_t servers;
	int leader;

	while (!step->fits(c.kind) || p->weight[c.kind] == 0)
		if (++c.kind == fault_nkinds())
			return (struct cast){0};
	servers = p->targets[c.kind] == 1 ? 1 : p->targets[c.kind] & ~1ULL & ~p->dependencies;
	if (!servers)
		return c;
	leader = __builtin_ctzll(servers);
	for (int i = 0; i < (int)p->seen.run.nnodes; i++)
		if ((servers >> i & 1) && node[i].sends > node[leader].sends)
			leader = i;
	c.nodes[LEADER] = 1ULL << leader;
	c.nodes[FOLLOWER] = profile_replicas(p, (unsigned)leader) & servers & ~c.nodes[LEADER];
	return c;
}

/* The steps that are still to come, with a bit for each. Those in `first` precede those in `later`. */
struct tour {
	struct hunt_context *h;
	unsigned first, later;
};

static void *create(struct hunt_context *h, const struct run_result *first)
{
	const unsigned lone = h->has_history || h->profile.stores ? SINGLE : UNSYNCED;
	struct tour *tour = xnew(struct tour);

	tour->h = h;
	for (unsigned i = 0; !h->focus && h->options->faults.preset != LEVEL_MILD && i < ARRAY_LEN(steps); i++) {
		const struct cast c = choose_cast(hunt_workload(h), &steps[i]);

		if (c.nodes[steps[i].rank])
			*(steps[i].first_for & (c.nodes[FOLLOWER] ? REPLICATED : lone) ? &tour->first : &tour->later) |=
				1U << i;
	}
	return tour;
}

/*
 * Returns WORK_URGENT while the tour has untried faults that matter most for a store or a cluster, and WORK_NEW while
 * it has such faults for another system. Returns WORK_STALE while it has other untried faults, and then WORK_NONE. With
 * unusual values of -vary all are stale, since the search with the usual values has the same tour.
 */
static unsigned work(void *self, const struct recipe *t)
{
	const struct tour *tour = self;
	const struct hunt_context *h = tour->h;

	if (!tour->first || h->has_other_values)
		return tour->first | tour->later ? WORK_STALE : WORK_NONE;
	if (h->profile.replicas || (!h->profile.dependencies && (h->has_history || h->profile.stores)))
		return WORK_URGENT;
	return WORK_NEW;
}

/*
 * Returns a time near that of the fault at which its node is busy: soon after the nearest sample of its most frequent
 * file change. An idle node has often synced everything.
 */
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
	draft_add_fault(d, f);
	if (!profile_takes_any_setting(d->profile, d->options, f->kind))
		return;
	if (step->ns)
		fault_spec_put(draft_last_entry(d), step->setting, step->ns);
	else if (step->on_posix && d->trial->disk == DISK_POSIX)
		fault_spec_put_text(draft_last_entry(d), step->setting, step->on_posix);
	else if (step->text)
		fault_spec_put_text(draft_last_entry(d), step->setting, step->text);
}

static void draft_step(struct draft *d)
{
	const struct step *step = d->trial->state;
	const struct cast c = choose_cast(d->profile, step);
	struct chosen_fault f = {.kind = c.kind, .node = random_member(d->rng, c.nodes[step->rank]), .is_plain = true};

	f.at_clients = !profile_peers(d->profile, f.kind, f.node) && profile_other_clients(d->profile, f.kind, f.node);
	f.when = draft_random_time(d, step->from, step->to);
	if (step->at_first_request)
		f.when.time_ns = profile_load_start_ns(d->profile);
	else if (loses_power(f.kind))
		f.when.time_ns = busy_time_ns(d, &f);
	f.duration_ns = restarts_node(f.kind) ? draft_brief_ns(d) : d->profile->longest_ns;
	if (!step->with_leader) {
		add_fault(d, step, &f);
		return;
	}
	for (uint64_t all = c.nodes[LEADER] | c.nodes[FOLLOWER]; all && !draft_is_full(d); all &= all - 1) {
		f.node = (unsigned)__builtin_ctzll(all);
		add_fault(d, step, &f);
	}
}

/*
 * Adds the tour's next fault to the run. The run has no other fault and repeats the first run's seed, so the cluster's
 * leader is known and little is left to shrink.
 */
static bool add(void *self, struct recipe *t)
{
	struct tour *tour = self;
	unsigned *left = tour->first ? &tour->first : &tour->later;
	struct step *step = t->state = xnew(struct step);

	*step = steps[__builtin_ctz(*left)];
	*left &= *left - 1;
	recipe_repeat(t, tour->h->profile.seed, 0);
	t->is_complete = true;
	if (step->loses_names)
		disks_prefer_lost_names(tour->h, t);
	return choose_cast(hunt_workload(tour->h), step).nodes[step->rank] && draft_with(tour->h, t, draft_step);
}

const struct hunt_generator tour_generator = {"tour",       DIMENSION_FAULTS, .create = create,
					      .work = work, .add = add,       .destroy = free};
