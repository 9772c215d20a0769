#include "search/hunt/faults/draft.h"

#include "base/mem.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"

#include <stdio.h>
#include <stdlib.h>

/* The probabilities, in percent, of the following choices. */
enum {
	THROTTLED_PERCENT = 75,        /* a run of an expensive system is throttled */
	PRECISE_AT_EVENT_PERCENT = 65, /* a restart, or a kind with `moment`, fires at an event and not at a time */
	AT_EVENT_PERCENT = 35,         /* the same for any other kind */
	AT_CHANGE_PERCENT = 40,        /* a timed fault waits for one of its node's next changes */
	AFTER_SEND_PERCENT = 75,       /* a fault at a send comes after the syscall */
	AFTER_SYSCALL_PERCENT = 50,    /* a fault at another syscall comes after it */
	SAME_NODE_PERCENT = 80,        /* a fault hits the node whose event triggers it */
	QUICK_RESTART_PERCENT = 35,    /* a restart has only a brief downtime */
};

enum { FEW_RESTARTS = 12, AT_CLIENTS_PERCENT = 20 };

static const double empty_penalty = 2; /* a run that tested nothing costs this many times its syscalls extra */

static bool is_stall(unsigned kind)
{
	return fault_kinds[kind].flags & KIND_STALL;
}

static bool may_restart_node(unsigned kind)
{
	return restarts_node(kind) || fault_kind_fails_disk(&fault_kinds[kind]);
}

bool draft_with(struct hunt_context *h, struct recipe *t, void (*fill)(struct draft *d))
{
	return draft_with_state(h, t, fill, NULL);
}

bool draft_with_state(struct hunt_context *h, struct recipe *t, void (*fill)(struct draft *d), void *generator)
{
	const struct profile *whole = hunt_exposes_startup(h, t) ? &h->profile : hunt_workload(h);
	const uint64_t restarts = budget_restarts(&h->budget, h->has_long_startup ? h->calls - h->usual_calls : 0);
	struct profile later = profile_from(whole, t->from_ns, h->options);
	const size_t before = t->plan.n;
	struct draft d = {.h = h,
			  .profile = &later,
			  .options = &h->options->faults,
			  .tries = &h->tries,
			  .rng = &h->rng,
			  .trial = t,
			  .generator = generator,
			  .leads = !t->generators,
			  .few_restarts = restarts < FEW_RESTARTS,
			  .restarts_left = (int)MIN(restarts, (uint64_t)DRAFT_FAULTS_MAX),
			  .each_ns = whole->longest_ns};

	for (size_t i = h->options->faults.plan.n; i < t->plan.n; i++)
		d.restarts_left -= d.few_restarts && may_restart_node((unsigned)(t->plan.v[i].spec.kind - fault_kinds));
	fill(&d);
	free(later.seen.cls);
	/*
	 * Throttle most runs of an expensive system, since a storm of retries can be most of a run. The others keep it,
	 * for the bugs that need one.
	 */
	if (d.leads && h->has_targets && !t->shared_ns && (h->is_expensive || h->waste.costly_runs) &&
	    percent_chance(d.rng, THROTTLED_PERCENT))
		json_object_set_new(t->options, "throttle_from_ns", json_integer(t->first_fault_ns));
	return t->plan.n > before || (d.leads && t->shared_ns);
}

double draft_cost(void *context, const struct recipe *t, const struct run_result *res)
{
	struct hunt_context *h = context;
	const double empty = recipe_enlarges_load(t) ? 0 : waste_add(&h->waste, res);

	return (double)recipe_own_calls(t, res) * (1 + empty * empty_penalty);
}

double draft_weight(const struct draft *d, unsigned kind)
{
	if (kind_set_has(d->barred, kind) || (d->restarts_left <= 0 && may_restart_node(kind)))
		return 0;
	return d->profile->weight[kind];
}

int draft_choose_kind(const struct draft *d, kind_set among)
{
	double total = 0;
	int chosen = -1;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (kind_set_has(among, kind) && !is_background(kind) &&
		    weighted_offer(d->rng, &total, draft_weight(d, kind)))
			chosen = (int)kind;
	return chosen;
}

/* ---- triggers ---- */

struct trigger trigger_of_event(const struct event_class *cls, struct occurrence at)
{
	struct trigger t = {.time_ns = at.time_ns, .node = (int)cls->node, .event = cls->kind, .nth = at.nth};

	/* Only a class with a path or a peer becomes a trigger at a syscall; others would count too many syscalls. */
	if (cls->kind <= EVENT_SEND && *cls->text && at.nth) {
		memcpy(t.call, cls->call, sizeof t.call);
		memcpy(t.text, cls->text, sizeof t.text);
		t.is_synchronous = cls->is_synchronous;
	}
	return t;
}

/*
 * Returns whether all sampled events of the class lie in the first twentieth of the period in which faults may fire.
 * Servers make many different syscalls while they start, when they have little state that a fault could damage.
 */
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
	return is_only_early(d, cls) ? 0.2 : 1;
}

struct occurrence draft_choose_sample(const struct draft *d, const struct event_class *cls)
{
	return cls->sample[rng_below(d->rng, MIN(cls->sampled, (uint64_t)OBSERVED_SAMPLES))];
}

/*
 * Returns the weight with which this class of events, such as one node's syncs of a file, is chosen to trigger a fault
 * of the kind. Returns 0 if those events cannot trigger it.
 */
static double class_weight(const struct draft *d, unsigned kind, const struct event_class *cls)
{
	const bool on_target = d->profile->targets[kind] >> cls->node & 1;
	const bool named = cls->kind <= EVENT_SEND && *cls->text;

	if (!cls->sampled || cls->kind >= EVENT_CHILD || (!named && d->trial->seed != d->profile->seed))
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
								      /* file operations change what a recovery finds */
								      : 2.5;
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
	const struct event_class *cls = percent_chance(d->rng, precise ? PRECISE_AT_EVENT_PERCENT : AT_EVENT_PERCENT)
						? draft_choose_class(d, kind, false)
						: NULL;
	struct trigger t = cls ? trigger_of_event(cls, draft_choose_sample(d, cls)) : draft_random_time(d, 0, 100);

	t.waits = !cls && percent_chance(d->rng, AT_CHANGE_PERCENT);
	return t;
}

/*
 * Changes a trigger at a syscall or at another fault into one at a fixed time, if the kind of fault or the user's
 * settings for it do not go with that trigger. For a kind that acts on syscalls, the original trigger could make a
 * fault that no kernel would cause.
 */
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

	f.when.after = percent_chance(d->rng, f.when.event == EVENT_SEND ? AFTER_SEND_PERCENT : AFTER_SYSCALL_PERCENT);
	fit_trigger(&f.when, kind, &d->options->kind[kind]);
	f.node = random_member(d->rng, targets);
	if (f.when.node >= 0 && (targets >> f.when.node & 1) &&
	    (acts_on_calls || percent_chance(d->rng, SAME_NODE_PERCENT)))
		f.node = (unsigned)f.when.node;
	else if (acts_on_calls)
		f.when.call[0] = 0;
	f.at_clients = profile_other_clients(d->profile, kind, f.node) &&
		       (!profile_peers(d->profile, kind, f.node) || percent_chance(d->rng, AT_CLIENTS_PERCENT));
	if (!given && fault_kind_fails_disk(&fault_kinds[kind]))
		f.when = draft_aim_disk_error(d, kind, f.node);
	/* After a quick restart, the workload reads the node's state before other nodes or later writes replace it. */
	f.duration_ns = restarts_node(kind) && percent_chance(d->rng, QUICK_RESTART_PERCENT)
				? draft_brief_ns(d)
				: profile_duration(d->profile, d->rng, d->each_ns);
	return f;
}

const char *draft_add_fault(struct draft *d, const struct chosen_fault *f)
{
	struct fault_spec spec = fault_entry(d->profile, d->options, f, d->rng);

	ENSURE(d->profile->targets[f->kind] >> f->node & 1);
	spec.may_exhaust_client = f->may_exhaust_client ?: f->at_clients ? EXHAUSTS_AT_LINK : EXHAUSTS_NO_CLIENT;
	if (!spec.may_exhaust_client && f->kind == kind_named("power") && (d->profile->dependencies >> f->node & 1))
		spec.may_exhaust_client = EXHAUSTS_BY_LOSS;
	snprintf(spec.id, sizeof spec.id, "%s", exhaustion_name(spec.may_exhaust_client));
	d->nadded++;
	d->restarts_left -= may_restart_node(f->kind);
	return recipe_add_fault(d->trial, &spec, f->when.time_ns);
}

void draft_add_one_of(struct draft *d, kind_set kinds, const struct trigger *given)
{
	const int kind = draft_choose_kind(d, kinds);

	if (kind >= 0 && !draft_is_full(d)) {
		const struct chosen_fault f = draft_choose_fault(d, (unsigned)kind, given);

		draft_add_fault(d, &f);
	}
}

void draft_add_for_load(struct draft *d, struct fault_spec *spec)
{
	const int64_t at_ns = profile_load_start_ns(d->profile);

	fault_spec_put(spec, "at", at_ns);
	recipe_add_fault(d->trial, spec, at_ns);
}

int64_t draft_length(const struct draft *d, unsigned kind, int64_t usual_ns)
{
	struct fault_spec spec = fault_spec_of(fault_kinds[kind].name);

	fault_spec_put(&spec, fault_kind_duration(spec.kind), usual_ns);
	fault_entry_apply_options(&spec, d->options, d->rng);
	return MIN(fault_spec_duration(&spec), 3600 * NS_PER_S);
}
