/*
 * The generators `storage` and `errors`, which work through the pairs of a class of crash point and a variant. `errors`
 * has the pairs that begin with a disk error, and `storage` all others. In a retest, `storage` has them all. Each run
 * chooses its own faults, by an entry of the kind crash-points (tracer/fault/online/crash_points.c). This file sets up
 * that entry, and carries the counts from one run to the next.
 */
#include "search/hunt/faults/draft.h"

#include "base/mem.h"
#include "search/hunt/storage/rare_steps.h"
#include "search/hunt/weighted.h"
#include "trial/tally.h"

#include <inttypes.h>
#include <stdlib.h>

enum {
	PAIRS_MIN = 2,  /* in the first run, and after a failure, which can hide others; each pass doubles the number */
	PAIRS_MAX = 16, /* while there are untried pairs */
	ERRORS_MIN = 4, /* like PAIRS_MIN, for disk errors; every other one is in a recovery */
	ERRORS_MAX = 8, /* like PAIRS_MAX, but less, because a long chain of disk errors is costly to shrink */
	FAULTS_EACH = 4, /* a pair's own fault, a power loss, and two partitions for its handover */
	POINTS_MIN = 4,  /* the least mean number of points between two pairs that were tried before */
	BARREN_RUNS = 3, /* after so many runs without a first try, the untried pairs count as out of reach */
	SKIPS_FAILING_PERCENT = 75, /* the runs that skip the pairs which keep failing */
};

static const char *const kinds[] = {"crash", "power", "stop", "disk-error", "disk-full", "fsync-error"};

/* The sorts of run, which take turns. A turn that does not apply counts as AT_LOAD. */
enum turn {
	AT_LOAD,      /* the pairs begin with the load */
	AT_STARTUP,   /* they begin as soon as faults may fire */
	AT_RARE_STEP, /* they begin at a rare step (rare_steps.h) */
	ONLY_STOPS,   /* it has only graceful stops, since the other runs take crashes and power losses first */
};
static const enum turn turns[] = {AT_LOAD, AT_STARTUP, ONLY_STOPS, AT_LOAD, AT_STARTUP, AT_RARE_STEP};

struct storage_search {
	struct hunt_context *h;
	const struct hunt_generator *generator; /* the one whose state this is */
	/*
	 * The list by which runs choose their pairs. With unusual values of -vary, it is that of all values until no
	 * untried pair is in reach. Otherwise each of those short searches would try the same first pairs.
	 */
	const struct pair_list *guide;
	enum turn turn;         /* that of its latest run */
	uint64_t started;       /* the runs that it has added to */
	unsigned barren_runs;   /* the consecutive runs that it has led and that had no first try */
	size_t unreached_stops; /* the untried stops that their last barren turn has left */
	int64_t pairs_each;
	uint64_t losses, handovers; /* for the summary */
};

static bool owns_errors(const struct storage_search *ss)
{
	return ss->generator == &error_generator;
}

/* Returns whether the generator has the pairs of this family. */
static bool owns_family(const struct storage_search *ss, enum pair_family family)
{
	return ss->h->focus ? !owns_errors(ss) : owns_errors(ss) == (family == PAIR_ERROR);
}

/* Returns the family to which the entry's setting only= limits it, or PAIR_FAMILIES. */
static enum pair_family family_of_entry(const struct fault_spec *entry)
{
	const int64_t only = fault_spec_number(entry, "only");

	return only ? (enum pair_family)(only - 1) : PAIR_FAMILIES;
}

/* Returns the plan's first entry of the kind crash-points that the user has not given, or NULL. */
static const struct fault_spec *own_entry(const struct storage_search *ss, const struct plan *plan)
{
	plan_each(entry, plan)
		if (fault_kind_has(entry->spec.kind, "tried") &&
		    !plan_lookup(&ss->h->options->faults.plan, entry->spec.id))
			return &entry->spec;
	return NULL;
}

/* ---- targets ---- */

static bool is_at_sites(const struct hunt_context *h)
{
	return h->focus && h->focus->at_sites;
}

/*
 * Returns the first or the last fault of the retested find with which a pair can begin at a file, or NULL. `kind`,
 * unless NULL, narrows the choice. Such a fault's kind and file identify its pair also after an edit of the program.
 */
static const struct fault_spec *pinned_fault(const struct hunt_context *h, const struct fault_kind *kind, bool is_last)
{
	const struct plan_entry *chosen = NULL;

	if (!h->focus || is_at_sites(h))
		return NULL;
	plan_each(entry, h->focus->find.plan) {
		if (!plan_mattered(entry) || !entry->spec.path || (kind && entry->spec.kind != kind) ||
		    crash_pair_family(entry->spec.kind->name) == PAIR_FAMILIES)
			continue;
		if (!chosen || (plan_fired_at(entry) >= plan_fired_at(chosen)) == is_last)
			chosen = entry;
	}
	return chosen ? &chosen->spec : NULL;
}

/*
 * Returns whether a pair's disk error of this kind agrees with the settings that -faults or a pin gives the kind. A
 * pair has scope=data, and has then=restart only if the run has -fail-stop on. A pin can have then=restart without that
 * option, and a pair would then leave a correct store down.
 */
static bool suits_error(const struct hunt_context *h, const struct profile *p, unsigned kind)
{
	const struct fault_spec *pinned = pinned_fault(h, &fault_kinds[kind], false);

	if (!h->focus)
		return profile_takes_any_setting(p, &h->options->faults, kind) && !h->options->faults.kind[kind].calls;
	return pinned && fault_spec_number(pinned, "scope") && fault_spec_number(pinned, "then") &&
	       h->options->cfg.fail_stop;
}

/* Returns the nodes whose pairs may begin with this kind of fault. */
static uint64_t targets_of(const struct hunt_context *h, const struct profile *p, const char *name)
{
	const unsigned kind = kind_named(name);
	const bool is_error = crash_pair_family(name) == PAIR_ERROR;
	uint64_t nodes = 0;

	if (is_error ? !suits_error(h, p, kind) : !profile_takes_any_setting(p, &h->options->faults, kind))
		return 0;
	if (crash_pair_family(name) == PAIR_STOP && has_own_length(&h->options->faults, kind))
		return 0;
	for (unsigned i = 1; i < p->seen.run.nnodes; i++)
		nodes |= (uint64_t)(p->seen.node[i].changes_files && (!is_error || profile_checks_node(p, i))) << i;
	return nodes & p->targets[kind] & ~p->dependencies;
}

/* Returns the nodes at which any of the generator's pairs may begin. */
static uint64_t all_targets(const struct storage_search *ss, const struct profile *p)
{
	uint64_t nodes = 0;

	for (size_t i = 0; i < ARRAY_LEN(kinds); i++)
		if (owns_family(ss, crash_pair_family(kinds[i])))
			nodes |= targets_of(ss->h, p, kinds[i]);
	return nodes;
}

static int64_t fewest_pairs(const struct storage_search *ss)
{
	return owns_errors(ss) ? ERRORS_MIN : PAIRS_MIN;
}

static struct storage_search *new_search(struct hunt_context *h, const struct hunt_generator *generator)
{
	struct storage_search *ss = xnew(struct storage_search);

	*ss = (struct storage_search){.h = h, .generator = generator};
	ss->guide = h->has_other_values && !h->pairs.n ? &h->usual->pairs_of_all : &h->pairs;
	/* The frequent steps come first, except for errors, whose handling is least tested at the rare ones. */
	ss->turn = owns_errors(ss) || h->has_other_values ? AT_LOAD : AT_RARE_STEP;
	ss->pairs_each = fewest_pairs(ss);
	h->has_disk_faults |= all_targets(ss, &h->profile) != 0;
	return ss;
}

static void *create(struct hunt_context *h, const struct run_result *first)
{
	pair_list_init(&h->pairs, h->corpus);
	return new_search(h, &storage_generator);
}

static void *create_errors(struct hunt_context *h, const struct run_result *first)
{
	return new_search(h, &error_generator);
}

/* Appends the patterns of the files that the targets change and that a fault of the retested find names. */
static void add_pinned_files(const struct hunt_context *h, struct buf *out)
{
	const struct observed *seen = &h->profile.seen;

	for (const struct event_class *cls = seen->cls; cls < seen->cls + seen->run.nclasses; cls++)
		if (cls->kind <= EVENT_SYNC && focus_has_file(h->focus, &h->profile, cls->node, cls->text) &&
		    !(out->len && crash_pairs_lists(out->data, cls->text)))
			buf_addf(out, "%s%s", out->len ? "+" : "", cls->text);
}

static bool has_pinned_files(const struct hunt_context *h)
{
	struct buf files = {0};
	bool has_any;

	add_pinned_files(h, &files);
	has_any = files.len;
	buf_clear(&files);
	return has_any;
}

/* Returns whether the runs have stopped meeting untried pairs. One try is often not enough, so the search goes on. */
static bool is_stale(const struct storage_search *ss)
{
	bool has_untried = false;

	for (enum pair_family family = 0; ss->barren_runs && family < PAIR_FAMILIES; family++)
		has_untried |= owns_family(ss, family) && pair_list_untried(ss->guide, family);
	return ss->barren_runs >= (has_untried ? BARREN_RUNS : 1);
}

/*
 * Returns WORK_NEW while runs meet untried pairs, or WORK_EARLY in the retest of a pair, and then WORK_STALE. In a
 * cluster it joins no run, because its handover must be the run's only outage.
 */
static unsigned work(void *self, const struct recipe *t)
{
	const struct storage_search *ss = self;
	const struct hunt_context *h = ss->h;

	if (!all_targets(ss, hunt_workload(h)) || (t->lead && (h->profile.replicas || own_entry(ss, &t->plan))))
		return WORK_NONE;
	if (is_at_sites(h) && (is_stale(ss) || !focus_is_on_files(h->focus) || !has_pinned_files(h)))
		return WORK_NONE;
	if (is_stale(ss))
		return WORK_STALE;
	return pinned_fault(h, NULL, false) ? WORK_EARLY : WORK_NEW;
}

/* ---- the handover ---- */

/*
 * Returns the set of the node and its replicas if they can have a handover, and otherwise 0. That takes three or more
 * nodes that sync files and may be partitioned. A handover chooses its own partitions, so -faults may give no setting
 * for them except their length. The function does not check the option max_down.
 */
static uint64_t handover_members(const struct profile *p, const struct fault_config *options, unsigned node)
{
	const unsigned partition = kind_named("partition");
	const uint64_t members = profile_replicas(p, node) & p->targets[partition] & p->stores;

	return __builtin_popcountll(members) >= 3 && profile_takes_any_setting(p, options, partition) ? members : 0;
}

/* Returns whether max_down rules out a handover, which takes out a minority and briefly one more member. */
static bool exceeds_max_down(const struct fault_config *options, uint64_t members)
{
	return options->plan.max_down && (int)options->plan.max_down <= (__builtin_popcountll(members) - 1) / 2;
}

bool has_handover(const struct plan *plan)
{
	plan_each(entry, plan)
		if (fault_kind_has(entry->spec.kind, "isolation") && fault_spec_number(&entry->spec, "isolation"))
			return true;
	return false;
}

static void put_handover(struct draft *d, struct fault_spec *spec)
{
	const struct profile *p = d->profile;
	const uint64_t replicas = p->replicas & p->stores & targets_of(d->h, p, "power");
	const uint64_t members = replicas ? handover_members(p, d->options, random_member(d->rng, replicas)) : 0;

	if (!members || exceeds_max_down(d->options, members))
		return;
	fault_entry_nodes(spec, "members", p, members, 0);
	fault_spec_put(spec, "isolation", draft_moving_length(d, kind_named("partition")));
}

/* ---- a run ---- */

/*
 * Sets the entry's kinds of fault, their nodes and their downtimes. The kinds include the disk errors only if
 * `has_errors`. Returns false if no kind has a target, or with `has_errors` no disk error.
 */
static bool put_kinds(struct draft *d, struct fault_spec *spec, bool has_errors)
{
	const unsigned crash = kind_named("crash"), power = kind_named("power"), fsync = kind_named("fsync-error");
	const struct fault_spec *pinned_sync = pinned_fault(d->h, &fault_kinds[fsync], false);
	uint64_t nodes = 0, stores = UINT64_MAX;
	struct buf names = {0};

	for (size_t i = 0; i < ARRAY_LEN(kinds); i++) {
		const uint64_t targets = targets_of(d->h, d->profile, kinds[i]);
		const bool is_error = crash_pair_family(kinds[i]) == PAIR_ERROR;

		if (!targets || draft_weight(d, kind_named(kinds[i])) == 0 || (is_error && !has_errors))
			continue;
		buf_addf(&names, "%s%s", names.len ? "+" : "", kinds[i]);
		nodes |= targets;
		stores &= is_error ? targets : UINT64_MAX;
	}
	if (nodes)
		fault_spec_put_text(spec, "kinds", names.data);
	buf_clear(&names);
	if (!nodes || (has_errors && stores == UINT64_MAX))
		return false;
	fault_entry_nodes(spec, "nodes", d->profile, nodes, 0);
	if (has_errors) {
		fault_entry_nodes(spec, "stores", d->profile, stores ?: 1, 0); /* the driver gets no pair */
		fault_spec_put(spec, "checks", (int64_t)d->profile->seen.run.fault_ends);
	}
	if (pinned_sync)
		fault_spec_put(spec, "evict", fault_spec_number(pinned_sync, "evict"));
	else if (!d->options->kind[fsync].on)
		fault_spec_put_text(spec, "evict", "restart");
	fault_spec_put(spec, "down", draft_length(d, power, fault_spec_number(spec, "down")));
	if (has_own_length(d->options, crash))
		fault_spec_put(spec, "crash-down", MAX(draft_length(d, crash, 0), (int64_t)1));
	return true;
}

/* Returns the family to which the next run is limited, or PAIR_FAMILIES. */
static enum pair_family next_family(const struct storage_search *ss)
{
	if (owns_errors(ss))
		return PAIR_ERROR;
	if (ss->turn != ONLY_STOPS)
		return PAIR_FAMILIES;
	return pair_list_untried(ss->guide, PAIR_STOP) > ss->unreached_stops ? PAIR_STOP : PAIR_FAMILIES;
}

/*
 * Returns the most pairs that the run may take while there are untried ones. Small runs take few, because failures are
 * then likely, and a chain of faults is costly to explain. A cluster's handovers leave room for few pairs anyway.
 */
static int64_t most_pairs(const struct storage_search *ss, const struct recipe *t)
{
	if (owns_errors(ss))
		return (int64_t)recipe_by_size(t, ERRORS_MIN, ERRORS_MAX);
	return ss->h->profile.replicas || ss->h->focus ? PAIRS_MAX
						       : (int64_t)recipe_by_size(t, PAIRS_MIN + 1, PAIRS_MAX);
}

static void put_counts(const struct storage_search *ss, struct draft *d, struct fault_spec *spec)
{
	const unsigned kind = kind_named(targets_of(d->h, d->profile, "power") ? "power" : "crash");
	const int64_t syncs = profile_count_events(d->profile, kind, EVENT_SYNC);
	struct buf tried = {0};

	pair_list_tries(ss->guide, percent_chance(d->rng, SKIPS_FAILING_PERCENT), &tried);
	if (tried.len)
		fault_spec_put_text(spec, "tried", tried.data);
	buf_clear(&tried);
	draft_pace_restarts(d, spec, "points", syncs ?: profile_count_events(d->profile, kind, EVENT_FILE), POINTS_MIN);
	if (d->few_restarts) {
		fault_spec_put(spec, "pairs", 1);
	} else if (d->h->focus && fault_spec_text(spec, "files") && !is_at_sites(d->h)) {
		/* A retest has few runs, and need not keep its failure simple. */
		fault_spec_put(spec, "points", POINTS_MIN);
		fault_spec_put(spec, "pairs", MIN(PAIRS_MAX, d->restarts_left));
	} else if (is_stale(ss)) {
		fault_spec_put(spec, "pairs", fault_spec_number(spec, "count"));
		return;
	} else {
		const int64_t most = most_pairs(ss, d->trial);

		fault_spec_put(spec, "pairs", MIN(MIN(ss->pairs_each, most), (int64_t)d->restarts_left));
	}
	/* The run lists its points only until it has used up `count`. */
	fault_spec_put(spec, "count", FAULTS_EACH * (fault_spec_number(spec, "pairs") + 1));
}

static void draft_pairs(struct draft *d)
{
	const struct storage_search *ss = d->generator;
	/*
	 * The runs of a retest take turns: they aim at the find's first pair, at its last, and at any, in case the bug
	 * has moved to another file.
	 */
	const struct fault_spec *pinned = pinned_fault(d->h, NULL, ss->started % 3 == 1);
	const bool is_at_pin = pinned && ss->started % 3 != 2 && has_pinned_files(d->h);
	const enum pair_family family = is_at_pin ? crash_pair_family(pinned->kind->name) : next_family(ss);
	struct fault_spec spec = fault_spec_of("crash-points");
	struct buf files = {0};

	/* A retest has a disk error only at its find's file, since the program need not survive one elsewhere. */
	if (!put_kinds(d, &spec, family == PAIR_ERROR)) {
		fault_spec_clear(&spec);
		return;
	}
	if (family != PAIR_FAMILIES)
		fault_spec_put(&spec, "only", family + 1);
	if (is_at_pin || is_at_sites(d->h)) {
		add_pinned_files(d->h, &files);
		fault_spec_put_text(&spec, "files", files.data);
		buf_clear(&files);
	}
	if (family != PAIR_STOP)
		put_handover(d, &spec);
	put_counts(ss, d, &spec);
	if (ss->turn == AT_STARTUP && !fault_spec_number(&spec, "isolation")) {
		fault_spec_put(&spec, "at", d->profile->seen.run.first_ns);
		recipe_add_fault(d->trial, &spec, d->profile->seen.run.first_ns);
	} else if (ss->turn == AT_LOAD && owns_errors(ss)) {
		/* A failed write can damage only what the store already holds, so its first try must not come first. */
		const int64_t at_ns = MAX(draft_random_time(d, 10, 40).time_ns, profile_load_start_ns(d->profile));

		fault_spec_put(&spec, "at", at_ns);
		recipe_add_fault(d->trial, &spec, at_ns);
	} else {
		draft_add_for_load(d, &spec);
	}
}

/*
 * Chooses the sort of the run `t`, and aims it if that is AT_RARE_STEP. Every other run is aimed until each rare step
 * has had one. In a cluster, `storage` never aims, because its handover needs an earlier partition.
 */
static void take_turn(struct storage_search *ss, struct recipe *t)
{
	struct hunt_context *h = ss->h;
	const bool for_errors = owns_errors(ss);
	const uint64_t nodes = all_targets(ss, hunt_workload(h));
	const bool may_aim = t->lead == ss->generator && (for_errors || !h->profile.replicas);

	if (h->focus) {
		ss->turn = ss->started % 3 == 2 ? AT_STARTUP : AT_LOAD;
		return;
	}
	if (may_aim && ss->turn != AT_RARE_STEP && rare_steps_are_left(h, nodes, for_errors))
		ss->turn = AT_RARE_STEP;
	else
		ss->turn = turns[(map_increment(&h->usual->tries, mix_text(0, ss->generator->name)) - 1) %
				 ARRAY_LEN(turns)];
	if (ss->turn == AT_RARE_STEP && may_aim)
		rare_steps_aim(h, t, nodes, for_errors);
}

static bool add(void *self, struct recipe *t)
{
	struct storage_search *ss = self;
	bool has_added;

	take_turn(ss, t);
	has_added = draft_with_state(ss->h, t, draft_pairs, ss);
	ss->started++;
	if (!has_added || t->lead != ss->generator || is_stale(ss))
		return has_added;
	/* No other fault may hide a pair's first try. A restart before the final reads ends the open sequences. */
	t->is_complete = true;
	if (!is_at_sites(ss->h) && ending_generator.work(ss->h, t) == WORK_NEW)
		ending_generator.add(ss->h, t);
	return true;
}

/* ---- results ---- */

/* Counts the power losses and the handovers that the entry with this id has injected. Only a handover has a lag. */
static void count_losses(struct storage_search *ss, const char *id, const struct plan *applied)
{
	plan_each(entry, applied) {
		if (strncmp(entry->spec.id, id, strlen(id)) != 0 || !plan_had_effect(entry))
			continue;
		ss->handovers += entry->spec.trigger.has_lag;
		ss->losses += fault_kind_has(entry->spec.kind, "lose");
	}
}

static size_t learn(void *self, struct recipe *t, const struct run_result *res)
{
	struct storage_search *ss = self;
	const struct fault_spec *entry = own_entry(ss, &t->plan);
	const bool has_passed = res->cls == CLASS_PASS;
	size_t own_first_tries, first_tries;

	if (!entry || !owns_family(ss, family_of_entry(entry)) || outcome_of(res) == OUTCOME_ERROR)
		return 0;
	own_first_tries = pair_list_learn(&ss->h->pairs, entry->id, t->applied, res);
	first_tries = pair_list_learn(&ss->h->usual->pairs_of_all, entry->id, t->applied, res);
	if (ss->guide == &ss->h->pairs)
		first_tries = own_first_tries;
	if (!owns_errors(ss))
		count_losses(ss, entry->id, t->applied);
	if (t->lead != ss->generator)
		return 0;
	if (family_of_entry(entry) == PAIR_STOP && !first_tries && !ss->h->focus)
		ss->unreached_stops = pair_list_untried(ss->guide, PAIR_STOP);
	else
		ss->barren_runs = first_tries ? 0 : ss->barren_runs + 1;
	if (is_stale(ss) && ss->guide != &ss->h->pairs) {
		ss->guide = &ss->h->pairs;
		ss->barren_runs = 0;
		ss->unreached_stops = 0;
	}
	ss->pairs_each = has_passed ? MIN(2 * ss->pairs_each, (int64_t)PAIRS_MAX) : fewest_pairs(ss);
	return 0;
}

static double cost(void *self, const struct recipe *t, const struct run_result *res)
{
	return draft_cost(((struct storage_search *)self)->h, t, res);
}

static void describe_handovers(const struct storage_search *ss, struct hunt_scope *scope)
{
	const struct fault_config *options = &ss->h->options->faults;
	const struct profile *p = hunt_workload(ss->h);
	const uint64_t replicas = p->weight[kind_named("power")] > 0 ? p->replicas & p->stores : 0;

	if (ss->losses)
		strvec_addf(&scope->tested, "power losses before a sync or after a crash: %" PRIu64, ss->losses);
	if (ss->handovers)
		strvec_addf(&scope->tested, "power losses with a handover: %" PRIu64, ss->handovers);
	for (uint64_t left = replicas; left; left &= left - 1) {
		if (!exceeds_max_down(options, handover_members(p, options, __builtin_ctzll(left))))
			continue;
		scope->note = "the loss of a write that one member has not synced (max_down rules out the handover)";
		strvec_add(&scope->untested, scope->note);
		break;
	}
}

static bool maps_stored_files(const struct hunt_context *h)
{
	const struct profile *p = &h->profile;

	for (uint64_t left = p->targets[kind_named("crash")] | p->targets[kind_named("power")]; left; left &= left - 1)
		if (p->seen.node[__builtin_ctzll(left)].maps_files && !(p->dependencies >> __builtin_ctzll(left) & 1))
			return true;
	return false;
}

static void describe(void *self, struct hunt_scope *scope)
{
	const struct storage_search *ss = self;
	struct explored_count first = {0}, recovery = {0};

	for (size_t i = 0; i < ss->h->pairs.n; i++) {
		struct explored_count *row = crash_pair_key_in_recovery(ss->h->pairs.v[i].key) ? &recovery : &first;

		row->done += ss->h->pairs.v[i].was_tested;
		row->total++;
	}
	scope->explored.row[EXPLORED_CRASHES] = first;
	scope->explored.row[EXPLORED_RECOVERY] = recovery;
	scope->classes += first.done;
	if (first.done + recovery.done)
		strvec_addf(&scope->tested,
			    "%spairs of a crash point and a fault: %" PRIu64 " of %" PRIu64
			    " seen so far; in recovery, %" PRIu64 " of %" PRIu64,
			    is_at_sites(ss->h) ? "in the runs that aimed at the pinned file, " : "", first.done,
			    first.total, recovery.done, recovery.total);
	if (is_at_sites(ss->h))
		return;
	describe_handovers(ss, scope);
	if (maps_stored_files(ss->h))
		strvec_add(
			&scope->untested,
			"crash states between stores to mapped files (simrun -explore crashes tries each syscall there)");
}

static void destroy(void *self)
{
	struct storage_search *ss = self;

	pair_list_clear(&ss->h->pairs);
	pair_list_clear(&ss->h->pairs_of_all);
	free(ss);
}

const struct hunt_generator storage_generator = {
	.name = "storage",
	.dimension = DIMENSION_FAULTS,
	.create = create,
	.work = work,
	.add = add,
	.learn = learn,
	.cost = cost,
	.describe = describe,
	.destroy = destroy,
};

const struct hunt_generator error_generator = {
	.name = "errors",
	.dimension = DIMENSION_FAULTS,
	.create = create_errors,
	.work = work,
	.add = add,
	.learn = learn,
	.cost = cost,
	.destroy = free,
};
