#include "search/hunt/faults/draft.h"

#include "base/mem.h"
#include "search/hunt/faults/draft_parts.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"

#include <string.h>

enum { OUTAGE_CANDIDATES = 6, EPISODES_MIN = 2, EPISODES_MAX = 14, NAMED_MAX = 4 };
enum { SLOW_DISK_PERCENT = 25, LONG_LIFE_PERCENT = 15, RECOVERY_ERROR_PERCENT = 35 };

static bool is_stall(unsigned kind)
{
	return fault_kinds[kind].flags & KIND_STALL;
}

static bool is_outage(unsigned kind)
{
	return (fault_kinds[kind].flags & KIND_DOWN) || is_stall(kind);
}

/* Kinds that last for the whole run, or concern its start, have no trigger to choose. */
static bool is_background(unsigned kind)
{
	return (fault_kinds[kind].flags & KIND_FOR_RUN) || (fault_kinds[kind].flags & KIND_AT_START);
}

static bool may_restart_node(unsigned kind)
{
	return restarts_node(kind) || fault_kind_fails_disk(&fault_kinds[kind]);
}

static double weight_of(const struct draft *d, unsigned kind)
{
	if (kind_set_has(d->barred, kind) || (d->restarts_left <= 0 && may_restart_node(kind)))
		return 0;
	return d->profile->weight[kind] * waste_factor(d->waste, kind);
}

bool draft_can_avoid_restarts(const struct profile *p)
{
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (p->weight[kind] > 0 && !may_restart_node(kind) && !is_background(kind))
			return true;
	return false;
}

int draft_choose_kind(const struct draft *d, kind_set among)
{
	double total = 0;
	int chosen = -1;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (kind_set_has(among, kind) && !is_background(kind) &&
		    weighted_offer(d->rng, &total, weight_of(d, kind)))
			chosen = (int)kind;
	return chosen;
}

static bool bar(struct draft *d, kind_set kinds)
{
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (!kind_set_has(kinds, kind) && !is_background(kind) && weight_of(d, kind) > 0) {
			d->barred |= kinds;
			return true;
		}
	return false;
}

static bool spare_harsh_kinds(struct draft *d)
{
	kind_set kinds = 0;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (harm_of_kind(&fault_kinds[kind]) > HARM_MILD)
			kinds |= kind_bit(kind);
	return bar(d, kinds);
}

static bool is_of_disks(unsigned kind)
{
	return fault_kinds[kind].group == FAULT_DISKS;
}

bool draft_spare_disks(struct draft *d)
{
	return bar(d, kinds_that(is_of_disks));
}

/* ---- triggers ---- */

struct trigger trigger_of_event(const struct event_class *cls, struct occurrence at)
{
	struct trigger t = {.time_ns = at.time_ns, .node = (int)cls->node, .event = cls->kind, .nth = at.nth};

	/* Without a path or a peer, a fault would count other syscalls too. */
	if (cls->kind <= EVENT_SEND && *cls->text && at.nth) {
		memcpy(t.call, cls->call, sizeof t.call);
		memcpy(t.text, cls->text, sizeof t.text);
		t.is_synchronous = cls->is_synchronous;
	}
	return t;
}

/* Servers make many different syscalls while they start, when they have little state that a fault could damage. */
static bool is_only_early(const struct draft *d, const struct event_class *cls)
{
	const struct observed_summary *run = &d->profile->seen.run;

	for (uint64_t i = 0; i < MIN(cls->sampled, (uint64_t)OBSERVED_SAMPLES); i++)
		if (cls->sample[i].time_ns - run->first_ns > (run->last_ns - run->first_ns) / 20)
			return false;
	return true;
}

static double time_weight(const struct draft *d, const struct event_class *cls)
{
	if (d->aims_at_startup)
		return cls->first.time_ns < d->profile->seen.run.startup.time_ns;
	return is_only_early(d, cls) ? 0.2 : 1;
}

struct occurrence draft_choose_sample(const struct draft *d, const struct event_class *cls)
{
	return cls->sample[rng_below(d->rng, MIN(cls->sampled, (uint64_t)OBSERVED_SAMPLES))];
}

static double class_weight(const struct draft *d, unsigned kind, const struct event_class *cls)
{
	const bool on_target = d->profile->targets[kind] >> cls->node & 1;
	const bool named = cls->kind <= EVENT_SEND && *cls->text;

	if (!cls->sampled || cls->kind >= EVENT_CHILD || (!named && !d->exact))
		return 0;
	if (is_stall(kind))
		return !on_target || !named                                    ? 0
		       : cls->kind == EVENT_SYNC                               ? 1
		       : cls->kind == EVENT_FILE && strstr(cls->call, "write") ? 0.1
									       : 0;
	if (!on_target)
		return 0.3;
	if (cls->kind == EVENT_LINE)
		return 0.5;
	if (cls->kind > EVENT_SYNC || !restarts_node(kind))
		return 1.5;
	return cls->kind == EVENT_FILE && !strstr(cls->call, "write") ? 5
								      : 2.5; /* these change what recovery will find */
}

const struct event_class *draft_choose_class(const struct draft *d, unsigned kind, bool as_crash_point)
{
	const struct observed *seen = &d->profile->seen;
	const struct event_class *chosen = NULL;
	double total = 0;

	for (const struct event_class *cls = seen->cls; cls < seen->cls + seen->run.nclasses; cls++) {
		if (as_crash_point &&
		    (cls->kind > EVENT_SEND || !*cls->text || !(d->profile->targets[kind] >> cls->node & 1)))
			continue;
		if (weighted_offer(d->rng, &total, class_weight(d, kind, cls) * time_weight(d, cls)))
			chosen = cls;
	}
	return chosen;
}

struct trigger draft_random_time(const struct draft *d, int64_t from, int64_t to)
{
	const struct observed_summary *run = &d->profile->seen.run;
	const int64_t unit_ns = (run->last_ns - run->first_ns) / 100;
	const int64_t ns = run->first_ns + rng_range(d->rng, from * unit_ns, to * unit_ns);

	return (struct trigger){.node = -1, .time_ns = MAX(ns / NS_PER_US * NS_PER_US, run->first_ns)};
}

static struct trigger choose_trigger(const struct draft *d, unsigned kind)
{
	const bool precise = restarts_node(kind) || fault_kind_has(&fault_kinds[kind], "moment");
	const struct event_class *cls =
		percent_chance(d->rng, precise ? 65 : 35) ? draft_choose_class(d, kind, false) : NULL;
	struct trigger t = cls ? trigger_of_event(cls, draft_choose_sample(d, cls)) : draft_random_time(d, 0, 100);

	t.waits = !cls && percent_chance(d->rng, 40);
	return t;
}

/* A trigger at a syscall turns a kind that acts on syscalls into one that a kernel could not cause. */
static void fit_trigger(struct trigger *t, unsigned kind, const struct fault_setting *set)
{
	const bool stalls =
		is_stall(kind) && (t->event == EVENT_SYNC || (t->event == EVENT_FILE && strstr(t->call, "write")));

	if (set->path || set->calls || set->peer || ((fault_kinds[kind].flags & KIND_CALL) && !stalls))
		t->call[0] = 0;
	if (set->path || (fault_kinds[kind].flags & KIND_CALL))
		t->other[0] = 0;
}

/* ---- one fault ---- */

int64_t draft_brief_ns(const struct draft *d)
{
	const struct observed_summary *run = &d->profile->seen.run;

	return draw_magnitude(d->rng, NS_PER_MS, MAX((run->last_ns - run->first_ns) / 100, 2 * NS_PER_MS));
}

struct chosen_fault draft_choose_fault(const struct draft *d, unsigned kind, const struct trigger *given)
{
	const uint64_t targets = d->profile->targets[kind];
	const bool acts_on_calls = fault_kinds[kind].flags & KIND_CALL;
	struct chosen_fault f = {.kind = kind, .when = given ? *given : choose_trigger(d, kind)};

	f.when.after = percent_chance(d->rng, f.when.event == EVENT_SEND ? 75 : 50);
	fit_trigger(&f.when, kind, &d->options->kind[kind]);
	f.node = random_member(d->rng, targets);
	if (f.when.node >= 0 && (targets >> f.when.node & 1) && (acts_on_calls || percent_chance(d->rng, 80)))
		f.node = (unsigned)f.when.node;
	else if (acts_on_calls)
		f.when.call[0] = 0;
	if (!given && fault_kind_fails_disk(&fault_kinds[kind]))
		f.when = draft_aim_disk_error(d, kind, f.node);
	/* After a quick restart, the workload reads the node's state before other nodes or later writes replace it. */
	f.duration_ns = restarts_node(kind) && percent_chance(d->rng, 35)
				? draft_brief_ns(d)
				: profile_duration(d->profile, d->rng, d->each_ns);
	return f;
}

const char *draft_add_fault(struct draft *d, const struct chosen_fault *f)
{
	struct fault_spec spec = fault_entry(d->profile, d->options, f, d->rng);

	ENSURE(d->nadded < DRAFT_FAULTS_MAX && (d->profile->targets[f->kind] >> f->node & 1));
	d->nadded++;
	d->restarts_left -= may_restart_node(f->kind);
	return recipe_add_fault(d->trial, &spec, f->when.time_ns);
}

/* Adds a random fault of one of the kinds, if any has a target and the plan has room. `given` may be NULL. */
static void add_one_of(struct draft *d, kind_set kinds, const struct trigger *given)
{
	const int kind = draft_choose_kind(d, kinds);

	if (kind >= 0 && !draft_is_full(d)) {
		const struct chosen_fault f = draft_choose_fault(d, (unsigned)kind, given);

		draft_add_fault(d, &f);
	}
}

/* ---- episodes ---- */

/* Swarm testing: half of the trials have only two or three kinds, and more faults of each. */
static kind_set choose_kinds(const struct draft *d)
{
	kind_set kinds = percent_chance(d->rng, 50) ? ALL_KINDS : 0;

	for (uint64_t n = 2 + rng_below(d->rng, 2); n; n--) {
		const int kind = draft_choose_kind(d, ALL_KINDS);

		kinds |= kind < 0 ? 0 : kind_bit((unsigned)kind);
	}
	return kinds;
}

/* Kinds that leave every node up and reachable hardly hold up the workload, so one run has room for many of them. */
static void add_minor_faults(struct draft *d)
{
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (!is_outage(kind) && !fault_kind_fails_disk(&fault_kinds[kind]) &&
		    percent_chance(d->rng, (unsigned)MIN(weight_of(d, kind) * 40, 50.0)))
			for (int64_t n = rng_range(d->rng, 1, 4); n; n--)
				add_one_of(d, kind_bit(kind), NULL);
}

static void add_background(struct draft *d)
{
	const bool is_all = draft_choose_kind(d, ALL_KINDS) < 0;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++) {
		const unsigned percent = fault_kinds[kind].flags & KIND_FOR_RUN ? 50 : d->exact ? 0 : 25;
		struct chosen_fault f = {.kind = kind};

		if (!is_background(kind) || d->profile->weight[kind] == 0 ||
		    !(is_all || percent_chance(d->rng, percent)))
			continue;
		f.node = random_member(d->rng, d->profile->targets[kind]);
		f.duration_ns = draw_magnitude(d->rng, 100 * NS_PER_US, 300 * NS_PER_MS);
		f.when = draft_random_time(d, 2, 2);
		draft_add_fault(d, &f);
	}
}

/* ---- outages ---- */

/* Of the nodes with one program, the one that sends most is taken for the leader. */
static bool leads(const struct observed *seen, unsigned node)
{
	for (unsigned i = 1; i < seen->run.nnodes; i++)
		if (seen->node[i].program == seen->node[node].program && seen->node[i].sends > seen->node[node].sends)
			return false;
	return true;
}

/*
 * One long fault, of the least tried of a few kinds and roles. It lets every timeout expire, and the workload can end
 * while a node is still behind. No other fault comes before it, so the profile's roles still hold.
 */
static bool add_outage(struct draft *d, const struct trigger *when)
{
	const struct observed *seen = &d->profile->seen;
	struct chosen_fault best = {0};
	uint64_t best_sort = 0;
	double top = 0;

	for (unsigned i = 0; i < OUTAGE_CANDIDATES; i++) {
		const int kind = draft_choose_kind(d, kinds_that(is_outage));
		struct chosen_fault f;
		bool is_leader;
		uint64_t sort;
		double score;

		if (kind < 0)
			return false;
		f = draft_choose_fault(d, (unsigned)kind, when);
		is_leader = leads(seen, f.node);
		/* To the other nodes, all kinds that restart a node look alike. */
		sort = mix_text(mix_word(seen->node[f.node].program, is_leader),
				restarts_node(f.kind) ? "down" : fault_kinds[kind].name);
		score = MIN(weight_of(d, f.kind), 3.0) * (is_leader ? 1.5 : 1) /
			(double)(1 + map_count(d->tries, sort));
		if (score > top) {
			top = score;
			best = f;
			best_sort = sort;
		}
	}
	best.duration_ns = rng_range(d->rng, d->profile->longest_ns / 4 * 3, d->profile->longest_ns);
	map_increment(d->tries, best_sort);
	draft_add_fault(d, &best);
	return true;
}

/* ---- whole runs ---- */

/* Nodes that talk to each other without being replicas get both sorts. */
static bool add_chain(struct draft *d)
{
	if (d->aims_at_startup)
		return draft_add_series(d);
	if ((d->is_cluster || percent_chance(d->rng, 50)) && draft_add_peers(d))
		return true;
	if (percent_chance(d->rng, TORN_PERCENT) && draft_add_torn_writes(d))
		return true;
	return (d->is_store && percent_chance(d->rng, 50) && draft_add_restarts(d)) || draft_add_series(d);
}

static bool add_condition(struct draft *d)
{
	if (!d->varies_conditions || d->aims_at_startup)
		return false;
	if (map_increment(d->tries, mix_text(0, "condition")) == 1) /* a combination of -vary gets few runs */
		return draft_add_slow_disk(d, false);
	return (percent_chance(d->rng, SLOW_DISK_PERCENT) && draft_add_slow_disk(d, percent_chance(d->rng, 60))) ||
	       (percent_chance(d->rng, LONG_LIFE_PERCENT) && draft_add_long_life(d));
}

void draft_from_scratch(struct draft *d)
{
	const int64_t episodes = draw_magnitude(d->rng, EPISODES_MIN, EPISODES_MAX);
	const struct trigger when = draft_random_time(d, 10, 90);
	const kind_set kinds = choose_kinds(d);

	/* The workload must get through between the faults. */
	d->each_ns = d->profile->longest_ns * 3 / 2 / episodes;
	if (d->part == PART_MILD && spare_harsh_kinds(d)) {
		draft_add_mild(d);
		return;
	}
	if (d->part == PART_TOUR && add_outage(d, &when))
		return;
	add_background(d);
	if (add_condition(d) || draft_add_shutdowns(d) || (d->part == PART_CHAINS && add_chain(d)))
		return;
	for (int64_t i = 0; i < episodes; i++)
		add_one_of(d, kinds, NULL);
	if (percent_chance(d->rng, 60))
		add_minor_faults(d);
}

/* Most damage to files shows only when their node reads them again. */
static void add_later_restart(struct draft *d, const struct chosen_fault *damage)
{
	const int kind = draft_choose_kind(d, kinds_that(restarts_node));
	const int64_t left_ns = MAX(d->profile->seen.run.last_ns - damage->when.time_ns, (int64_t)0);
	struct chosen_fault f = {.kind = (unsigned)kind, .node = damage->node, .duration_ns = draft_brief_ns(d)};
	const char *id;

	f.when = (struct trigger){.node = -1, .time_ns = damage->when.time_ns + rng_range(d->rng, 0, left_ns / 2)};
	if (kind < 0 || !(d->profile->targets[kind] >> f.node & 1))
		return;
	id = draft_add_fault(d, &f);
	if (fault_kind_fails_disk(&fault_kinds[damage->kind]) && profile_checks_node(d->profile, f.node) &&
	    percent_chance(d->rng, RECOVERY_ERROR_PERCENT))
		draft_add_recovery_error(d, damage->kind, &f, id);
}

void draft_add_kind(struct draft *d, unsigned kind)
{
	const int64_t n = restarts_node(kind) && d->few_restarts ? 1 : rng_range(d->rng, 1, NAMED_MAX);

	d->each_ns = d->profile->longest_ns / n;
	for (int64_t i = 0; i < n; i++) {
		const struct chosen_fault f = draft_choose_fault(d, kind, NULL);

		draft_add_fault(d, &f);
		if (is_of_disks(kind) && !is_outage(kind) && percent_chance(d->rng, 75))
			add_later_restart(d, &f);
	}
}

void draft_at_event(struct draft *d, int64_t time_ns, int node)
{
	struct trigger t = {.time_ns = time_ns, .node = node};

	d->each_ns = d->profile->longest_ns / 2;
	if (percent_chance(d->rng, 40))
		t.time_ns +=
			draw_magnitude(d->rng, 10 * NS_PER_US, profile_duration(d->profile, d->rng, d->each_ns / 4));
	else
		t.waits = percent_chance(d->rng, 70);
	add_one_of(d, UINT64_MAX, &t);
}
