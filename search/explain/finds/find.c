#include "search/explain/finds/find.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/json_text.h"
#include "engine/threads/race.h"
#include "engine/threads/result.h"
#include "engine/threads/stall.h"
#include "judge/outcome.h"
#include "report/find/describe.h"
#include "run/result.h"
#include "run/vary/values.h"
#include "search/explain/finds/find_values.h"
#include "search/explain/finds/own_syncs.h"
#include "store/pack/folder.h"

#include <stdlib.h>
#include <string.h>

/* ---- ingredients ---- */

static unsigned ingredients_of_kind(const struct fault_kind *kind)
{
	if (fault_kind_has(kind, "downtime"))
		return INGREDIENT_RESTART | (kind->flags & KIND_DISK ? INGREDIENT_LOST_OPERATION : 0);
	if (kind->flags & KIND_ACTION)
		return INGREDIENT_ACTION;
	if (kind->flags & KIND_STALL)
		return INGREDIENT_DELAY;
	switch (kind->group) {
	case FAULT_CALLS:
		return INGREDIENT_SYSCALL;
	case FAULT_DISKS:
		return INGREDIENT_DISK_ERROR;
	case FAULT_CLOCKS:
		return INGREDIENT_CLOCK;
	default:
		return INGREDIENT_DELAY;
	}
}

static unsigned ingredients_of_fault(const struct fault_spec *fault)
{
	if (!fault_spec_is_fault(fault))
		return 0;
	return stall_is_fault(fault) ? INGREDIENT_STALL : ingredients_of_kind(fault->kind);
}

static unsigned ingredients_of_plan(const struct plan *plan)
{
	unsigned ingredients = 0;

	plan_each(entry, plan)
		if (plan_had_effect(entry))
			ingredients |= ingredients_of_fault(&entry->spec);
	return ingredients;
}

unsigned ingredients_of_run(struct trial *t)
{
	const bool switches = json_array_size(t->cfg.switches) || t->cfg.preempt != PREEMPT_OFF;
	const bool stall = stall_of(t->cfg.switches, NULL).ns > 0;

	return ingredients_of_plan(trial_applied(t)) | (switches ? INGREDIENT_SWITCH : 0) |
	       (stall ? INGREDIENT_STALL : 0);
}

void ingredients_remove(struct plan *plan, unsigned ingredients)
{
	bool *keep = xnewn(bool, plan->n + 1);

	for (size_t i = 0; i < plan->n; i++) {
		struct fault_spec *fault = &plan->v[i].spec;
		const unsigned unwanted = ingredients_of_fault(fault) & ingredients;

		keep[i] = !unwanted;
		if (unwanted == INGREDIENT_LOST_OPERATION && fault_kind_has(fault->kind, "policy")) {
			fault_spec_drop(fault, "policy|state|lose|back|disk");
			fault_spec_put_text(fault, "policy", "none-lost");
			keep[i] = true;
		}
	}
	plan_keep(plan, keep);
	free(keep);
}

unsigned find_needed_faults(const struct find *find)
{
	return find->ingredients & ~INGREDIENTS_OF_THREADS;
}

unsigned ingredients_beyond(unsigned needed, unsigned ingredients)
{
	const unsigned implied = needed & INGREDIENT_LOST_OPERATION ? INGREDIENT_RESTART : 0;

	return ingredients & ~(needed | implied | INGREDIENTS_OF_TIMING);
}

static bool is_race(const struct cause *cause)
{
	return !strcmp(cause->kind, CAUSE_RACE);
}

static void describe_avoidance(struct find *find)
{
	buf_reset(&find->avoided_by);
	avoidance_describe(&find->avoidance, &find->avoided_by);
}

static bool fires_often(const struct plan *plan)
{
	enum { FEW_FIRINGS = 5 };
	uint64_t firings = 0;

	plan_each(entry, plan)
		if (fault_spec_is_fault(&entry->spec))
			firings += fault_kind_has(entry->spec.kind, "downtime") ? entry->outcome.applied : 1;
	return firings > FEW_FIRINGS;
}

/*
 * Fills in what follows from the find's plan and causes: the sorts of fault that it needs, their severity, the length
 * of its stall, and how later runs can avoid this failure.
 */
void find_explain(struct find *find)
{
	own_syncs_keep(&find->record.causes, &find->record.plan);
	/* A power loss is both a restart and a loss of operations. The cause says which of the two matters. */
	find->ingredients = ingredients_of_plan(&find->record.plan);
	for (size_t i = 0; i < find->record.causes.n; i++) {
		const struct cause *cause = &find->record.causes.v[i];

		if (is_race(cause))
			find->ingredients |= INGREDIENT_SWITCH;
		else if (!strcmp(cause->kind, "crash"))
			find->ingredients &= ~INGREDIENT_LOST_OPERATION;
		else if (find->ingredients & INGREDIENT_LOST_OPERATION)
			find->ingredients &= ~INGREDIENT_RESTART;
	}
	find->harm = harm_of_plan(&find->record.plan);
	if (!(find->ingredients & (INGREDIENT_LOST_OPERATION | INGREDIENT_DISK_ERROR)))
		find->harm = MIN(find->harm, HARM_CRASH);
	find->is_diffuse = !find_proved_cause(find) && fires_often(&find->record.plan);
	demands_shrink(&find->demands, &find->record.plan, &find->record.causes);
	find->stall_ns = causes_stall_ns(&find->record.causes);
	find->ingredients |= find->stall_ns ? INGREDIENT_STALL : 0;
	if (find_symptom_is_cause(find)) /* its remedy would also hide other failures, such as lost writes */
		return;
	avoidance_learn(&find->avoidance, find->has_untried_remedy ? &(struct causes){} : &find->record.causes,
			&find->record.plan);
	if (!find->pin) /* a run with several actions would join this find, while a pin makes further runs to check */
		avoidance_learn_action(&find->avoidance, &find->record.plan);
	describe_avoidance(find);
}

void find_forget_race_remedy(struct find *find)
{
	if (!json_object_get(find->avoidance.remedy, "no_switch"))
		return;
	avoidance_clear(&find->avoidance);
	describe_avoidance(find);
}

void find_learn(struct find *find, const struct plan *applied)
{
	enum { OFTEN = 2, RUNS_PER_FAILURE = 20 };

	/* A script that lacks only one retry gets past most outages, and those must still be tested. */
	if (find->record.lacks_retry && find->count >= OFTEN && find->count * RUNS_PER_FAILURE >= find->last_run) {
		avoidance_learn_outage(&find->avoidance, &find->record.plan);
		avoidance_learn_outage(&find->avoidance, applied);
		describe_avoidance(find);
	}
	if (!(find->record.shrunk || find->pin) || find->avoidance.remedy || find_symptom_is_cause(find) ||
	    !(find->ingredients & INGREDIENT_RESTART) || find->ingredients & INGREDIENT_DISK_ERROR ||
	    plan_is_chain(&find->record.plan))
		return;
	avoidance_learn_only_point(&find->avoidance, applied);
	describe_avoidance(find);
}

/* ---- one find ---- */

static void list_values(struct find_lines *out, const struct trial *t)
{
	json_t *unusual = values_unusual(&t->cfg) ?: values_of_doses(&t->cfg);
	char *text = values_text(unusual);

	if (unusual)
		find_say_as(out, ROLE_SCOPE, "found with %s", text);
	free(text);
	json_decref(unusual);
}

static void list_faults(struct find_lines *out, struct trial *t)
{
	json_t *threads = threads_result(&t->res);

	find_say_injected(out, trial_applied(t), INT64_MAX, NULL);
	if (t->cfg.disk != DISK_EXT4 && t->res.disks.len)
		find_say_as(out, ROLE_SCOPE, "found with -disk %s", disk_profile_name(t->cfg.disk));
	find_say_switches(out, t->cfg.switches, threads);
	json_decref(threads);
	if (t->res.cls == CLASS_TIMEOUT && t->res.details.len) /* it is never shrunk, so only this explains it */
		find_say_each(out, ROLE_STACKS, t->res.details.data, 0);
}

struct find *find_new(const struct failure *failure, struct trial *t, const char *dir)
{
	struct find *find = xnew(struct find);

	failure_assign(&find->record.failure, failure);
	find_set_dir(find, dir);
	plan_copy(&find->record.plan, trial_applied(t));
	find->ingredients = ingredients_of_run(t);
	find->harm = harm_of_plan(&find->record.plan);
	find->demands = demands_of_run(t);
	find->index = t->index;
	find->is_unclear = outcome_unclear(&t->res);
	list_faults(&find->record.notes, t);
	list_values(&find->record.notes, t);
	return find;
}

void find_set_dir(struct find *find, const char *dir)
{
	char *copy = xstrdup(dir);

	free(find->record.dir);
	find->record.dir = copy;
	buf_reset(&find->record.command);
	folder_replay_command(&find->record.command, copy);
}

void find_suggest_dependency(struct find *find, const struct strvec *stock)
{
	plan_each(entry, &find->record.plan) {
		const char *node = plan_target(entry);
		const enum harm harm = MIN(harm_of_fault(entry), find->harm);

		if (!node || !plan_had_effect(entry) || !strvec_has(stock, node))
			continue;
		if (harm == HARM_DISK ||
		    (fault_kind_has(entry->spec.kind, "downtime") && !strcmp(node, find->record.failure.node))) {
			find_say_as(&find->record.notes, ROLE_HINT,
				    "if the recovery of this stock server is not under test, add -dependency %s", node);
			return;
		}
	}
}

void find_count(struct find *find, uint64_t run)
{
	if (find->last_run == run) /* several symptoms of one run count once */
		return;
	find->last_run = run;
	find->run = find->count++ ? MIN(find->run, run) : run;
}

bool find_has_group(const struct find *find, size_t group)
{
	for (size_t i = 0; i < find->ngroups; i++)
		if (find->groups[i] == group)
			return true;
	return false;
}

void find_add_group(struct find *find, size_t group)
{
	if (!find_has_group(find, group))
		ARRAY_APPEND(find->groups, find->ngroups, group);
}

void find_add_also(struct find *find, const char *text)
{
	if (!strvec_has(&find->also, text) && strcmp(find->record.failure.text, text) != 0)
		strvec_add(&find->also, text);
}

void find_add_test(struct find *find, const char *text)
{
	if (text && !strvec_has(&find->other_tests, text))
		strvec_add(&find->other_tests, text);
}

const struct cause *find_proved_cause(const struct find *find)
{
	for (size_t i = 0; i < find->record.causes.n; i++)
		if (find->record.causes.v[i].proved && find->record.causes.v[i].remedy)
			return &find->record.causes.v[i];
	return NULL;
}

bool find_has_proved_sync(const struct find *find)
{
	const struct cause *cause = find_proved_cause(find);

	return cause && json_object_get(cause->remedy, "durable");
}

void find_free(struct find *find)
{
	find_record_clear(&find->record);
	plan_clear(&find->listed_faults);
	strvec_clear(&find->also);
	strvec_clear(&find->other_tests);
	json_decref(find->pinned_tests);
	json_decref(find->pinned_switches);
	free(find->pin);
	map_clear(&find->refused);
	failure_clear(&find->pinned);
	avoidance_clear(&find->avoidance);
	buf_clear(&find->avoided_by);
	free(find->groups);
	free(find);
}

/* ---- two finds ---- */

bool find_shares_symptom(const struct find *a, const struct find *b)
{
	for (size_t i = 0; i < b->ngroups; i++)
		if (find_has_group(a, b->groups[i]))
			return true;
	return false;
}

bool find_needs_more_values(const struct find *a, const struct find *b)
{
	return b->record.shrunk && find_values_exceed(&a->record.causes, &b->record.causes);
}

bool find_take_if_simpler(struct find *find, struct find *other)
{
	const struct find_record own = find->record;

	if (find_is_accepted(find) || find_is_accepted(other) || other->harm > find->harm ||
	    !find_shares_symptom(find, other) || find_needs_more_values(other, find) ||
	    (!find_needs_more_values(find, other) &&
	     plan_count_faults(&other->record.plan, INT64_MAX) >= plan_count_faults(&find->record.plan, INT64_MAX)))
		return false;
	find->record = other->record;
	other->record = own;
	if (!failure_same_symptom(&own.failure, &find->record.failure))
		find_add_also(find, own.failure.text);
	find->demands = other->demands;
	find->is_diffuse = other->is_diffuse;
	find->index = other->index;
	find->stall_ns = other->stall_ns;
	return true;
}

void find_absorb(struct find *into, struct find *other)
{
	into->is_unclear &= other->is_unclear;
	if (!find_shares_symptom(into, other))
		find_add_also(into, other->record.failure.text);
	for (size_t i = 0; i < other->also.n; i++)
		find_add_also(into, other->also.v[i]);
	for (size_t i = 0; i < other->other_tests.n; i++)
		find_add_test(into, other->other_tests.v[i]);
	for (size_t i = 0; i < other->ngroups; i++)
		find_add_group(into, other->groups[i]);
	if (other->count)
		into->run = into->count ? MIN(into->run, other->run) : other->run;
	into->harm = MIN(into->harm, other->harm);
	into->count += other->count;
	into->avoided_runs += other->avoided_runs;
	into->unexplained_runs += other->unexplained_runs;
	if (!avoidance_is_empty(&other->avoidance)) {
		avoidance_merge(&into->avoidance, &other->avoidance);
		describe_avoidance(into);
	}
	find_free(other);
}

/* ---- in a journal ---- */

static json_t *text_json(const char *text)
{
	return text ? json_exact(text) : NULL;
}

json_t *find_other_tests_json(const struct find *find)
{
	json_t *tests = json_array();

	for (size_t i = 0; i < find->other_tests.n; i++)
		json_array_append_new(tests, json_string(find->other_tests.v[i]));
	return tests;
}

json_t *find_json(const struct find *find)
{
	json_t *j = find_record_json(&find->record), *also = json_array();

	for (size_t i = 0; i < find->also.n; i++)
		json_array_append_new(also, json_exact(find->also.v[i]));
	json_object_set_new(j, "other_tests", find_other_tests_json(find));
	json_object_update_new(j, json_pack("{s:i, s:i, s:I, s:I, s:o, s:o*, s:o*, s:I, s:I, s:b, s:b, s:o}", "harm",
					    (int)find->harm, "ingredients", (int)find->ingredients, "count",
					    (json_int_t)find->count, "index", (json_int_t)find->index, "also", also,
					    "pin", text_json(find->pin), "avoided_by", text_json(find->avoided_by.data),
					    "avoided_runs", (json_int_t)find->avoided_runs, "stall_ns",
					    (json_int_t)find->stall_ns, "tolerated", find->tolerated, "diffuse",
					    find->is_diffuse, "demands", demands_json(&find->demands)));
	if (find_plan(find)->n)
		json_object_set_new(j, "faults", plan_faults_json(find_plan(find), true));
	if (find->is_unclear)
		json_object_set_new(j, "unclear", json_true());
	if (find->unexplained_runs)
		json_object_set_new(j, "unexplained_runs", json_integer((json_int_t)find->unexplained_runs));
	return j;
}

static void read_text(struct buf *to, const json_t *value)
{
	char *text = json_exact_text(value);

	if (text)
		buf_adds(to, text);
	free(text);
}

struct find *find_from_json(const json_t *j)
{
	const json_t *also = json_object_get(j, "also"), *tests = json_object_get(j, "other_tests");
	const json_t *faults = json_object_get(j, "faults");
	struct find *find = xnew(struct find);

	if (!find_record_from_json(&find->record, j) ||
	    (faults && plan_faults_from_json(&find->listed_faults, faults, &(struct err){0}) < 0)) {
		find_free(find);
		return NULL;
	}
	find->ingredients = (unsigned)(uint64_t)json_number_at(j, "ingredients");
	find->harm = (enum harm)MIN((uint64_t)json_number_at(j, "harm"), (uint64_t)HARM_DISK);
	find->is_diffuse = json_is_true(json_object_get(j, "diffuse"));
	find->count = (uint64_t)json_number_at(j, "count");
	find->index = (uint64_t)json_number_at(j, "index");
	for (size_t i = 0; i < json_array_size(also); i++) {
		char *text = json_exact_text(json_array_get(also, i));

		if (text)
			find_add_also(find, text);
		free(text);
	}
	for (size_t i = 0; i < json_array_size(tests); i++)
		find_add_test(find, json_string_value(json_array_get(tests, i)));
	find->pin = json_exact_text(json_object_get(j, "pin"));
	read_text(&find->avoided_by, json_object_get(j, "avoided_by"));
	find->avoided_runs = (uint64_t)json_number_at(j, "avoided_runs");
	find->unexplained_runs = (uint64_t)json_number_at(j, "unexplained_runs");
	find->stall_ns = (int64_t)(uint64_t)json_number_at(j, "stall_ns");
	find->demands = demands_from_json(json_object_get(j, "demands"));
	find->is_unclear = json_flag_at(j, "unclear");
	find->tolerated = json_is_true(json_object_get(j, "tolerated"));
	return find;
}
