/*
 * Runs in which a store's background work meets its load: the load is longer, faster or of another mix. Otherwise a run
 * ends before most files are compacted.
 */
#include "search/hunt/faults/draft.h"

#include "base/mem.h"
#include "run/config/plan/lasting.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdlib.h>

/* The probabilities, in percent, of the following choices. */
enum {
	LEAD_LONG_PERCENT = 50,     /* the load is longer, if this generator leads */
	JOINED_LONG_PERCENT = 25,   /* the same if it joins */
	LEAD_FAST_PERCENT = 50,     /* the load is faster, if this generator leads */
	JOINED_FAST_PERCENT = 8,    /* the same if it joins */
	OTHER_MIX_PERCENT = 40,     /* the load has another mix of reads and writes */
	MOSTLY_WRITES_PERCENT = 70, /* that mix has mostly writes, and not mostly reads */
	NARROW_LINK_PERCENT = 30,   /* with an aged store, the links of one node have little bandwidth */
	LASTING_LINK_PERCENT = 30,  /* with large values and a new store, they have even less, until the run ends */
};

/* The probability that draft_grow_load() lengthens the load, for the smallest and the largest runs. */
static const double small_growth_chance = 0.1, large_growth_chance = 0.5;

enum { LONGER_FACTOR = 4, FAST_TIMES = 10, LONG_FAST_TIMES = 3 };

/* The range of that bandwidth, in bytes a second. The data of a fill then takes from seconds to minutes. */
enum { NARROWEST_LINK = 500000, WIDEST_NARROW_LINK = 10000000 };

/* The bandwidth of a link that stays narrow, which is 1 Mbit/s. A large value then takes longer than most timeouts. */
enum { LASTING_LINK = 125000 };

struct loads {
	struct hunt_context *h;
	bool may_lengthen, may_hasten, may_mix;
	bool may_keep_narrow, has_kept_narrow;
	uint64_t long_runs, fast_runs, mixed_runs;
};

static const struct fault_spec *entry_of_kind(const struct plan *plan, const char *kind)
{
	plan_each(entry, plan)
		if (!strcmp(entry->spec.kind->name, kind))
			return &entry->spec;
	return NULL;
}

static bool changes_load(const struct plan *plan, const char *setting)
{
	const struct fault_spec *load = entry_of_kind(plan, "other-load");

	return load && fault_spec_number(load, setting);
}

/* Returns whether the hunt may add this kind of change to the load of `simrun workload`. */
static bool may_change_load(const struct hunt_context *h, const char *kind)
{
	return h->has_generated_load && !entry_of_kind(&h->options->faults.plan, kind) &&
	       !h->options->faults.kind[kind_named(kind)].off &&
	       (hunt_may_use(h, kind) || (h->load.available_ns && !strcmp(kind, "longer-load")));
}

bool draft_lengthen_load(struct draft *d, int64_t by_ns, int64_t slower)
{
	const struct observed_summary *run = &hunt_workload(d->h)->seen.run;
	struct fault_spec spec = fault_spec_of("longer-load");

	if (!may_change_load(d->h, "longer-load"))
		return false;
	by_ns = by_ns ?: (LONGER_FACTOR - 1) * MAX(run->last_ns - run->first_ns, NS_PER_MS);
	fault_spec_put(&spec, "by", MIN(by_ns, 3600 * NS_PER_S));
	if (slower)
		fault_spec_put(&spec, "slower", slower);
	draft_add_for_load(d, &spec);
	return true;
}

bool draft_grow_load(struct draft *d)
{
	return d->leads && !d->few_restarts &&
	       random_chance(d->rng, recipe_by_size(d->trial, small_growth_chance, large_growth_chance)) &&
	       draft_lengthen_load(d, 0, 0);
}

/*
 * Returns the nodes under test that exchange packets with another node that runs their program. Unlike p->replicas, it
 * includes a primary and its one replica, whose commands differ.
 */
static uint64_t linked_servers(const struct profile *p)
{
	const unsigned kind = kind_named("slow-link");
	const uint64_t tested = p->targets[kind] & ~p->dependencies;
	uint64_t servers = 0;

	for (uint64_t left = tested; left; left &= left - 1) {
		const unsigned node = (unsigned)__builtin_ctzll(left);

		for (uint64_t peers = profile_peers(p, kind, node) & tested; peers; peers &= peers - 1)
			if (p->seen.node[__builtin_ctzll(peers)].program == p->seen.node[node].program)
				servers |= 1ULL << node;
	}
	return servers;
}

bool may_keep_link_narrow(const struct profile *p, const struct workload_record *load, const struct run_options *o)
{
	/* This is no default, because a member of stock etcd never catches up over such a link. */
	const bool is_asked_for = o->faults.has_lasts && o->faults.lasts == LASTS_BEYOND_QUIET;

	return is_asked_for && linked_servers(p) && !load->available_ns && o->faults.preset != LEVEL_MILD &&
	       profile_takes_any_setting(p, &o->faults, kind_named("slow-link"));
}

/* Decides which changes of the load the hunt may make. A retest gets only those that its find has had. */
static void *create(struct hunt_context *h, const struct run_result *first)
{
	const struct plan *find = h->focus ? h->focus->find.plan : NULL;
	struct loads *l = xnew(struct loads);

	l->h = h;
	l->may_lengthen = may_change_load(h, "longer-load");
	l->may_hasten = may_change_load(h, "other-load") && first->workload.has_free_rate &&
			(!find || changes_load(find, "times"));
	l->may_mix = may_change_load(h, "other-load") && first->workload.has_free_mix &&
		     (!find || changes_load(find, "writes"));
	/* A replica that has to fetch a whole fill would need a quarter of an hour. */
	l->may_keep_narrow = first->workload.sizes.size && first->workload.fill.stage == FILL_NONE &&
			     !first->workload.sizes.connections && !h->focus &&
			     may_keep_link_narrow(&h->profile, &first->workload, h->options);
	return l;
}

/*
 * Returns WORK_NONE if the load cannot change, and otherwise WORK_NEW. With unusual values of -vary it returns
 * WORK_EARLY, because those make background work frequent, and each combination gets only some dozens of runs. The
 * first run with large values and a fault has only the link that stays narrow.
 */
static unsigned load_work(void *self, const struct recipe *t)
{
	const struct loads *l = self;

	if (l->may_keep_narrow && !l->has_kept_narrow && !t->lead)
		return WORK_SCHEDULED;
	if (!l->may_lengthen && !l->may_hasten && !l->may_mix)
		return WORK_NONE;
	return l->h->has_other_values ? WORK_EARLY : WORK_NEW;
}

static void draft_longer(struct draft *d)
{
	draft_lengthen_load(d, 0, 0);
}

/* Limits the bandwidth between one node and its peers during the whole load. Returns whether it could. */
static bool limit_bandwidth(struct draft *d, int64_t bytes_per_s)
{
	const unsigned kind = kind_named("slow-link");
	const struct trigger start = {.node = -1, .time_ns = MAX(profile_load_start_ns(d->profile), d->trial->from_ns)};
	struct chosen_fault link;

	if (draft_weight(d, kind) <= 0 || d->options->preset == LEVEL_MILD)
		return false;
	link = draft_choose_fault(d, kind, &start);
	if (!profile_peers(d->profile, kind, link.node))
		return false;
	link.at_clients = false;
	link.duration_ns = LONGER_FACTOR * (d->profile->seen.run.last_ns - d->profile->seen.run.first_ns);
	draft_add_fault(d, &link);
	fault_spec_put(draft_last_entry(d), "delay", NS_PER_MS);
	fault_spec_drop(draft_last_entry(d), "jitter");
	fault_spec_put(draft_last_entry(d), "bandwidth", bytes_per_s);
	fault_entry_apply_options(draft_last_entry(d), d->options, d->rng);
	return true;
}

/* Narrows a node's links, so that the transfer of an aged store can outlast a timeout. The final phase ends that. */
static void draft_narrow_link(struct draft *d)
{
	limit_bandwidth(d, draw_magnitude(d->rng, NARROWEST_LINK, WIDEST_NARROW_LINK));
}

/* Narrows the links to a follower through the final phase, which shows whether it can ever fetch a large value. */
static void draft_lasting_link(struct draft *d)
{
	const struct observed_node *seen = d->profile->seen.node;
	const uint64_t replicas = linked_servers(d->profile);
	unsigned leader;
	uint64_t node;

	if (__builtin_popcountll(replicas) < 2 || !limit_bandwidth(d, LASTING_LINK))
		return;
	/* The node that sends the most is taken for the leader. */
	leader = (unsigned)__builtin_ctzll(replicas);
	for (uint64_t left = replicas; left; left &= left - 1)
		if (seen[__builtin_ctzll(left)].sends > seen[leader].sends)
			leader = (unsigned)__builtin_ctzll(left);
	node = 1ULL << random_member(d->rng, replicas & ~(1ULL << leader));
	fault_spec_drop(draft_last_entry(d), "nodes|from|to");
	fault_entry_nodes(draft_last_entry(d), "from", d->profile, replicas & ~node, 0);
	fault_entry_nodes(draft_last_entry(d), "to", d->profile, node, 0);
	fault_spec_put(draft_last_entry(d), "for", 3600 * NS_PER_S);
	fault_spec_put_text(draft_last_entry(d), "lasts", lasts_name(LASTS_BEYOND_QUIET));
}

/*
 * Makes `simrun workload` run longer, faster or with another mix of reads and writes, each by its own chance. The first
 * two are rarer if another generator is the run's main one, because that one is charged for the run's cost. Returns
 * whether it has changed anything.
 */
static bool add_load(void *self, struct recipe *t)
{
	struct loads *l = self;
	struct rng *rng = &l->h->rng;
	const bool leads = t->lead == &load_generator;
	struct fault_spec spec = fault_spec_of("other-load");
	bool is_long, is_fast, is_mixed, is_narrow;

	if (leads && t->is_scheduled) {
		l->has_kept_narrow = t->is_complete = true;
		return draft_with(l->h, t, draft_lasting_link);
	}
	do {
		is_long = l->may_lengthen && percent_chance(rng, leads ? LEAD_LONG_PERCENT : JOINED_LONG_PERCENT);
		is_fast = l->may_hasten && percent_chance(rng, !l->fast_runs ? 100
							       : leads       ? LEAD_FAST_PERCENT
									     : JOINED_FAST_PERCENT);
		is_mixed = l->may_mix && percent_chance(rng, OTHER_MIX_PERCENT);
	} while (leads && !is_long && !is_fast && !is_mixed);
	if (is_fast)
		fault_spec_put(&spec, "times", is_long ? LONG_FAST_TIMES : FAST_TIMES);
	if (is_mixed)
		fault_spec_put(&spec, "writes", percent_chance(rng, MOSTLY_WRITES_PERCENT) ? 90 : 15);
	if (is_fast || is_mixed) {
		const int64_t at_ns = MAX(profile_load_start_ns(hunt_workload(l->h)), t->from_ns);

		fault_spec_put(&spec, "at", at_ns);
		recipe_add_fault(t, &spec, at_ns);
	}
	is_narrow = l->h->load.fill.stage == FILL_DONE && percent_chance(rng, NARROW_LINK_PERCENT) &&
		    draft_with(l->h, t, draft_narrow_link);
	is_narrow |= l->may_keep_narrow && percent_chance(rng, LASTING_LINK_PERCENT) &&
		     draft_with(l->h, t, draft_lasting_link);
	return (is_long && draft_with(l->h, t, draft_longer)) || is_fast || is_mixed || is_narrow;
}

static size_t learn(void *self, struct recipe *t, const struct run_result *res)
{
	struct loads *l = self;

	l->long_runs += entry_of_kind(&t->plan, "longer-load") != NULL;
	l->fast_runs += changes_load(&t->plan, "times");
	l->mixed_runs += changes_load(&t->plan, "writes");
	return 0;
}

static void describe(void *self, struct hunt_scope *scope)
{
	const struct loads *l = self;

	if (l->h->has_generated_load && !l->h->load.available_ns)
		strvec_add(&scope->untested, "availability during faults (simrun workload has no -available)");
	if (l->long_runs || l->fast_runs || l->mixed_runs)
		strvec_addf(&scope->tested,
			    "runs with a higher rate of operations: %" PRIu64 ", with another mix: %" PRIu64
			    ", with a longer load: %" PRIu64,
			    l->fast_runs, l->mixed_runs, l->long_runs);
}

const struct hunt_generator load_generator = {
	.name = "load",
	.dimension = DIMENSION_FAULTS,
	.create = create,
	.work = load_work,
	.add = add_load,
	.learn = learn,
	.describe = describe,
	.destroy = free,
};
