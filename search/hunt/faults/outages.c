/*
 * Outages of one node at a time: one that moves to the senders of messages (tracer/fault/online/), a long one, or one
 * that tests whether the other nodes go on.
 */
#include "search/hunt/faults/draft.h"

#include "base/mem.h"
#include "search/hunt/faults/fault_scope.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"

#include <stdio.h>

/* The probabilities, in percent, of the following choices. */
enum {
	BY_WORKLOAD_PERCENT = 50, /* the length of a moving outage follows that of the workload */
	RESETS_PERCENT = 50,      /* a moving outage also resets connections */
	LONG_PERCENT = 50,        /* an outage after the opening ones outlasts the timeouts */
};

enum {
	SENDS_MIN = 8,
	SENDS_MAX = 50,
	SENDS_PART = 8, /* with many messages, an outage may stay on one node for up to 1/8 of them */
	LONG_TAIL_PERCENT = 25,
};

/* The length of each node's first long outage under `simrun workload`. Most failovers need at most a minute. */
#define FIRST_OUTAGE_NS (75 * NS_PER_S)
/* TCP_RTO_MIN of Linux. Each further retransmission waits twice as long. */
#define TCP_FIRST_RETRY_NS (200 * NS_PER_MS)

/* Returns the kinds of outage that can move from node to node, because two of their targets exchange packets. */
static kind_set movable_kinds(const struct profile *p, const struct fault_config *options)
{
	static const char *const outages[] = {"partition", "clog", "pause"};
	kind_set kinds = 0;

	for (size_t i = 0; i < ARRAY_LEN(outages); i++) {
		const unsigned kind = kind_named(outages[i]);
		uint64_t nodes = profile_takes_any_setting(p, options, kind) ? p->targets[kind] & ~1ull : 0;

		nodes &= ~p->dependencies;
		for (uint64_t left = nodes; left; left &= left - 1)
			if (profile_peers(p, kind, (unsigned)__builtin_ctzll(left)) & nodes)
				kinds |= kind_bit(kind);
	}
	return kinds;
}

bool has_own_length(const struct fault_config *options, unsigned kind)
{
	const char *name = fault_kind_duration(&fault_kinds[kind]);

	return options->kind[kind].param[fault_param_index(&fault_kinds[kind], name, strlen(name))].set;
}

int64_t draft_moving_length(const struct draft *d, unsigned kind)
{
	const struct observed_summary *run = &d->profile->seen.run;
	/* A short workload says nothing of the timeouts, so half of the runs use the longest usual fault instead. */
	const int64_t span_ns =
		percent_chance(d->rng, BY_WORKLOAD_PERCENT) ? run->last_ns - run->first_ns : d->profile->longest_ns;

	return draft_length(d, kind, MAX(span_ns / 5 * 3, NS_PER_MS));
}

static void draft_moving(struct draft *d)
{
	const unsigned kind = random_kind(d->rng, movable_kinds(d->profile, d->options)), reset = kind_named("reset");
	const int64_t sends = profile_count_events(d->profile, kind, EVENT_SEND);
	struct fault_spec spec = fault_spec_of("moving-outage");

	fault_spec_put_text(&spec, "outage", fault_kinds[kind].name);
	fault_spec_put(&spec, "sends", draw_magnitude(d->rng, SENDS_MIN, MAX(sends / SENDS_PART, (int64_t)SENDS_MAX)));
	fault_spec_put(&spec, "longest", draft_moving_length(d, kind));
	if (profile_takes_any_setting(d->profile, d->options, reset) && !has_own_length(d->options, reset) &&
	    percent_chance(d->rng, RESETS_PERCENT))
		fault_spec_put_text(&spec, "resets", "half");
	draft_add_for_load(d, &spec);
	draft_grow_load(d);
}

/*
 * Returns WORK_NEW if the run can get an outage that moves from node to node, and otherwise WORK_NONE. It cannot under
 * -faults mild, or if it already has the partitions of a handover.
 */
static unsigned moving_work(void *self, const struct recipe *t)
{
	const struct hunt_context *h = self;

	if (h->options->faults.preset == LEVEL_MILD || !movable_kinds(hunt_workload(h), &h->options->faults) ||
	    has_handover(&t->plan))
		return WORK_NONE;
	return WORK_NEW;
}

static bool add_moving(void *self, struct recipe *t)
{
	return draft_with(self, t, draft_moving);
}

const struct hunt_generator moving_generator = {"moving", DIMENSION_FAULTS, .work = moving_work, .add = add_moving,
						.cost = draft_cost};

/* ---- one long outage ---- */

static bool takes_node_out(unsigned kind)
{
	return is_outage(kind) && !(fault_kinds[kind].flags & KIND_MESSAGE);
}

static uint64_t node_key(unsigned node)
{
	return mix_word(mix_text(0, "long outage"), node);
}

/*
 * Returns the node with the fewest long outages, or -1. Among equals, a leader of replicas is first, then a dependency.
 */
static int least_tried_node(const struct hunt_context *h)
{
	const struct profile *p = hunt_workload(h);
	uint64_t nodes = 0, least = UINT64_MAX;
	int chosen = -1;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		nodes |= takes_node_out(kind) && p->weight[kind] > 0 ? p->targets[kind] : 0;
	for (; nodes; nodes &= nodes - 1) {
		const unsigned node = (unsigned)__builtin_ctzll(nodes);
		const bool is_leader = (p->replicas >> node & 1) && profile_leads(p, node);
		const uint64_t rank =
			4 * map_count(&h->tries, node_key(node)) + 2UL * !is_leader + !(p->dependencies >> node & 1);

		if (rank < least) {
			least = rank;
			chosen = (int)node;
		}
	}
	return chosen;
}

/*
 * Returns the kind of fault for a long outage of the node, or -1. The node's first such outage (`is_first`) gets the
 * simplest kind: a dependency crashes, and another node is isolated or else paused. Later ones get a random kind.
 */
static int choose_outage(const struct draft *d, unsigned node, bool is_first)
{
	static const char *const plainest[] = {"crash", "partition", "pause"};
	kind_set kinds = 0;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		kinds |= takes_node_out(kind) && (d->profile->targets[kind] >> node & 1) ? kind_bit(kind) : 0;
	for (size_t i = !(d->profile->dependencies >> node & 1); is_first && i < ARRAY_LEN(plainest); i++)
		if (draft_choose_kind(d, kinds & kind_bit(kind_named(plainest[i]))) >= 0)
			return (int)kind_named(plainest[i]);
	return draft_choose_kind(d, kinds);
}

int64_t longest_allowed_outage_ns(const struct hunt_context *h)
{
	const int64_t within_ns =
		MIN(h->options->scenario.within_ns ?: INT64_MAX, h->profile.seen.run.workload_within_ns ?: INT64_MAX);
	int64_t ns = 0;

	if (!h->focus)
		return MIN(within_ns / 2, LONGEST_OUTAGE_NS);
	plan_each(entry, h->focus->find.plan)
		if (takes_node_out((unsigned)(entry->spec.kind - fault_kinds)))
			ns = MAX(ns, MIN(fault_spec_duration(&entry->spec), LONGEST_OUTAGE_NS));
	return ns;
}

static int64_t just_past_ns(int64_t timeout_ns)
{
	return timeout_ns + timeout_ns / 4;
}

/* Returns whether a guest has used a timeout that the usual faults are too short to outlast. */
static bool shows_long_timeout(const struct hunt_context *h)
{
	for (unsigned i = 0; i < OBSERVED_TIMEOUTS; i++)
		if (just_past_ns(h->timeouts_ns[i]) > h->profile.longest_ns)
			return true;
	return false;
}

/* Returns whether the tour of a service gives the node its long outages. It cannot lengthen `simrun workload` for them.
 */
static bool is_toured(const struct hunt_context *h, unsigned node)
{
	return ((h->toured_nodes & h->profile.dependencies) >> node & 1) && !h->has_generated_load;
}

/*
 * Returns how many of the node's initial long outages the hunt has still to try. Those have the simplest kind of fault,
 * and no other fault in their runs. A node gets one. A dependency gets two if a long timeout is known, because a client
 * can survive a longer outage and yet fail after a shorter one. The tour takes the place of the longer one.
 */
static uint64_t openings_left(const struct hunt_context *h, unsigned node)
{
	const uint64_t all =
		1 + ((h->profile.dependencies >> node & 1) && shows_long_timeout(h) && !is_toured(h, node));

	return all - MIN(map_count(&h->tries, node_key(node)), all);
}

/*
 * Returns a length for an outage that outlasts the guests' timeouts, or 0. `simrun workload` can wait for any timeout.
 * Another test gets only those that runs have shown, the longest first.
 */
static int64_t choose_long_outage_ns(const struct draft *d, bool is_first)
{
	int64_t ns = 0;
	double total = 0;

	if (d->h->has_generated_load)
		return is_first ? FIRST_OUTAGE_NS : draw_magnitude(d->rng, USUAL_OUTAGE_NS, LONGEST_OUTAGE_NS);
	for (unsigned i = 0; i < OBSERVED_TIMEOUTS; i++) {
		const int64_t past_ns = just_past_ns(d->h->timeouts_ns[i]);

		if (past_ns > d->profile->longest_ns && (is_first || weighted_offer(d->rng, &total, 1)))
			ns = past_ns;
	}
	return ns;
}

/*
 * Returns how long a fault of this duration keeps a node out of reach. For a network fault, that includes the wait for
 * TCP's next retransmission.
 */
static int64_t effective_length_ns(unsigned kind, int64_t duration_ns)
{
	int64_t end_ns = 0;

	for (int64_t wait_ns = TCP_FIRST_RETRY_NS; end_ns < duration_ns; wait_ns *= 2)
		end_ns += wait_ns;
	return fault_kinds[kind].group == FAULT_NETWORK ? end_ns : duration_ns;
}

/*
 * Makes `simrun workload` go on, at a lower rate, during the long outage `f` and somewhat beyond it. After a network
 * fault, that includes the wait for TCP's next retransmission. Sometimes the workload goes on for twice the outage's
 * length, for clients that back off too.
 */
static void add_slow_load(struct draft *d, const struct chosen_fault *f)
{
	const int64_t usual_ns = d->profile->longest_ns;
	int64_t end_ns = usual_ns + effective_length_ns(f->kind, f->duration_ns);

	if (!f->is_plain && percent_chance(d->rng, LONG_TAIL_PERCENT))
		end_ns = MAX(end_ns, 2 * f->duration_ns);
	if (draft_lengthen_load(d, end_ns, 2 * f->duration_ns / usual_ns))
		fault_spec_put(draft_last_entry(d), "doze", usual_ns / 2);
}

/* Returns the kinds of restart whose downtime the user has set. */
static kind_set restarts_with_own_length(const struct fault_config *options)
{
	kind_set kinds = 0;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		kinds |= restarts_node(kind) && has_own_length(options, kind) ? kind_bit(kind) : 0;
	return kinds;
}

/*
 * Adds one outage of the least tried node. A long one lets every timeout expire. One that is only as long as the
 * workload lets the test end while the node is still behind.
 */
static void draft_outage(struct draft *d)
{
	const unsigned node = (unsigned)least_tried_node(d->h);
	const uint64_t openings = openings_left(d->h, node);
	const int64_t usual_ns = d->profile->longest_ns;
	const bool may_be_long =
		openings ? openings == 1 && !is_toured(d->h, node) : percent_chance(d->rng, LONG_PERCENT);
	const int64_t wanted_ns = may_be_long ? choose_long_outage_ns(d, openings) : 0;
	int64_t long_ns = MIN(wanted_ns, longest_allowed_outage_ns(d->h));
	struct chosen_fault f = {.node = node, .when = draft_random_time(d, 10, openings ? 40 : 90)};
	int kind;

	map_increment(d->tries, node_key(node));
	/* Choose the kind. If only restarts are possible, the outage cannot be long. */
	if (long_ns > usual_ns && !d->h->has_generated_load && d->profile->seen.run.fault_ends)
		d->barred = restarts_with_own_length(d->options); /* a quiet period does not end their downtime */
	if ((kind = choose_outage(d, node, openings)) < 0 && d->barred) {
		d->barred = 0;
		long_ns = 0;
		kind = choose_outage(d, node, openings);
	}
	if (kind < 0)
		return;
	/* Choose the links and the length, and add the fault. */
	f.kind = (unsigned)kind;
	f.is_plain = openings;
	f.at_clients = !profile_peers(d->profile, f.kind, node) && profile_other_clients(d->profile, f.kind, node);
	if ((fault_kinds[kind].flags & KIND_DOWN) && !has_own_length(d->options, f.kind))
		f.duration_ns = long_ns;
	if (f.duration_ns > usual_ns)
		f.may_exhaust_client = EXHAUSTS_BY_LENGTH;
	else
		f.duration_ns = rng_range(d->rng, usual_ns / 4 * 3, usual_ns);
	if (d->leads)
		d->trial->from_ns = f.when.time_ns;
	draft_add_fault(d, &f);
	if (f.may_exhaust_client && restarts_node(f.kind) && (d->profile->dependencies >> node & 1))
		draft_last_entry(d)->delays_quiet = true; /* or a short test would end the outage within seconds */
	if (f.may_exhaust_client)
		add_slow_load(d, &f);
}

/* ---- outages that test availability ---- */

enum probe { PROBE_PAUSE, PROBE_STUCK_DISK, PROBE_SLOW_SYNCS, PROBE_LINK, PROBE_DEAF, PROBE_MUTE };

/*
 * The probes of availability, in the order in which each node gets them. The link is probed three times, because its
 * effect depends much on the timing.
 */
static const enum probe probes[] = {PROBE_PAUSE, PROBE_STUCK_DISK, PROBE_SLOW_SYNCS, PROBE_LINK,
				    PROBE_LINK,  PROBE_LINK,       PROBE_DEAF,       PROBE_MUTE};

enum {
	URGENT_PROBES = 4,           /* with -available, so many probes of the leader precede nearly all other runs */
	PROBES_AFTER_COST = 3000000, /* otherwise probes begin after so many syscalls, or 1 to 2 CPU minutes */
	PROBE_WRITES_PER_S = 3,      /* the rate of writes that a lengthened load needs to show the gaps */
};

static unsigned kind_of_probe(enum probe probe)
{
	return kind_named(probe == PROBE_PAUSE ? "pause" : probe <= PROBE_SLOW_SYNCS ? "disk-slow" : "cut");
}

/*
 * Returns the length of a fault that tests whether a cluster stays available. It is long enough for the check to see
 * writes after twice the bound of -available.
 */
static int64_t probe_length_ns(const struct hunt_context *h)
{
	return 2 * (h->load.available_ns ?: USUAL_AVAILABLE_NS) + 4 * h->load.timeout_ns + 2 * NS_PER_S;
}

/* Returns the set of nodes under test that a test of availability can cut this node off from. */
static uint64_t probe_peers(const struct profile *p, unsigned node)
{
	return profile_peers(p, kind_of_probe(PROBE_LINK), node) & ~(p->clients | p->dependencies | 1);
}

static uint64_t probe_key(unsigned node, size_t index)
{
	return mix_word(mix_word(mix_text(0, "availability"), node), index);
}

struct probe_choice {
	unsigned node;
	size_t index; /* in probes[] */
	/* The number of probes before this one in the order, even impossible ones; UINT64_MAX: there is no probe. */
	uint64_t rank;
};

/*
 * Returns the least tried test of availability, that is, a node and one of the long faults in probes[]. Its rank is
 * UINT64_MAX if there is none. The cluster's leader is tested first, but the other nodes are tested too, because who
 * leads is a guess.
 */
static struct probe_choice next_probe(const struct hunt_context *h)
{
	const struct profile *p = hunt_workload(h);
	struct probe_choice best = {.rank = UINT64_MAX};

	if (!h->has_generated_load || h->options->faults.preset == LEVEL_MILD ||
	    (!h->load.available_ns &&
	     (h->focus || h->budget.run_cost < PROBES_AFTER_COST || longest_allowed_outage_ns(h) < probe_length_ns(h))))
		return best;
	for (size_t i = 0; i < ARRAY_LEN(probes); i++) {
		const unsigned kind = kind_of_probe(probes[i]);
		uint64_t nodes = p->weight[kind] > 0 ? p->targets[kind] & ~1ULL : 0;

		/* Without a promise, only replicas are probed, and not with a kind whose length the user has set. */
		if (!h->load.available_ns)
			nodes &= has_own_length(&h->options->faults, kind) ? 0 : p->replicas;
		else
			nodes &= ~p->dependencies; /* the promise does not cover them */
		for (; nodes; nodes &= nodes - 1) {
			const unsigned node = (unsigned)__builtin_ctzll(nodes);
			const uint64_t round = 2 * map_count(&h->tries, probe_key(node, i)) + !profile_leads(p, node);
			const uint64_t rank = round * ARRAY_LEN(probes) + i;

			if (rank < best.rank && (probes[i] < PROBE_LINK || probe_peers(p, node)))
				best = (struct probe_choice){node, i, rank};
		}
	}
	return best;
}

/*
 * Returns whether the outage generator's next run is to be `next`, a test of whether the cluster stays available,
 * instead of an ordinary long outage. The first few such tests of the cluster's leader always are. With -available, the
 * others get two of three runs.
 */
static bool is_probe_due(const struct hunt_context *h, struct probe_choice next)
{
	const uint64_t turn = map_count(&h->tries, mix_text(0, "outages led"));

	return next.rank < URGENT_PROBES || (h->load.available_ns && next.rank != UINT64_MAX && turn % 3);
}

static struct fault_spec probe_entry(const struct draft *d, enum probe probe, unsigned node)
{
	const struct profile *p = d->profile;
	const uint64_t self = 1ULL << node, peers = probe_peers(p, node);
	struct fault_spec spec = fault_spec_of(fault_kinds[kind_of_probe(probe)].name);

	if (probe < PROBE_LINK) {
		fault_entry_nodes(&spec, "node", p, self, 0);
	} else if (probe == PROBE_LINK) {
		fault_entry_nodes(&spec, "nodes", p, self | 1ULL << random_member(d->rng, peers), 0);
	} else {
		fault_entry_nodes(&spec, probe == PROBE_MUTE ? "from" : "to", p, self, 0);
		fault_entry_nodes(&spec, probe == PROBE_MUTE ? "to" : "from", p, peers, 0);
	}
	if (probe == PROBE_STUCK_DISK || probe == PROBE_SLOW_SYNCS)
		fault_spec_put(&spec, "by", probe == PROBE_STUCK_DISK ? VCLOCK_NEVER : d->h->load.timeout_ns / 2 * 3);
	if (probe == PROBE_SLOW_SYNCS && p->seen.node[node].syncs)
		fault_spec_put_text(&spec, "call", "fsync+fdatasync+msync");
	fault_spec_put(&spec, "for", probe_length_ns(d->h));
	fault_entry_apply_options(&spec, d->options, d->rng);
	return spec;
}

/*
 * Adds the next test of availability to the run: one long fault of a node or link that begins early in the workload. It
 * lengthens the workload so that it outlasts the fault.
 */
static void draft_probe(struct draft *d)
{
	const struct probe_choice next = next_probe(d->h);
	const int64_t at_ns = draft_random_time(d, 5, 15).time_ns;
	struct fault_spec spec = probe_entry(d, probes[next.index], next.node);
	const int64_t length_ns = effective_length_ns(kind_of_probe(probes[next.index]), probe_length_ns(d->h));
	const int64_t lacking_ns = at_ns + length_ns + 2 * d->h->load.timeout_ns - d->profile->seen.run.last_ns;

	map_increment(d->tries, probe_key(next.node, next.index));
	fault_spec_put(&spec, "at", at_ns);
	spec.may_exhaust_client = EXHAUSTS_BY_LENGTH;
	snprintf(spec.id, sizeof spec.id, "%s", exhaustion_name(spec.may_exhaust_client));
	d->trial->from_ns = at_ns;
	recipe_add_fault(d->trial, &spec, at_ns);
	if (lacking_ns > 0 &&
	    draft_lengthen_load(d, lacking_ns, MIN(d->h->load.writes_per_s / PROBE_WRITES_PER_S, (int64_t)1000)))
		fault_spec_put(draft_last_entry(d), "doze", d->profile->longest_ns / 2);
}

/* ---- the generator of both ---- */

/*
 * Returns how pressing the outage generator's next choice is. That choice is a test of availability if one is waiting,
 * and those come first if the user has promised availability with -available. Otherwise it is a long outage, which is
 * WORK_NEW, or WORK_EARLY for a dependency, until each node has had its initial one or two. It is WORK_STALE after
 * that, and with unusual values of -vary, since the search with the usual values has the same outages.
 */
static unsigned outage_work(void *self, const struct recipe *t)
{
	const struct hunt_context *h = self;
	const int node = h->options->faults.preset == LEVEL_MILD ? -1 : least_tried_node(h);
	const struct probe_choice probe = next_probe(h);

	if (!t->lead && probe.rank < URGENT_PROBES)
		return h->load.available_ns ? WORK_URGENT : WORK_NEW;
	if (!t->lead && h->load.available_ns && probe.rank != UINT64_MAX)
		return probe.rank < 2 * ARRAY_LEN(probes) ? WORK_URGENT : WORK_NEW;
	if (node < 0)
		return WORK_NONE;
	if (!openings_left(h, (unsigned)node))
		return WORK_STALE;
	if (t->lead)
		return WORK_NONE; /* an opening outage is alone in its run, so that the nodes' roles are known */
	if (h->has_other_values)
		return WORK_STALE;
	return h->profile.dependencies >> node & 1 ? WORK_EARLY : WORK_NEW;
}

static bool add_outage(void *self, struct recipe *t)
{
	struct hunt_context *h = self;
	const bool leads = t->lead == &outage_generator;
	const bool is_probe = leads && (least_tried_node(h) < 0 || is_probe_due(h, next_probe(h)));

	if (leads) {
		map_increment(&h->tries, mix_text(0, "outages led"));
		recipe_repeat(t, h->profile.seed, 0);
		t->is_complete = is_probe || openings_left(h, (unsigned)least_tried_node(h));
	}
	return draft_with(self, t, is_probe ? draft_probe : draft_outage);
}

/*
 * Returns the cost, in syscalls, that the outage generator is charged for a run. A node's initial long outage or a test
 * of availability counts as at most a usual run, so that the other nodes soon get theirs.
 */
static double outage_cost(void *self, const struct recipe *t, const struct run_result *res)
{
	const double calls = draft_cost(self, t, res);

	return t->is_complete ? MIN(calls, (double)((const struct hunt_context *)self)->usual_calls) : calls;
}

static size_t learn_outages(void *self, struct recipe *t, const struct run_result *res)
{
	struct hunt_context *h = self;
	struct observed run;

	observed_view(&res->observed, &run);
	plan_each(entry, t->applied)
		if (fault_scope_outage_ns(entry, res, &run) > hunt_workload(h)->longest_ns)
			map_increment(&h->tries, mix_text(0, "long outages"));
	return 0;
}

static bool has_free_length(const struct hunt_context *h)
{
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (takes_node_out(kind) && (fault_kinds[kind].flags & KIND_DOWN) &&
		    hunt_workload(h)->weight[kind] > 0 && !has_own_length(&h->options->faults, kind))
			return true;
	return false;
}

static void describe_outages(void *self, struct hunt_scope *scope)
{
	const struct hunt_context *h = self;

	if (h->focus || least_tried_node(h) < 0)
		return;
	if (longest_allowed_outage_ns(h) < LONGEST_OUTAGE_NS)
		strvec_add(&scope->untested, "outages that outlast both the workload and half of the liveness limit");
	if (map_count(&h->tries, mix_text(0, "long outages")) ||
	    longest_allowed_outage_ns(h) <= hunt_workload(h)->longest_ns)
		return;
	strvec_addf(&scope->untested, "long outages (%s)",
		    h->options->faults.preset == LEVEL_MILD || !has_free_length(h) ? "left out by the options"
		    : !h->has_generated_load && !shows_long_timeout(h)
			    ? "no run has shown a timeout that outlasts the test"
			    : "the hunt was too short, or the test ended them");
}

const struct hunt_generator outage_generator = {"outage",
						DIMENSION_FAULTS,
						.work = outage_work,
						.add = add_outage,
						.learn = learn_outages,
						.cost = outage_cost,
						.describe = describe_outages};
