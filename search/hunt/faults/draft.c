#include "search/hunt/faults/draft.h"

#include "base/mem.h"
#include "search/hunt/faults/draft_parts.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { CANDIDATES = 4, OUTAGE_CANDIDATES = 6, EPISODES_MIN = 2, EPISODES_MAX = 14, CHAIN_MAX = 4 };
/* A class with at most this many events may belong to the start of its node. */
enum { RARE_COUNT = 2 };

/* Kinds that last for the whole run, or concern its start, have no trigger to choose. */
static bool is_background(unsigned kind)
{
	return (fault_kinds[kind].flags & KIND_FOR_RUN) || (fault_kinds[kind].flags & KIND_AT_START);
}

static double weight_of(const struct draft *d, unsigned kind)
{
	if ((d->barred >> kind & 1) || (d->restarts_left <= 0 && restarts_node(kind)))
		return 0;
	return d->profile->weight[kind] * waste_factor(d->waste, kind);
}

bool draft_can_avoid_restarts(const struct profile *p)
{
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (p->weight[kind] > 0 && !restarts_node(kind) && !is_background(kind))
			return true;
	return false;
}

int draft_choose_kind(const struct draft *d, uint64_t among)
{
	double total = 0;
	int chosen = -1;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if ((among >> kind & 1) && !is_background(kind) && weighted_offer(d->rng, &total, weight_of(d, kind)))
			chosen = (int)kind;
	return chosen;
}

uint64_t draft_instant_restarts(const struct draft *d)
{
	uint64_t kinds = 0;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (restarts_node(kind) && !(fault_kinds[kind].flags & KIND_GRACEFUL) && !d->options->kind[kind].path)
			kinds |= 1ull << kind;
	return kinds;
}

static bool bar(struct draft *d, uint64_t kinds)
{
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (!(kinds >> kind & 1) && !is_background(kind) && weight_of(d, kind) > 0) {
			d->barred |= kinds;
			return true;
		}
	return false;
}

bool draft_limit_harm(struct draft *d, enum harm most)
{
	uint64_t kinds = 0;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		kinds |= (uint64_t)(harm_of_kind(&fault_kinds[kind]) > most) << kind;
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

struct trigger trigger_of_event(const struct event_class *cls, int node, struct occurrence at)
{
	struct trigger t = {.time_ns = at.time_ns, .node = node, .event = cls->kind, .nth = at.nth};

	/* Without a path or a peer, a fault would count other syscalls too. */
	if (cls->kind <= EVENT_SEND && *cls->text && at.nth && node >= 0) {
		memcpy(t.call, cls->call, sizeof t.call);
		memcpy(t.text, cls->text, sizeof t.text);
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

const struct occurrence *draft_choose_sample(const struct draft *d, const struct event_class *cls)
{
	const struct occurrence *chosen = NULL;
	double total = 0;

	for (uint64_t i = 0; i < MIN(cls->sampled, (uint64_t)OBSERVED_SAMPLES); i++)
		if (weighted_offer(d->rng, &total, cls->sample[i].time_ns >= d->from_ns))
			chosen = &cls->sample[i];
	return chosen;
}

static double class_weight(const struct draft *d, unsigned kind, const struct event_class *cls)
{
	const bool on_target = d->profile->targets[kind] >> cls->node & 1;
	const bool named = cls->kind <= EVENT_SEND && *cls->text;

	if (!cls->sampled || (!named && !d->exact))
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

static struct trigger at_random_time(const struct draft *d)
{
	const struct observed_summary *run = &d->profile->seen.run;
	const int64_t from_ns = MAX(d->from_ns, run->first_ns);
	const int64_t ns = rng_range(d->rng, from_ns, MAX(run->last_ns, from_ns)) / NS_PER_US * NS_PER_US;

	return (struct trigger){.node = -1, .time_ns = MAX(ns, from_ns)};
}

/* Of a run's only episode. A late one gets all the time that is left. */
static struct trigger at_start_of_faults(const struct draft *d)
{
	return d->from_ns ? (struct trigger){.node = -1, .time_ns = d->from_ns} : at_random_time(d);
}

static struct trigger choose_trigger(const struct draft *d, unsigned kind)
{
	const bool precise = restarts_node(kind) || fault_kind_has(&fault_kinds[kind], "moment");
	const struct event_class *cls =
		percent_chance(d->rng, precise ? 65 : 35) ? draft_choose_class(d, kind, false) : NULL;
	const struct occurrence *sample = cls ? draft_choose_sample(d, cls) : NULL;
	struct trigger t;

	if (!sample) {
		t = at_random_time(d);
		t.moment = percent_chance(d->rng, 40) ? MOMENT_BUSY : MOMENT_NOW;
		return t;
	}
	t = trigger_of_event(cls, (int)cls->node, *sample);
	if (*t.call && precise && cls->count > 1 && percent_chance(d->rng, 25) && !d->few_restarts) {
		t.step = 1 + rng_below(d->rng, MAX(cls->count / REPEATS_MAX, 2u));
		t.last = t.nth + t.step * (1 + rng_below(d->rng, REPEATS_MAX - 1));
	}
	return t;
}

/* A trigger at a syscall turns a kind that acts on syscalls into one that a kernel could not cause. */
static void fit_trigger(struct trigger *t, unsigned kind, const struct fault_setting *set)
{
	const bool stalls = is_stall(kind) && !t->lag_ns &&
			    (t->event == EVENT_SYNC || (t->event == EVENT_FILE && strstr(t->call, "write")));

	if (set->path || set->calls || set->peer || ((fault_kinds[kind].flags & KIND_CALL) && !stalls))
		t->call[0] = 0;
	if (set->path || (fault_kinds[kind].flags & KIND_CALL))
		t->other[0] = 0;
}

/* ---- one fault ---- */

static unsigned choose_node(const struct draft *d, unsigned kind, const struct trigger *t, int avoid)
{
	uint64_t among = d->profile->targets[kind];

	if (t->node >= 0 && (among >> t->node & 1) &&
	    ((*t->call && (fault_kinds[kind].flags & KIND_CALL)) || percent_chance(d->rng, 80)))
		return (unsigned)t->node;
	if (avoid >= 0 && (among & ~(1ull << avoid)))
		among &= ~(1ull << avoid);
	return random_member(d->rng, (among & d->odd) && percent_chance(d->rng, 35) ? among & d->odd : among);
}

int64_t draft_brief_ns(const struct draft *d)
{
	const struct observed_summary *run = &d->profile->seen.run;

	return draw_magnitude(d->rng, NS_PER_MS, MAX((run->last_ns - run->first_ns) / 100, 2 * NS_PER_MS));
}

static int64_t long_ns(const struct draft *d)
{
	return rng_range(d->rng, d->profile->longest_ns / 4 * 3, d->profile->longest_ns);
}

static uint64_t role_of(const struct draft *d, unsigned node)
{
	return mix_word(d->profile->seen.node[node].program, d->odd >> node & 1);
}

struct candidate draft_candidate(const struct draft *d, unsigned kind, const struct trigger *given, int avoid)
{
	struct candidate c = {.fault = {.kind = kind, .when = given ? *given : choose_trigger(d, kind)}};
	struct chosen_fault *f = &c.fault;
	const uint64_t repeats = f->when.last ? (f->when.last - f->when.nth) / f->when.step + 1 : 1;

	f->when.after = percent_chance(d->rng, f->when.event == EVENT_SEND ? 75 : 50);
	fit_trigger(&f->when, kind, &d->options->kind[kind]);
	f->node = choose_node(d, kind, &f->when, avoid);
	if (f->when.node != (int)f->node && (fault_kinds[kind].flags & KIND_CALL))
		f->when.call[0] = 0;
	f->duration_ns = profile_duration(d->profile, d->rng, MAX(d->each_ns / (int64_t)repeats, 2 * NS_PER_MS));
	/* After a quick restart, the workload reads the node's state before the other nodes or later writes replace it.
	 */
	if (restarts_node(kind) && percent_chance(d->rng, 35)) {
		const int64_t ns = draft_brief_ns(d);

		f->duration_ns = MIN(f->duration_ns, ns);
	}
	if ((fault_kinds[kind].flags & KIND_WINDOW) && repeats == 1 && !d->has_long_fault && percent_chance(d->rng, 10))
		f->duration_ns = long_ns(d);
	c.arm[0] = mix_word(mix_word(role_of(d, f->node), kind),
			    (uint64_t)(63 - __builtin_clzll((uint64_t)f->duration_ns)) / 2);
	c.arm[1] = mix_word(mix_text(mix_text(kind, f->when.call), *f->when.call ? f->when.text : ""),
			    *f->when.call && f->when.after);
	c.arm[2] = mix_word(kind, 0);
	return c;
}

/* Prefers roles, durations and triggers that were seldom tried, and kinds that usually have an effect. */
static double candidate_score(const struct draft *d, const struct candidate *c)
{
	const double trigger = *c->fault.when.call ? arms_score(d->arms, c->arm[1]) : 0.25;

	return arms_score(d->arms, c->arm[0]) * (0.15 + trigger) * arms_score(d->arms, c->arm[2]);
}

/* A fault's own random choices depend on its id, so no two trials share one. */
const char *draft_add_fault(struct draft *d, const struct candidate *c)
{
	struct added_fault *added = &d->added[d->nadded++];
	struct fault_spec spec = fault_entry(d->profile, d->options, &c->fault, d->rng);
	struct plan *plan = &d->trial->plan;
	unsigned n = d->nadded;

	ENSURE(d->nadded <= DRAFT_FAULTS_MAX && (d->profile->targets[c->fault.kind] >> c->fault.node & 1));
	do
		snprintf(spec.id, sizeof spec.id, "%s-%" PRIu64 ".%u", spec.kind->name, d->trial->number, n++);
	while (plan_lookup(plan, spec.id));
	memcpy(added->id, spec.id, sizeof added->id);
	d->has_long_fault |= c->fault.duration_ns > d->profile->longest_ns / 2;
	memcpy(added->arm, c->arm, sizeof added->arm);
	for (unsigned i = 0; i < FAULT_ARMS - 1; i++)
		arms_add(d->arms, c->arm[i], 1, 0);
	d->restarts_left -= restarts_node(c->fault.kind);
	plan_insert(plan, plan->n, &spec);
	if (!d->trial->first_fault_ns || c->fault.when.time_ns < d->trial->first_fault_ns)
		d->trial->first_fault_ns = MAX(c->fault.when.time_ns, (int64_t)1);
	return added->id;
}

/* Adds the best of a few random faults, in *out. Returns its id, or NULL if the plan is full. */
static const char *add_chosen(struct draft *d, const struct trigger *given, int avoid, struct chosen_fault *out)
{
	struct candidate best = {0};
	double total = 0;

	if (draft_is_full(d))
		return NULL;
	for (unsigned i = 0; i < CANDIDATES; i++) {
		const int kind = draft_choose_kind(d, d->kinds);
		struct candidate c;

		if (kind < 0)
			return NULL;
		c = draft_candidate(d, (unsigned)kind, given, avoid);
		if (weighted_offer(d->rng, &total, candidate_score(d, &c)))
			best = c;
	}
	*out = best.fault;
	return draft_add_fault(d, &best);
}

/* ---- episodes ---- */

/*
 * A change of a file that the node makes only a few times, as at its start: its next one after the restart. Files that
 * it only reads, such as libraries, do not count, because each such syscall leaves the state of the one before.
 */
static bool at_recovery_syscall(const struct draft *d, const struct chosen_fault *restart, struct trigger *t)
{
	const struct observed *seen = &d->profile->seen;
	const struct event_class *chosen = NULL;
	double total = 0;

	for (const struct event_class *cls = seen->cls; cls < seen->cls + seen->run.nclasses; cls++)
		if (cls->node == restart->node && cls->kind <= EVENT_SYNC && cls->count <= RARE_COUNT && *cls->text &&
		    cls->occurred && weighted_offer(d->rng, &total, 1))
			chosen = cls;
	if (chosen)
		*t = trigger_of_event(chosen, (int)chosen->node, (struct occurrence){t->time_ns, chosen->count + 1});
	return chosen != NULL;
}

/* During the fault, at its end, or in the recovery from it. */
static struct trigger following(const struct draft *d, const struct chosen_fault *f, const char *id, int *avoid)
{
	struct trigger t = {.node = -1, .at_end = percent_chance(d->rng, 60)};
	const int64_t reach = t.at_end ? profile_duration(d->profile, d->rng, d->each_ns) : f->duration_ns;

	t.lag_ns = percent_chance(d->rng, 25) ? 0 : draw_magnitude(d->rng, MAX(reach / 256, 1), reach);
	t.time_ns = f->when.time_ns + (t.at_end ? f->duration_ns : 0) + t.lag_ns;
	t.moment = percent_chance(d->rng, 30) ? MOMENT_BUSY : MOMENT_NOW;
	*avoid = !t.at_end || percent_chance(d->rng, 50) ? (int)f->node : -1;
	if (t.at_end && restarts_node(f->kind) && percent_chance(d->rng, 35) && at_recovery_syscall(d, f, &t))
		return t;
	if (!(fault_kinds[f->kind].flags & KIND_CALL) && (fault_kinds[f->kind].flags & KIND_DOWN))
		snprintf(t.other, sizeof t.other, "%s", id);
	return t;
}

static void add_followers(struct draft *d, struct chosen_fault f, const char *id)
{
	const int64_t each_ns = d->each_ns;

	for (unsigned n = 1; id && n < CHAIN_MAX && percent_chance(d->rng, 40); n++) {
		int avoid;
		const struct trigger next = following(d, &f, id, &avoid);

		d->each_ns = MAX(d->each_ns - f.duration_ns, d->each_ns / 4);
		id = add_chosen(d, &next, avoid, &f);
	}
	d->each_ns = each_ns;
}

static void add_episode(struct draft *d, const struct trigger *given)
{
	struct chosen_fault f;
	const char *id = add_chosen(d, given, -1, &f);

	if (id)
		add_followers(d, f, id);
}

/* Swarm testing: half of the trials have only two or three kinds, and more faults of each. */
static void choose_kinds(struct draft *d)
{
	d->kinds = UINT64_MAX;
	if (percent_chance(d->rng, 50))
		return;
	d->kinds = 0;
	for (uint64_t n = 2 + rng_below(d->rng, 2); n; n--) {
		const int kind = draft_choose_kind(d, UINT64_MAX);

		d->kinds |= kind < 0 ? 0 : 1ull << kind;
	}
}

/* Kinds that leave every node up and reachable hardly hold up the workload, so one run has room for many of them. */
static void add_minor_faults(struct draft *d)
{
	struct chosen_fault f;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++) {
		const double percent = MIN(weight_of(d, kind) * 40, 50.0);

		if (is_outage(kind) || is_background(kind) || !percent_chance(d->rng, (unsigned)percent))
			continue;
		d->kinds = 1ull << kind;
		for (int64_t n = rng_range(d->rng, 1, 4); n; n--)
			add_chosen(d, NULL, -1, &f);
	}
}

static void add_background(struct draft *d, unsigned kind)
{
	const struct observed_summary *run = &d->profile->seen.run;
	struct candidate c = {.fault = {.kind = kind, .node = random_member(d->rng, d->profile->targets[kind])}};

	c.fault.duration_ns = draw_magnitude(d->rng, 100 * NS_PER_US, 300 * NS_PER_MS);
	c.fault.when = (struct trigger){
		.node = -1, .time_ns = MAX(run->first_ns + (run->last_ns - run->first_ns) / 50, d->from_ns)};
	for (unsigned i = 0; i < FAULT_ARMS; i++)
		c.arm[i] = mix_word(kind, 0);
	draft_add_fault(d, &c);
}

/* ---- outages ---- */

static bool takes_several_nodes(unsigned kind)
{
	return fault_kind_has(&fault_kinds[kind], "with");
}

/*
 * Replicas hide what one node has lost, so this takes the power of a majority or of all. It is a cluster's second
 * outage, and later one in four.
 */
static bool add_blackout(struct draft *d)
{
	const uint64_t blackout = mix_text(0, "blackout"), outage = mix_text(0, "outage");
	const struct trigger when = at_start_of_faults(d);
	const int kind = draft_choose_kind(d, kinds_that(takes_several_nodes));
	const bool is_due = arms_tried(d->arms, blackout) ? percent_chance(d->rng, 25) : arms_tried(d->arms, outage);
	struct candidate c;

	arms_add(d->arms, outage, 1, 0);
	if (!is_due || kind < 0 || __builtin_popcountll(d->profile->targets[kind]) < 2)
		return false;
	d->untried = !arms_tried(d->arms, blackout);
	arms_add(d->arms, blackout, 1, 0);
	c = draft_candidate(d, (unsigned)kind, &when, -1);
	c.fault.with_others = true;
	add_followers(d, c.fault, draft_add_fault(d, &c));
	return true;
}

/*
 * One long fault, of the least tried of a few kinds and roles. It lets every timeout expire, and the workload can end
 * while a node is still behind. No other fault comes before it, so the profile's roles still hold.
 */
static bool add_outage(struct draft *d)
{
	const uint64_t kinds = kinds_that(is_outage);
	struct candidate best = {0};
	double top = 0;

	for (unsigned i = 0; i < OUTAGE_CANDIDATES; i++) {
		const struct trigger when = at_start_of_faults(d);
		const int kind = draft_choose_kind(d, kinds);
		struct candidate c;
		double score;

		if (kind < 0)
			return false;
		c = draft_candidate(d, (unsigned)kind, &when, -1);
		/* To the other nodes, all kinds that restart a node look alike. */
		c.arm[0] = mix_text(role_of(d, c.fault.node),
				    restarts_node((unsigned)kind) ? "down" : fault_kinds[kind].name);
		score = arms_score(d->arms, c.arm[0]) * MIN(weight_of(d, (unsigned)kind), 3.0) *
			(d->odd >> c.fault.node & 1 ? 1.5 : 1);
		if (score > top) {
			top = score;
			best = c;
		}
	}
	best.fault.duration_ns = long_ns(d);
	d->untried = !arms_tried(d->arms, best.arm[0]);
	add_followers(d, best.fault, draft_add_fault(d, &best));
	return true;
}

/* ---- whole runs ---- */

static int64_t planned_ns(const struct plan *plan)
{
	int64_t sum = 0;

	plan_each(entry, plan)
		if (fault_spec_duration(&entry->spec) != VCLOCK_NEVER)
			sum = vclock_add(sum, fault_spec_duration(&entry->spec));
	return sum;
}

void draft_from_scratch(struct draft *d)
{
	const int64_t episodes = draw_magnitude(d->rng, EPISODES_MIN, d->from_ns ? EPISODES_MAX / 2 : EPISODES_MAX);
	const bool only_background = draft_choose_kind(d, UINT64_MAX) < 0;
	const int64_t skipped_ns = d->from_ns ? d->from_ns - d->profile->seen.run.first_ns : 0;
	const int64_t room_ns = d->profile->longest_ns - skipped_ns;

	d->kinds = UINT64_MAX;
	/* The workload must get through between the faults. */
	d->each_ns = MIN(room_ns, room_ns * 3 / 2 / episodes);
	if (d->part == PART_MILD && draft_limit_harm(d, HARM_MILD)) {
		draft_add_mild(d);
		return;
	}
	for (unsigned kind = 0; kind < fault_nkinds(); kind++) {
		const unsigned percent = only_background                          ? 100
					 : fault_kinds[kind].flags & KIND_FOR_RUN ? 50
					 : d->exact                               ? 0
										  : 25;

		if (is_background(kind) && d->profile->weight[kind] > 0 && percent_chance(d->rng, percent))
			add_background(d, kind);
	}
	if (d->part == PART_PEERS && draft_add_peers(d))
		return;
	if (d->part == PART_SERIES && draft_add_series(d))
		return;
	if (d->part == PART_OUTAGE && (add_blackout(d) || add_outage(d)))
		return;
	choose_kinds(d);
	for (int64_t i = 0; i < episodes; i++)
		add_episode(d, NULL);
	if (percent_chance(d->rng, 60))
		add_minor_faults(d);
}

void draft_at_event(struct draft *d, const struct trigger *event)
{
	const int64_t longest_ns = d->profile->longest_ns;
	struct trigger t = *event;
	struct chosen_fault f;
	const char *id;

	d->kinds = UINT64_MAX;
	d->has_long_fault = planned_ns(&d->trial->plan) > longest_ns / 2;
	d->each_ns = MAX(MIN(longest_ns, 2 * longest_ns - planned_ns(&d->trial->plan)), longest_ns / 50);
	if (percent_chance(d->rng, 40)) {
		t.lag_ns = draw_magnitude(d->rng, 10 * NS_PER_US, profile_duration(d->profile, d->rng, longest_ns / 8));
		t.time_ns += t.lag_ns;
		t.call[0] = 0;
	}
	if (!t.lag_ns && percent_chance(d->rng, 70))
		t.moment = MOMENT_BUSY;
	id = add_chosen(d, &t, -1, &f);
	if (id && restarts_node(f.kind) && percent_chance(d->rng, 50))
		draft_add_second_restart(d, &f, id);
	else if (id)
		add_followers(d, f, id);
	/* Damage to one node often shows only when a later fault makes the others depend on it. */
	d->from_ns = t.time_ns;
	d->each_ns /= 2;
	for (int64_t n = percent_chance(d->rng, 50) ? rng_range(d->rng, 1, 3) : 0; n; n--) {
		const struct trigger later = at_random_time(d);

		add_episode(d, &later);
	}
}
