/*
 * Runs with many restarts, and the restart before the final reads. Unlike the crash states of search/hunt/storage/,
 * they have new seeds and random losses, and build on each other's damage. That reaches the bugs that depend on the
 * data.
 */
#include "search/hunt/faults/draft.h"

#include "base/mem.h"
#include "run/config/plan/setup_time.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdio.h>

enum { SERIES_CANDIDATES = 4, SERIES_FAULTS = 16, REPEATS_MAX = 8, FEW_REPEATS = 2 };
enum { CHANGES_MIN = 8, TORN_PERCENT = 15, SHUTDOWNS = 6, SHUTDOWNS_EVERY = 5 };
enum { RESTARTS_MIN = 3, RESTARTS_MAX = 12 }; /* at file changes, without the second ones */

/* Whether the kind restarts a node at once, and a trigger can aim it. */
static bool is_instant(const struct fault_config *options, unsigned kind)
{
	return restarts_node(kind) && !(fault_kinds[kind].flags & KIND_GRACEFUL) && !options->kind[kind].path;
}

static kind_set instant_restarts(const struct draft *d)
{
	kind_set kinds = 0;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (is_instant(d->options, kind))
			kinds |= kind_bit(kind);
	return kinds;
}

static uint64_t sort_of(const struct event_class *cls, const struct chosen_fault *f)
{
	return mix_word(mix_word(cls->id, f->when.after), f->kind);
}

/* The least tried of a few: a kind that restarts nodes, a class of syscalls, and before or after. */
static const struct event_class *choose_class(struct draft *d, struct chosen_fault *best)
{
	const struct event_class *chosen = NULL;
	double top = 0;

	for (unsigned i = 0; i < SERIES_CANDIDATES; i++) {
		const int kind = draft_choose_kind(d, instant_restarts(d));
		const struct event_class *cls = kind < 0 ? NULL : draft_choose_class(d, (unsigned)kind, true);
		struct chosen_fault f = {.kind = (unsigned)kind};
		bool at_sync;
		double score;

		if (!cls)
			continue;
		/* A power loss can do most harm just before a sync. */
		at_sync = cls->kind == EVENT_SYNC && (fault_kinds[kind].flags & KIND_DISK);
		f.when.after = !at_sync && percent_chance(d->rng, cls->kind == EVENT_SEND ? 75 : 50);
		score = (at_sync ? 4 : 1) / (double)(1 + map_count(d->tries, sort_of(cls, &f)));
		if (score > top) {
			top = score;
			*best = f;
			chosen = cls;
		}
	}
	if (chosen)
		map_increment(d->tries, sort_of(chosen, best));
	return chosen;
}

/*
 * Restarts the node again after each of its restarts by the fault `id`: during the recovery, or soon after it. Many
 * bugs of recovery leave a state that only the next recovery rejects, or trust data that only a power loss takes.
 */
static void add_second_restart(struct draft *d, const struct chosen_fault *first, const char *id)
{
	const struct observed_summary *run = &d->profile->seen.run;
	const int kind = draft_choose_kind(d, instant_restarts(d));
	struct chosen_fault f = {.kind = (unsigned)kind, .node = first->node};
	struct trigger *t = &f.when;

	if (kind < 0 || !(d->profile->targets[kind] >> first->node & 1) || draft_is_full(d))
		return;
	f.duration_ns = draft_brief_ns(d);
	*t = (struct trigger){
		.time_ns = first->when.time_ns, .node = -1, .at_end = true, .nth = 1, .step = 1, .last = REPEATS_MAX};
	snprintf(t->other, sizeof t->other, "%s", id);
	if (percent_chance(d->rng, 40)) {
		t->waits = true;
	} else {
		const int64_t most_ns = MAX((run->last_ns - run->first_ns) / 6, 20 * NS_PER_MS);

		t->lag_ns = draw_magnitude(d->rng, most_ns / 20, most_ns);
	}
	draft_add_fault(d, &f);
}

/* The first occurrence that the run may use. */
static struct occurrence first_usable(const struct draft *d, const struct event_class *cls)
{
	if (d->profile->after_startup && cls->sampled)
		return cls->after_startup.first;
	return (struct occurrence){d->profile->seen.run.first_ns, d->profile->after_startup ? cls->count + 1 : 1};
}

/* Restarts nodes at many occurrences of one class of syscalls. False if there is none. */
static bool add_series(struct draft *d)
{
	const struct observed *seen = &d->profile->seen;
	struct chosen_fault f;
	const struct event_class *chosen = choose_class(d, &f);
	const bool everywhere = percent_chance(d->rng, 75);
	const bool restarts_twice = percent_chance(d->rng, 40) && !d->few_restarts;
	const uint64_t repeats = d->few_restarts ? FEW_REPEATS : REPEATS_MAX;

	for (const struct event_class *cls = seen->cls; chosen && cls < seen->cls + seen->run.nclasses; cls++) {
		const bool after = f.when.after;
		struct trigger *t = &f.when;
		const char *id;

		if (cls != chosen && (!everywhere || cls->id != chosen->id || d->nadded >= SERIES_FAULTS ||
				      !(d->profile->targets[f.kind] >> cls->node & 1)))
			continue;
		*t = trigger_of_event(cls, first_usable(d, cls));
		t->after = after;
		/* A step of one would never let a node get past a syscall that its start-up makes too. */
		t->step = 2 + rng_below(d->rng, 1 + (cls->count + 1 - t->nth) / repeats);
		t->nth += rng_below(d->rng, MIN(t->step, MAX(cls->count + 1 - t->nth, 1ul)));
		t->last = t->nth + t->step * (repeats - 1);
		f.node = cls->node;
		f.duration_ns = draft_brief_ns(d);
		id = draft_add_fault(d, &f);
		if (restarts_twice)
			add_second_restart(d, &f, id);
	}
	return chosen != NULL;
}

/* A retest rules out power losses unless its find has one. That must not give it a harsher fault than the find's. */
static bool keeps_a_node_up(const struct hunt_context *h)
{
	unsigned crashes = 0;

	if (h->focus)
		plan_each(entry, h->focus->find.plan)
			crashes += entry->spec.kind == &fault_kinds[kind_named("crash")];
	return h->options->faults.plan.max_down || (h->focus && crashes < 2);
}

/* The nodes return at different times, so a majority can go on without what only the last one knows. */
static void crash_all(struct draft *d, const struct trigger *when)
{
	const int kind = keeps_a_node_up(d->h) ? -1 : draft_choose_kind(d, kind_bit(kind_named("crash")));

	for (uint64_t left = kind < 0 ? 0 : d->profile->targets[kind]; left && !draft_is_full(d); left &= left - 1) {
		struct chosen_fault f = draft_choose_fault(d, (unsigned)kind, when);

		f.node = (unsigned)__builtin_ctzll(left);
		if (!d->profile->seen.node[f.node].is_dependency && d->profile->seen.node[f.node].changes_files)
			draft_add_fault(d, &f);
	}
}

/* Replicas hide what one node has lost, so a majority or all nodes go down. Half of the time they lose all they can. */
static void add_blackout(struct draft *d, int64_t from_percent)
{
	const int kind = draft_choose_kind(d, kind_bit(kind_named("power")));
	const struct trigger when = draft_random_time(d, from_percent, 95);
	struct chosen_fault f;

	if (d->few_restarts || draft_is_full(d))
		return;
	if (kind < 0) {
		crash_all(d, &when);
		return;
	}
	f = draft_choose_fault(d, (unsigned)kind, &when);
	f.with_others = true;
	f.duration_ns = draft_brief_ns(d);
	draft_add_fault(d, &f);
	if (profile_takes_any_setting(d->profile, d->options, f.kind) && percent_chance(d->rng, 50))
		fault_spec_put_text(draft_last_entry(d), "policy", "all-lost");
}

static bool is_write_of_target(const struct draft *d, const struct event_class *cls, unsigned kind)
{
	return cls->kind == EVENT_FILE && *cls->text && cls->sampled && strstr(cls->call, "write") &&
	       (d->profile->targets[kind] >> cls->node & 1);
}

/*
 * A recovery that skips a torn record may leave it in its log, and the next recovery then stops there. Random losses
 * seldom tear a small record, and a cluster shows the damage only if most of its nodes have it and restart together.
 */
static bool add_torn_writes(struct draft *d)
{
	const struct observed *seen = &d->profile->seen;
	const unsigned power = kind_named("power");
	const struct event_class *chosen = NULL;
	double total = 0;

	if (d->few_restarts || !profile_takes_any_setting(d->profile, d->options, power) ||
	    draft_choose_kind(d, kind_bit(power)) < 0)
		return false;
	for (const struct event_class *cls = seen->cls; cls < seen->cls + seen->run.nclasses; cls++)
		if (is_write_of_target(d, cls, power) && weighted_offer(d->rng, &total, (double)cls->sampled))
			chosen = cls;
	for (const struct event_class *cls = seen->cls; chosen && cls < seen->cls + seen->run.nclasses; cls++) {
		struct chosen_fault f = {.kind = power, .node = cls->node};

		if (cls->id != chosen->id || !is_write_of_target(d, cls, power) || d->nadded >= SERIES_FAULTS)
			continue;
		f.when = trigger_of_event(cls, first_usable(d, cls));
		f.when.nth += rng_below(d->rng, 1 + cls->sampled / 3);
		f.when.after = true;
		f.duration_ns = draft_brief_ns(d);
		draft_add_fault(d, &f);
		fault_spec_drop(draft_last_entry(d), "with");
		fault_spec_put_text(draft_last_entry(d), "lose", "data:*@1");
	}
	if (chosen)
		add_blackout(d, 60);
	return chosen != NULL;
}

/* The run chooses these itself (tracer/fault/online/). False if no target changes a file. */
static bool add_restarts_at_changes(struct draft *d)
{
	const unsigned crash = kind_named("crash"), power = kind_named("power");
	const kind_set usable = (profile_takes_any_setting(d->profile, d->options, crash) ? kind_bit(crash) : 0) |
				(profile_takes_any_setting(d->profile, d->options, power) ? kind_bit(power) : 0);
	/* A crash is the milder cause, and a replica hides most of what one power loss takes. */
	const int kind = draft_choose_kind(
		d, d->profile->replicas && kind_set_has(usable, crash) && percent_chance(d->rng, 60) ? kind_bit(crash)
												     : usable);
	struct fault_spec spec;
	int64_t changes;

	if (kind < 0 || !(changes = profile_count_events(d->profile, (unsigned)kind, EVENT_FILE)))
		return false;
	spec = fault_spec_of((unsigned)kind == power ? "power-at-change" : "crash-at-change");
	changes /= d->few_restarts ? RESTARTS_MIN : draw_magnitude(d->rng, RESTARTS_MIN, RESTARTS_MAX);
	fault_spec_put(&spec, "changes", MAX(changes, (int64_t)CHANGES_MIN));
	fault_spec_put(&spec, "down", draft_length(d, (unsigned)kind, rng_range(d->rng, 1, 30) * NS_PER_MS));
	fault_spec_put(&spec, "count", d->few_restarts ? 2 : 2 * RESTARTS_MAX);
	draft_add_for_load(d, &spec);
	return true;
}

/* The first run has no shutdown to aim at. So the power fails at a random change of files in it, or just after it. */
static void add_shutdown(struct draft *d, unsigned node, struct trigger when)
{
	struct chosen_fault f = {kind_named("stop"), node, draft_brief_ns(d), .when = when};

	snprintf(when.other, sizeof when.other, "%s", draft_add_fault(d, &f));
	when.at_end = percent_chance(d->rng, 25);
	when.waits = !when.at_end;
	if (when.waits && percent_chance(d->rng, 30))
		when.lag_ns = draw_magnitude(d->rng, 10 * NS_PER_US, 100 * NS_PER_MS);
	f.kind = kind_named("power");
	f.when = when;
	draft_add_fault(d, &f);
}

static bool add_shutdowns(struct draft *d)
{
	const unsigned stop = kind_named("stop"), power = kind_named("power");
	const uint64_t nodes = d->profile->targets[stop] & d->profile->targets[power];
	const int64_t n = d->few_restarts ? 1 : SHUTDOWNS;

	if (!nodes || draft_weight(d, stop) == 0 || draft_weight(d, power) == 0)
		return false;
	for (int64_t i = 0; i < n && d->restarts_left > 0; i++) {
		const struct trigger when = draft_random_time(d, 100 * i / n, 100 * (i + 1) / n);

		add_shutdown(d, random_member(d->rng, nodes), when);
	}
	return true;
}

/* Replicas hide what one node has lost, so they get fewer shutdowns, and a blackout in half of the runs. */
static void draft_restarts(struct draft *d)
{
	const bool has_replicas = d->profile->replicas;
	const uint64_t turn = map_increment(d->tries, mix_text(0, "restarts"));

	if (turn % (has_replicas ? 4 * SHUTDOWNS_EVERY : SHUTDOWNS_EVERY) == (has_replicas ? 0 : 2) && add_shutdowns(d))
		return;
	if (percent_chance(d->rng, TORN_PERCENT) && add_torn_writes(d))
		return;
	if (!(percent_chance(d->rng, has_replicas                              ? 85
				     : d->h->has_history || d->profile->stores ? 50
									       : 15) &&
	      add_restarts_at_changes(d)) &&
	    !add_series(d))
		add_restarts_at_changes(d);
	if (has_replicas && percent_chance(d->rng, 50))
		add_blackout(d, 10);
}

static bool has_crash_points(const struct hunt_context *h, const struct profile *p)
{
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		for (size_t i = 0;
		     p->weight[kind] > 0 && i < p->seen.run.nclasses && is_instant(&h->options->faults, kind); i++) {
			const struct event_class *cls = &p->seen.cls[i];

			if (cls->kind <= EVENT_SEND && *cls->text && cls->sampled &&
			    (p->targets[kind] >> cls->node & 1))
				return true;
		}
	return false;
}

static double restart_work(void *self, const struct recipe *t)
{
	const struct hunt_context *h = self;

	if (!has_crash_points(h, hunt_workload(h)))
		return 0;
	if (h->profile.replicas && outages_have_opened(h))
		return WORK_PROMISING;
	return h->has_history || h->profile.stores || h->profile.replicas || h->focus ? WORK_NEW : WORK_STALE;
}

static bool add_restarts(void *self, struct recipe *t)
{
	return draft_with(self, t, draft_restarts);
}

const struct hunt_generator restart_generator = {"restarts", DIMENSION_FAULTS, .work = restart_work,
						 .add = add_restarts, .cost = draft_cost};

/* ---- the first start ---- */

/*
 * The few runs that pay for a start-up should test it, above all if it creates files. Every third is left to the other
 * generators.
 */
static double startup_work(void *self, const struct recipe *t)
{
	const struct hunt_context *h = self;

	if (!hunt_exposes_startup(h, t) || t->start.number % 3 == 0 || !has_crash_points(h, &h->profile))
		return 0;
	return h->has_history || h->profile.stores ? WORK_URGENT : WORK_NEW;
}

static void draft_startup(struct draft *d)
{
	d->aims_at_startup = true;
	add_series(d);
}

static bool add_startup(void *self, struct recipe *t)
{
	return draft_with(self, t, draft_startup);
}

/* The account of start-ups has paid for it. */
static double startup_cost(void *self, const struct recipe *t, const struct run_result *res)
{
	return (double)((const struct hunt_context *)self)->usual_calls;
}

const struct hunt_generator startup_generator = {"start-up", DIMENSION_FAULTS, .work = startup_work, .add = add_startup,
						 .cost = startup_cost};

/* ---- the ending ---- */

static uint64_t nodes_to_restart(const struct hunt_context *h, const char *name)
{
	const struct profile *p = hunt_workload(h);
	const unsigned kind = kind_named(name);
	uint64_t nodes = 0;

	for (unsigned i = 1; i < p->seen.run.nnodes; i++)
		nodes |= (uint64_t)p->seen.node[i].changes_files << i;
	return profile_takes_any_setting(p, &h->options->faults, kind) ? nodes & p->targets[kind] & ~p->dependencies
								       : 0;
}

/* The last quiet period of the first run is taken for the one with the final reads. */
static void add_last(struct draft *d, const char *kind, uint64_t nodes)
{
	const struct observed_summary *run = &d->profile->seen.run;
	struct fault_spec spec = fault_spec_of(kind);

	spec.trigger = (struct fault_trigger){.type = TRIGGER_EVENT, .text = xstrdup(FAULTS_END_EVENT)};
	if (run->fault_ends > 1)
		fault_spec_put(&spec, "when", (int64_t)run->fault_ends);
	fault_entry_nodes(&spec, "node", d->profile, nodes & -nodes, 0);
	fault_entry_nodes(&spec, "with", d->profile, nodes & (nodes - 1), 0);
	fault_spec_put(&spec, "downtime", 0);
	if (fault_kind_has(spec.kind, "policy") && percent_chance(d->rng, 50))
		fault_spec_put_text(&spec, "policy", "all-lost");
	fault_entry_obey(&spec, d->options, d->rng);
	recipe_add_fault(d->trial, &spec, run->last_ns);
}

/* Restarts in quick succession would leave no node running, so max_down limits their number instead. */
static void draft_ending(struct draft *d)
{
	const uint64_t powered = nodes_to_restart(d->h, "power");
	const unsigned most = d->options->plan.max_down;
	uint64_t nodes = powered ?: nodes_to_restart(d->h, "crash");

	while (most && (unsigned)__builtin_popcountll(nodes) > most)
		nodes &= ~(1ULL << random_member(d->rng, nodes));
	if (powered)
		add_last(d, "power", nodes);
	for (; !powered && nodes; nodes &= nodes - 1)
		add_last(d, "crash", nodes & -nodes);
}

static bool has_last_fault(const struct plan *plan)
{
	plan_each(entry, plan)
		if (fault_is_last(&entry->spec) && plan_had_effect(entry))
			return true;
	return false;
}

static uint64_t endings(const struct hunt_context *h, bool failed)
{
	return map_count(&h->tries, mix_word(mix_text(0, "endings"), failed));
}

/* A system that seldom survives it would show nothing else. */
static double ending_work(void *self, const struct recipe *t)
{
	const struct hunt_context *h = self;

	if (!h->profile.seen.run.fault_ends || (h->focus && !has_last_fault(h->focus->find.plan)) ||
	    !(nodes_to_restart(h, "power") | nodes_to_restart(h, "crash")) || (t->lead && has_last_fault(&t->plan)))
		return 0;
	return endings(h, true) > endings(h, false) + 1 ? WORK_STALE : WORK_NEW;
}

static bool add_ending(void *self, struct recipe *t)
{
	return draft_with(self, t, draft_ending);
}

static size_t learn_ending(void *self, struct recipe *t, const struct run_result *res)
{
	if (has_last_fault(t->applied))
		map_increment(&((struct hunt_context *)self)->tries,
			      mix_word(mix_text(0, "endings"), res->cls != CLASS_PASS));
	return 0;
}

static void describe_endings(void *self, struct hunt_scope *scope)
{
	const uint64_t runs = endings(self, true) + endings(self, false);

	if (runs)
		strvec_addf(&scope->tested, "runs with a restart before the final reads: %" PRIu64, runs);
}

const struct hunt_generator ending_generator = {"ending",          DIMENSION_FAULTS,      .work = ending_work,
						.add = add_ending, .learn = learn_ending, .describe = describe_endings};
