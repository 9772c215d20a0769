#include "search/hunt/recipe.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/text.h"
#include "engine/threads/result.h"
#include "engine/threads/stall.h"
#include "judge/giving_up.h"
#include "run/config/plan/setup_time.h"
#include "run/config/switch_spec.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { CPUS_MAX = 64 };

void recipe_init(struct recipe *t, const struct run_config *base, uint64_t seed)
{
	*t = (struct recipe){.seed = seed, .sched = base->sched, .disk = base->disk, .cpus = base->cpus};
	if (base->faults)
		plan_copy_scope(&t->plan, &base->faults->plan);
	t->options = json_object();
	t->held = json_array();
}

void recipe_set_plan(struct recipe *t, const struct plan *faults)
{
	plan_truncate(&t->plan, 0);
	plan_each(entry, faults)
		plan_append_copy(&t->plan, entry);
}

void recipe_repeat(struct recipe *t, uint64_t seed, int64_t until_ns)
{
	ENSURE(!t->generators);
	t->seed = seed;
	t->from_ns = until_ns;
	t->repeats = true;
	t->start.is_own = false;
}

bool recipe_is_mixed(const struct recipe *t)
{
	return t->generators & (t->generators - 1);
}

/*
 * Adds the fault under an id that has the trial's number. A fault's own random choices depend on its id, so two trials
 * must not share one.
 */
const char *recipe_add_fault(struct recipe *t, struct fault_spec *spec, int64_t time_ns)
{
	char prefix[48];

	snprintf(prefix, sizeof prefix, "%.24s-%" PRIu64, *spec->id ? spec->id : spec->kind->name, t->number);
	snprintf(spec->id, sizeof spec->id, "%s-%u", prefix, (unsigned)t->plan.n + 1);
	if (plan_lookup(&t->plan, spec->id)) /* a plan from the corpus may have this id already */
		plan_name(&t->plan, spec, prefix);
	if (!t->first_fault_ns || time_ns < t->first_fault_ns)
		t->first_fault_ns = MAX(time_ns, (int64_t)1);
	if (!t->recovery_ns && fault_kind_restarts_nodes(spec->kind))
		t->recovery_ns = MAX(time_ns, (int64_t)1) + MIN(fault_spec_duration(spec), 3600 * NS_PER_S);
	return plan_insert(&t->plan, t->plan.n, spec)->spec.id;
}

void recipe_configure(struct recipe *t, struct run_config *cfg)
{
	for (size_t i = t->plan.n; i--;)
		if (fault_spec_check(&t->plan.v[i].spec, &(struct err){0}) < 0)
			plan_remove(&t->plan, i);
	fault_config_view(&t->faults, &t->plan);
	cfg->faults = &t->faults;
	cfg->seed = t->seed;
	cfg->sched = t->sched;
	cfg->disk = t->disk;
	cfg->cpus = t->cpus;
}

void recipe_count_from_setup(struct recipe *t, size_t first, int64_t from_ns, int64_t end_ns)
{
	for (size_t i = first; i < t->plan.n; i++) {
		struct fault_spec *timed = &t->plan.v[i].spec, moved;

		if (timed->at_ns == VCLOCK_NEVER || timed->at_ns < from_ns || fault_kind_has(timed->kind, "seed"))
			continue;
		fault_spec_copy(&moved, timed);
		moved.at_ns = VCLOCK_NEVER;
		moved.trigger = (struct fault_trigger){.type = TRIGGER_EVENT, .text = xstrdup(SETUP_EVENT)};
		fault_spec_put(&moved, "lag", (MAX(timed->at_ns - end_ns, (int64_t)0) / NS_PER_US + 1) * NS_PER_US);
		if (fault_spec_check(&moved, &(struct err){0}) < 0) { /* the kind cannot be triggered by an event */
			fault_spec_clear(&moved);
			continue;
		}
		fault_spec_clear(timed);
		*timed = moved;
	}
}

json_t *recipe_hold(struct recipe *t, json_t *value)
{
	json_array_append_new(t->held, value);
	return value;
}

void recipe_add_switches(struct recipe *t, json_t *more, struct run_config *cfg)
{
	json_t *all = recipe_hold(t, json_is_array(cfg->switches) ? json_copy(cfg->switches) : json_array());

	json_array_extend(all, more);
	while (json_array_size(all) > SWITCHES_MAX)
		json_array_remove(all, SWITCHES_MAX);
	if (switches_check(all, &(struct err){0}) == 0)
		cfg->switches = all;
}

int64_t recipe_stall_ns(const struct recipe *t)
{
	return MAX(stall_ns_of(json_object_get(t->options, "stall")), stall_of(NULL, &t->plan).ns);
}

int64_t recipe_room_for_stall(const struct recipe *t, int64_t most_ns)
{
	static const char *const lists[] = {"switches", "watches", "noise"};
	double left_ns = recipe_stall_ns(t) ? 0 : (double)most_ns;

	/* A pause or slowness that follows another fault is the stall of move_add_stall(). */
	plan_each(entry, &t->plan)
		if (!strcmp(entry->spec.kind->name, "late-timer") ||
		    ((!strcmp(entry->spec.kind->name, "pause") || !strcmp(entry->spec.kind->name, "slow")) &&
		     entry->spec.trigger.type == TRIGGER_START_OF))
			return 0;
	for (size_t i = 0; i < ARRAY_LEN(lists); i++) {
		const json_t *list = json_object_get(t->options, lists[i]);

		for (size_t k = 0; k < json_array_size(list); k++) {
			const json_t *spec = json_array_get(list, k);
			const int64_t more = MAX(json_count_at(spec, "last_pass") - json_count_at(spec, "pass"), 0);

			left_ns -= (double)json_count_at(spec, "hold_ns") * (double)(1 + more);
		}
	}
	return left_ns < (double)most_ns && left_ns <= STALL_LEAST_NS ? 0 : (int64_t)left_ns;
}

bool recipe_enlarges_load(const struct recipe *t)
{
	plan_each(entry, &t->plan)
		if (entry->spec.kind->effects[0] == EFFECT_LOADS_LENGTHENED ||
		    (entry->spec.kind->effects[0] == EFFECT_LOADS_CHANGED && fault_spec_number(&entry->spec, "times")))
			return true;
	return false;
}

unsigned recipe_growth(const struct recipe *t, int64_t load_ns)
{
	enum { GROWTH_MAX = 100000 };
	int64_t added_ns = 0, times = 1;

	plan_each(entry, &t->plan) {
		if (entry->spec.kind->effects[0] == EFFECT_LOADS_LENGTHENED)
			added_ns = MAX(added_ns, fault_spec_number(&entry->spec, "by"));
		else if (entry->spec.kind->effects[0] == EFFECT_LOADS_CHANGED)
			times = MAX(times, fault_spec_number(&entry->spec, "times"));
		else if (fault_is_long_outage(&entry->spec))
			added_ns = MAX(added_ns, fault_spec_duration(&entry->spec));
	}
	return (unsigned)MIN((double)times * (1 + (double)added_ns / (double)MAX(load_ns, NS_PER_MS)),
			     (double)GROWTH_MAX);
}

bool recipe_has_stalled(const struct recipe *t, const struct run_result *res)
{
	const struct stall stall = stall_of(t->stall_switches, &t->plan);
	json_t *threads;
	bool held;

	if (stall.fault)
		return t->applied && plan_had_effect(plan_lookup(t->applied, stall.fault->id));
	if (!stall.ns)
		return false;
	threads = threads_result(res);
	held = threads_switch_fired(threads, stall.index);
	json_decref(threads);
	return held;
}

uint64_t recipe_own_calls(const struct recipe *t, const struct run_result *res)
{
	return res->calls - MIN(t->start.shared_calls, res->calls);
}

json_t *recipe_json(const struct recipe *t)
{
	return json_pack("{s:o, s:s, s:s, s:i, s:o, s:O}", "seed", json_sprintf("%" PRIu64, t->seed), "sched",
			 sched_policy_name(t->sched), "disk", disk_profile_name(t->disk), "cpus", (int)t->cpus,
			 "faults", plan_faults_json(&t->plan, true), "options", t->options);
}

bool recipe_from_json(struct recipe *t, const json_t *j)
{
	const char *seed, *sched, *disk;
	json_t *faults, *options;
	struct recipe read = {0};
	struct err e = {0};
	bool valid;
	int cpus;

	if (json_unpack((json_t *)(uintptr_t)j, "{s:s, s:s, s:s, s:i, s:o, s:o}", "seed", &seed, "sched", &sched,
			"disk", &disk, "cpus", &cpus, "faults", &faults, "options", &options) < 0 ||
	    parse_u64(seed, &read.seed, &e) < 0 || !sched_policy_parse(sched, &read.sched) ||
	    !disk_profile_parse(disk, &read.disk) || cpus < 1 || cpus > CPUS_MAX || !json_is_object(options))
		return false;
	valid = plan_faults_from_json(&read.plan, faults, &e) == 0;
	if (valid) {
		t->seed = read.seed;
		t->sched = read.sched;
		t->disk = read.disk;
		t->cpus = (unsigned)cpus;
		recipe_set_plan(t, &read.plan);
		json_decref(t->options);
		t->options = json_copy(options);
	}
	plan_clear(&read.plan);
	return valid;
}

void recipe_clear(struct recipe *t)
{
	json_decref(t->options);
	json_decref(t->held);
	free(t->state);
	values_env_clear(&t->values);
	plan_clear(&t->plan);
	*t = (struct recipe){0};
}
