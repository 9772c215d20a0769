/*
 * Runs with many restarts, and the restart before the final reads. Unlike the pairs of search/hunt/storage/, they
 * have random losses, and can hit several nodes at once. That reaches the bugs that depend on the data.
 */
#include "search/hunt/faults/draft.h"

#include "base/mem.h"
#include "run/config/plan/setup_time.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdio.h>

/* The probabilities, in percent, of the following choices. */
enum {
	AFTER_SEND_PERCENT = 75,         /* a restart at a send comes after the syscall */
	AFTER_SYSCALL_PERCENT = 50,      /* a restart at another syscall comes after it */
	ALL_NODES_PERCENT = 75,          /* a series hits every node that has its class of syscalls */
	ALL_LOST_PERCENT = 50,           /* a blackout or a final power loss discards everything unsynced */
	ONLY_CRASHES_PERCENT = 60,       /* a cluster's restarts at file changes are crashes for certain */
	AT_EXIT_PERCENT = 25,            /* the power fails at the end of a shutdown, and not during it */
	LAG_PERCENT = 30,                /* a power loss during a shutdown first waits for a random time */
	CLUSTER_AT_CHANGES_PERCENT = 85, /* a cluster gets restarts at file changes, and not a series */
	STORE_AT_CHANGES_PERCENT = 50,   /* the same for a store */
	OTHER_AT_CHANGES_PERCENT = 15,   /* the same for any other system */
	BLACKOUT_PERCENT = 50,           /* a cluster then gets a blackout too */
};

enum { SERIES_CANDIDATES = 4, SERIES_FAULTS = 16, REPEATS_MAX = 8, FEW_REPEATS = 2 };
enum { CHANGES_MIN = 8, TORN_PERCENT = 15, UNSYNCED_RARER = 16, SHUTDOWNS = 6, SHUTDOWNS_EVERY = 5 };
/* The numbers of restarts that a run may choose itself, not counting a second one in a recovery. */
enum { RESTARTS_MIN = 3, RESTARTS_MAX = 12, LARGE_RESTARTS_MAX = 36 };

/* Returns whether the kind restarts a node at once, and a trigger can aim it. */
static bool is_instant_restart(const struct fault_config *options, unsigned kind)
{
	return restarts_node(kind) && !(fault_kinds[kind].flags & KIND_GRACEFUL) && !options->kind[kind].path;
}

static kind_set instant_restarts(const struct draft *d)
{
	kind_set kinds = 0;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (is_instant_restart(d->options, kind))
			kinds |= kind_bit(kind);
	return kinds;
}

static uint64_t crash_point_key(const struct event_class *cls, const struct chosen_fault *f)
{
	return mix_word(mix_word(cls->id, f->when.after), f->kind);
}

/*
 * Returns the class of the least tried of a few random crash points, or NULL. It sets the kind of restart in *best, and
 * whether that comes before or after the syscall.
 */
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
		f.when.after = !at_sync && percent_chance(d->rng, cls->kind == EVENT_SEND ? AFTER_SEND_PERCENT
											  : AFTER_SYSCALL_PERCENT);
		score = (at_sync ? 4 : 1) / (double)(1 + map_count(d->tries, crash_point_key(cls, &f)));
		if (score > top) {
			top = score;
			*best = f;
			chosen = cls;
		}
	}
	if (chosen)
		map_increment(d->tries, crash_point_key(chosen, best));
	return chosen;
}

/* Returns the first occurrence of the class that lies in the period in which the run may have faults. */
static struct occurrence first_usable(const struct draft *d, const struct event_class *cls)
{
	if (d->profile->after_startup && cls->sampled)
		return cls->after_startup.first;
	return (struct occurrence){d->profile->seen.run.first_ns, d->profile->after_startup ? cls->count + 1 : 1};
}

/*
 * Adds restarts at many occurrences of one class of syscalls, such as the syncs of one file. Returns false if there is
 * no suitable class.
 */
static bool add_series(struct draft *d)
{
	const struct observed *seen = &d->profile->seen;
	struct chosen_fault f;
	const struct event_class *chosen = choose_class(d, &f);
	const bool everywhere = percent_chance(d->rng, ALL_NODES_PERCENT);
	const uint64_t repeats = d->few_restarts ? FEW_REPEATS : REPEATS_MAX;

	for (const struct event_class *cls = seen->cls; chosen && cls < seen->cls + seen->run.nclasses; cls++) {
		const bool after = f.when.after;
		struct trigger *t = &f.when;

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
		draft_add_fault(d, &f);
	}
	return chosen != NULL;
}

/*
 * Returns whether the hunt must not crash all nodes at once: under max_down, or in a retest of a find with fewer than
 * two crashes. A retest must not have a harsher fault than its find.
 */
static bool must_keep_a_node_up(const struct hunt_context *h)
{
	unsigned crashes = 0;

	if (h->focus)
		plan_each(entry, h->focus->find.plan)
			crashes += entry->spec.kind == &fault_kinds[kind_named("crash")];
	return h->options->faults.plan.max_down || (h->focus && crashes < 2);
}

/*
 * Adds a crash at `when` of every node under test that changes files. The nodes return at different times, so a
 * majority can go on without what only the last one knows.
 */
static void crash_all(struct draft *d, const struct trigger *when)
{
	const int kind = must_keep_a_node_up(d->h) ? -1 : draft_choose_kind(d, kind_bit(kind_named("crash")));

	for (uint64_t left = kind < 0 ? 0 : d->profile->targets[kind]; left && !draft_is_full(d); left &= left - 1) {
		struct chosen_fault f = draft_choose_fault(d, (unsigned)kind, when);

		f.node = (unsigned)__builtin_ctzll(left);
		if (!d->profile->seen.node[f.node].is_dependency && d->profile->seen.node[f.node].changes_files)
			draft_add_fault(d, &f);
	}
}

/*
 * Adds a power loss of a majority or all nodes after `from_percent` of the workload, or else a crash of all. `hits_all`
 * rules out the mere majority. Replicas would mask what one node has lost. In half of the power losses, all unsynced
 * operations are lost.
 */
static void add_blackout(struct draft *d, int64_t from_percent, bool hits_all)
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
	f.is_plain = hits_all && !d->options->plan.max_down;
	f.duration_ns = draft_brief_ns(d);
	draft_add_fault(d, &f);
	if (profile_takes_any_setting(d->profile, d->options, f.kind) && percent_chance(d->rng, ALL_LOST_PERCENT))
		fault_spec_put_text(draft_last_entry(d), "policy", "all-lost");
}

static bool is_write_of_target(const struct draft *d, const struct event_class *cls, unsigned kind)
{
	return cls->kind == EVENT_FILE && *cls->text && cls->sampled && strstr(cls->call, "write") &&
	       (d->profile->targets[kind] >> cls->node & 1);
}

/*
 * Returns the weight with which this class of writes is taken for that of the node's log. It is their number, or much
 * less if the node never syncs the file, because a recovery seldom relies on such a file.
 */
static double weight_as_log(const struct observed *seen, const struct event_class *writes)
{
	bool is_synced = writes->is_synchronous;

	for (const struct event_class *cls = seen->cls; cls < seen->cls + seen->run.nclasses; cls++)
		is_synced |= cls->kind == EVENT_SYNC && cls->node == writes->node && !strcmp(cls->text, writes->text);
	return (double)writes->sampled / (is_synced ? 1 : UNSYNCED_RARER);
}

/*
 * Adds a power loss of each node that tears one of its early writes, and a late power loss of all nodes together.
 * Returns false if it cannot. A recovery that skips a torn record may leave it in its log, and the next recovery then
 * stops there. Random losses seldom tear a small record, and a cluster shows the damage only if most of its nodes have
 * it and restart together.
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
		if (is_write_of_target(d, cls, power) && weighted_offer(d->rng, &total, weight_as_log(seen, cls)))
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
		add_blackout(d, 60, true);
	return chosen != NULL;
}

/*
 * Returns whether a run may choose by itself which nodes get restarts of this kind. It would choose among all nodes
 * that change files, but a retest may hit only the nodes of its find, because another node's bug would fail the pin.
 */
static bool may_choose_nodes(const struct draft *d, unsigned kind)
{
	const struct profile *p = d->profile;

	for (unsigned i = 1; d->h->focus && i < p->seen.run.nnodes; i++)
		if (p->seen.node[i].changes_files && !p->seen.node[i].is_dependency && !(p->targets[kind] >> i & 1))
			return false;
	return true;
}

void draft_pace_restarts(struct draft *d, struct fault_spec *spec, const char *rate, int64_t events, int64_t least)
{
	const int64_t most = MIN((int64_t)recipe_by_size(d->trial, RESTARTS_MAX, LARGE_RESTARTS_MAX), d->restarts_left);
	const int64_t faults_each = fault_spec_may_inject(spec, fault_spec_of("partition").kind) ? 3 : 2;

	events *= draft_grow_load(d) ? 2 : 1; /* a longer load would otherwise use up the count early */
	events /= d->few_restarts ? RESTARTS_MIN : draw_magnitude(d->rng, most / 4, most);
	fault_spec_put(spec, rate, MAX(events, least));
	fault_spec_put(spec, "count", faults_each * (d->few_restarts ? 1 : most));
}

/*
 * Adds an entry that crashes nodes, or cuts their power, at random file changes. Returns false if no target changes a
 * file, or the options exclude both kinds.
 */
static bool add_restarts_at_changes(struct draft *d)
{
	const unsigned crash = kind_named("crash"), power = kind_named("power");
	const kind_set usable = (profile_takes_any_setting(d->profile, d->options, crash) ? kind_bit(crash) : 0) |
				(profile_takes_any_setting(d->profile, d->options, power) ? kind_bit(power) : 0);
	/* A crash is the milder cause, and a replica hides most of what one power loss takes. */
	const int kind = draft_choose_kind(d, d->profile->replicas && kind_set_has(usable, crash) &&
							      percent_chance(d->rng, ONLY_CRASHES_PERCENT)
						      ? kind_bit(crash)
						      : usable);
	struct fault_spec spec;
	int64_t changes;

	if (kind < 0 || !may_choose_nodes(d, (unsigned)kind) ||
	    !(changes = profile_count_events(d->profile, (unsigned)kind, EVENT_FILE)))
		return false;
	spec = fault_spec_of((unsigned)kind == power ? "power-at-change" : "crash-at-change");
	fault_spec_put(&spec, "down", draft_length(d, (unsigned)kind, rng_range(d->rng, 1, 30) * NS_PER_MS));
	draft_pace_restarts(d, &spec, "changes", changes, CHANGES_MIN);
	draft_add_for_load(d, &spec);
	return true;
}

/*
 * Adds a graceful stop of the node at `when`, and a power loss during that shutdown or at its end, which tests the
 * shutdown's syncs. The first run has no shutdown to aim at, so the power fails at a random change of files.
 */
static void add_shutdown(struct draft *d, unsigned node, struct trigger when)
{
	struct chosen_fault f = {kind_named("stop"), node, draft_brief_ns(d), .when = when};

	snprintf(when.other, sizeof when.other, "%s", draft_add_fault(d, &f));
	when.at_end = percent_chance(d->rng, AT_EXIT_PERCENT);
	when.waits = !when.at_end;
	if (when.waits && percent_chance(d->rng, LAG_PERCENT))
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

/*
 * Adds restarts to the run in one of several patterns: power losses during shutdowns, torn writes, restarts at random
 * file changes, or restarts at one class of syscalls. Replicas mask what one node has lost, so a cluster gets fewer
 * shutdowns, and often a power loss of most nodes together.
 */
static void draft_restarts(struct draft *d)
{
	const bool has_replicas = d->profile->replicas;
	const uint64_t turn = map_increment(d->tries, mix_text(0, "restarts"));
	const bool is_first_for_cluster = has_replicas && d->leads && !d->few_restarts &&
					  map_increment(d->tries, mix_text(0, "led restarts")) == 1;

	/* At fixed turns: power losses in shutdowns. */
	if (turn % (has_replicas ? 4 * SHUTDOWNS_EVERY : SHUTDOWNS_EVERY) == (has_replicas ? 0 : 2) && add_shutdowns(d))
		return;
	/* Otherwise, sometimes: torn writes. A cluster gets them in the first run that this generator leads. */
	if ((percent_chance(d->rng, TORN_PERCENT) || is_first_for_cluster) && add_torn_writes(d))
		return;
	/* Otherwise: restarts at random file changes, or a series at one class. Each is the other's fallback. */
	if (!(percent_chance(d->rng, has_replicas                              ? CLUSTER_AT_CHANGES_PERCENT
				     : d->h->has_history || d->profile->stores ? STORE_AT_CHANGES_PERCENT
									       : OTHER_AT_CHANGES_PERCENT) &&
	      add_restarts_at_changes(d)) &&
	    !add_series(d))
		add_restarts_at_changes(d);
	if (has_replicas && percent_chance(d->rng, BLACKOUT_PERCENT))
		add_blackout(d, 10, false);
}

static bool has_crash_points(const struct hunt_context *h, const struct profile *p)
{
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		for (size_t i = 0;
		     p->weight[kind] > 0 && i < p->seen.run.nclasses && is_instant_restart(&h->options->faults, kind);
		     i++) {
			const struct event_class *cls = &p->seen.cls[i];

			if (cls->kind <= EVENT_SEND && *cls->text && cls->sampled &&
			    (p->targets[kind] >> cls->node & 1))
				return true;
		}
	return false;
}

/* Returns WORK_NEW if the workload has a syscall at which a node can be restarted, and otherwise WORK_NONE. */
static unsigned restart_work(void *self, const struct recipe *t)
{
	const struct hunt_context *h = self;

	return has_crash_points(h, hunt_workload(h)) ? WORK_NEW : WORK_NONE;
}

static bool add_restarts(void *self, struct recipe *t)
{
	return draft_with(self, t, draft_restarts);
}

const struct hunt_generator restart_generator = {"restarts", DIMENSION_FAULTS, .work = restart_work,
						 .add = add_restarts, .cost = draft_cost};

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

/*
 * Adds a restart of these nodes at the start of the test's last phase without faults, in which the test is assumed to
 * read its data back.
 */
static void add_final_restart(struct draft *d, const char *kind, uint64_t nodes)
{
	const struct observed_summary *run = &d->profile->seen.run;
	struct fault_spec spec = fault_spec_of(kind);

	spec.trigger = (struct fault_trigger){.type = TRIGGER_EVENT, .text = xstrdup(FAULTS_END_EVENT)};
	if (run->fault_ends > 1)
		fault_spec_put(&spec, "when", (int64_t)run->fault_ends);
	fault_entry_nodes(&spec, "node", d->profile, nodes & -nodes, 0);
	fault_entry_nodes(&spec, "with", d->profile, nodes & (nodes - 1), 0);
	fault_spec_put(&spec, "downtime", 0);
	if (fault_kind_has(spec.kind, "policy") && percent_chance(d->rng, ALL_LOST_PERCENT))
		fault_spec_put_text(&spec, "policy", "all-lost");
	fault_entry_apply_options(&spec, d->options, d->rng);
	recipe_add_fault(d->trial, &spec, run->last_ns);
}

/*
 * Adds a restart of the nodes that change files, just before the test's final reads: a power loss if that is allowed,
 * or else crashes. max_down limits how many nodes, because restarts in quick succession would leave none running.
 */
static void draft_ending(struct draft *d)
{
	const uint64_t powered = nodes_to_restart(d->h, "power");
	const unsigned most = d->options->plan.max_down;
	uint64_t nodes = powered ?: nodes_to_restart(d->h, "crash");

	while (most && (unsigned)__builtin_popcountll(nodes) > most)
		nodes &= ~(1ULL << random_member(d->rng, nodes));
	if (powered)
		add_final_restart(d, "power", nodes);
	for (; !powered && nodes; nodes &= nodes - 1)
		add_final_restart(d, "crash", nodes & -nodes);
}

static bool has_last_fault(const struct plan *plan)
{
	plan_each(entry, plan)
		if (fault_is_last(&entry->spec) && plan_had_effect(entry))
			return true;
	return false;
}

/* Returns how many runs with a restart before the test's final reads have failed or, if `failed` is false, passed. */
static uint64_t count_endings(const struct hunt_context *h, bool failed)
{
	return map_count(&h->tries, mix_word(mix_text(0, "endings"), failed));
}

/*
 * Returns WORK_NEW if the test has final reads and a node to restart before them, and otherwise WORK_NONE. Once most
 * such runs fail it returns WORK_STALE, which makes them rarer, because that failure would hide all others. A search
 * with large values may get only one run with faults, so it schedules this restart for that run.
 */
static unsigned ending_work(void *self, const struct recipe *t)
{
	const struct hunt_context *h = self;

	if (!h->profile.seen.run.fault_ends || (h->focus && !has_last_fault(h->focus->find.plan)) ||
	    !(nodes_to_restart(h, "power") | nodes_to_restart(h, "crash")) || (t->lead && has_last_fault(&t->plan)))
		return WORK_NONE;
	if (!t->lead && !h->focus && h->load.sizes.size && !map_count(&h->tries, mix_text(0, "scheduled ending")))
		return WORK_SCHEDULED;
	return count_endings(h, true) > count_endings(h, false) + 1 ? WORK_STALE : WORK_NEW;
}

static bool add_ending(void *self, struct recipe *t)
{
	if (t->is_scheduled && t->lead == &ending_generator)
		map_increment(&((struct hunt_context *)self)->tries, mix_text(0, "scheduled ending"));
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
	const uint64_t runs = count_endings(self, true) + count_endings(self, false);

	if (runs)
		strvec_addf(&scope->tested, "runs with a restart before the final reads: %" PRIu64, runs);
	else if (ending_work(self, &(struct recipe){}) != WORK_NONE)
		strvec_add(&scope->untested, "a restart before the final reads (the hunt was too short)");
}

const struct hunt_generator ending_generator = {"ending",          DIMENSION_FAULTS,      .work = ending_work,
						.add = add_ending, .learn = learn_ending, .describe = describe_endings};
