#include "search/explain/finds/signature.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "binary/code/stack.h"
#include "engine/threads/race.h"
#include "run/config/source_range.h"
#include "run/result/failed_calls.h"
#include "search/clock/clock.h"
#include "search/hunt/recipe.h"
#include "search/explain/finds/find_sites.h"
#include "search/explain/finds/find_values.h"
#include "store/pin/recorded_failure.h"
#include "symptom/anomalies.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* ---- signatures ---- */

/* Returns the conditions that follow from the faults of a run, as a set of enum condition. */
static unsigned conditions_of_faults(unsigned families, const struct plan *plan)
{
	return (families & INGREDIENT_STALL ? CONDITION_STALL : 0) |
	       (families & INGREDIENT_DISK_ERROR ? CONDITION_DISK_ERROR : 0) |
	       (plan_lasting(plan, LASTS_BEYOND_QUIET) ? CONDITION_BEYOND_QUIET : 0);
}

struct signature signature(const struct find *find)
{
	const struct find_record *record = &find->record;
	const bool is_pin = find->pinned.stored;
	struct signature s = {.failure = is_pin ? &find->pinned : &record->failure,
			      .other_keys = find->pinned_tests,
			      .switches = find->pinned_switches,
			      .groups = find->groups,
			      .ngroups = find->ngroups,
			      .causes = &record->causes,
			      /* A stall also triggers the bugs that a shorter preemption triggers. */
			      .families = find->ingredients | (find->stall_ns ? INGREDIENTS_OF_THREADS : 0),
			      .harm = find->harm,
			      .plan = find_plan(find),
			      .is_shrunk = is_pin || record->shrunk,
			      .is_minimal = is_pin || find_is_minimal(find)};

	s.has = conditions_of_faults(s.families, s.plan);
	s.needs = (s.has & CONDITION_BEYOND_QUIET) | (s.is_minimal ? s.has & CONDITION_DISK_ERROR : 0) |
		  (find->stall_ns ? CONDITION_STALL : 0) | (record->lacks_retry ? CONDITION_NO_RETRY : 0) |
		  (clock_blames_date(s.causes) ? CONDITION_DATE : 0);
	s.has |= s.needs | (s.is_shrunk ? 0 : CONDITION_NO_RETRY | CONDITION_DATE); /* only shrinking shows these */
	return s;
}

struct signature signature_of_run(struct trial *t)
{
	static const struct causes unknown;
	struct signature s = {.causes = &unknown,
			      .families = ingredients_of_run(t),
			      .harm = harm_of_plan(trial_applied(t)),
			      .plan = trial_applied(t),
			      .cfg = &t->cfg};

	s.has = conditions_of_faults(s.families, s.plan) | (recipe_stall_ns(t->user) ? CONDITION_STALL : 0) |
		(t->res.gave_up != GAVE_UP_NOT ? CONDITION_NO_RETRY : 0) | (t->cfg.usual_epoch_s ? CONDITION_DATE : 0);
	return s;
}

static bool is_stored(struct signature s)
{
	return s.failure && s.failure->stored;
}

/* ---- symptoms ---- */

bool signature_has_symptom(struct signature s, const struct failure *failure)
{
	return failure_same_symptom(s.failure, failure) || recorded_tests_have(s.other_keys, failure);
}

static bool share_symptom(struct signature earlier, struct signature later)
{
	if (!later.failure)
		return false;
	if (is_stored(earlier) && !recorded_tests_have(earlier.other_keys, later.failure) &&
	    !failure_same_assertion(earlier.failure, later.failure))
		return false;
	if (is_stored(earlier) && !anomalies_include(earlier.failure, later.failure))
		return false;
	if (!later.ngroups)
		return signature_has_symptom(earlier, later.failure);
	for (size_t i = 0; i < earlier.ngroups; i++)
		for (size_t k = 0; k < later.ngroups; k++)
			if (earlier.groups[i] == later.groups[k])
				return true;
	return false;
}

static bool symptom_is_cause(struct signature s)
{
	return s.failure && failure_names_its_cause(s.failure);
}

/* ---- fixes ---- */

/* Returns whether two races have a variable in common. The result is probable if the variables of one are unknown. */
static enum likeness compare_variables(const struct cause *a, const struct cause *b)
{
	const json_t *x = json_object_get(a->details, "variables"), *y = json_object_get(b->details, "variables");

	for (size_t i = 0; i < json_array_size(x); i++)
		for (size_t k = 0; k < json_array_size(y); k++)
			if (json_equal(json_array_get(x, i), json_array_get(y, k)))
				return LIKENESS_SAME;
	return json_array_size(x) && json_array_size(y) ? LIKENESS_DIFFERENT : LIKENESS_PROBABLE;
}

/*
 * Returns whether one remedy has made both shrunk runs pass. If only the earlier one needs -disk posix, the result is
 * false, so that a failure on a real file system is not hidden behind it. If the program `may_be_edited`, the lines
 * of a remedy may now hold a race on another variable.
 */
static bool share_remedy(const struct cause *earlier, const struct cause *later, bool may_be_edited)
{
	if (may_be_edited && compare_variables(earlier, later) == LIKENESS_DIFFERENT)
		return false;
	return earlier->key && later->key && earlier->proved && later->proved &&
	       json_equal(earlier->remedy, later->remedy) && (!earlier->needs_posix || later->needs_posix);
}

/* Returns whether a sync was enough for the runs like the earlier one, but not for those like the later one. */
static bool needs_more(const struct cause *earlier, const struct cause *later)
{
	return later->is_unverified && !earlier->is_unverified && json_object_get(later->remedy, "durable");
}

bool signature_shares_fix(struct signature earlier, struct signature later)
{
	if (symptom_is_cause(earlier) || symptom_is_cause(later))
		return false;
	for (size_t i = 0; i < earlier.causes->n; i++)
		for (size_t k = 0; k < later.causes->n; k++)
			if (share_remedy(&earlier.causes->v[i], &later.causes->v[k], is_stored(earlier)) &&
			    (share_symptom(earlier, later) || !needs_more(&earlier.causes->v[i], &later.causes->v[k])))
				return true;
	/* One mishandled error can show in many ways. If the symptoms differ, the stacks must match too. */
	return failed_calls_alike(earlier.causes, later.causes, !share_symptom(earlier, later));
}

/* ---- places ---- */

static const char *const sides[] = {"parked", "other"}; /* of a race, in its details */

/* Returns whether the cause has a place: the lines of a race, the rules of a sync, or the I/O that a tick delays. */
static bool is_located(const struct cause *cause)
{
	return cause->key || json_object_get(json_object_get(cause->details, "parked"), "source");
}

bool signature_is_located(struct signature s)
{
	for (size_t i = 0; i < s.causes->n; i++)
		if (is_located(&s.causes->v[i]))
			return true;
	return false;
}

/* Returns the length of a function's name without Go's suffix for closures, whose numbers a new subtest changes. */
static size_t function_length(const char *name)
{
	for (const char *closure = name; (closure = strstr(closure, ".func")); closure++)
		if (isdigit((unsigned char)closure[strlen(".func")]))
			return (size_t)(closure - name);
	return strlen(name);
}

/*
 * Returns whether either side of the race is in the function and source file that `place` names. `place` is a side of
 * another race or a context switch, both of which have the members "source" and "function".
 */
static bool has_side_in(const struct cause *race, const json_t *place)
{
	const char *function = json_text_at(place, "function");
	const size_t n = function_length(function);

	for (size_t i = 0; n && i < ARRAY_LEN(sides); i++) {
		const json_t *side = json_object_get(race->details, sides[i]);
		const char *own = json_text_at(side, "function");

		if (function_length(own) == n && !strncmp(own, function, n) &&
		    !strcmp(basename(json_text_at(side, "source")), basename(json_text_at(place, "source"))))
			return true;
	}
	return false;
}

/* Returns whether a side of one race is on the same source line as a side of the other. */
static bool shares_line(const struct cause *a, const struct cause *b)
{
	for (size_t i = 0; i < ARRAY_LEN(sides); i++)
		for (size_t k = 0; k < ARRAY_LEN(sides); k++) {
			const json_t *x = json_object_get(a->details, sides[i]),
				     *y = json_object_get(b->details, sides[k]);

			if (json_count_at(x, "line") && json_count_at(x, "line") == json_count_at(y, "line") &&
			    !strcmp(basename(json_text_at(x, "source")), basename(json_text_at(y, "source"))))
				return true;
		}
	return false;
}

/* Returns whether `j` holds, at any depth, a stack frame with the switch's source file and offset in its function. */
static bool has_frame_at(json_t *j, const json_t *context_switch)
{
	const char *source = basename(json_text_at(j, "source")), *name;
	bool has = *source && !strcmp(source, basename(json_text_at(context_switch, "source"))) &&
		   json_count_at(j, "offset") && json_count_at(j, "offset") == json_count_at(context_switch, "offset");
	json_t *member;

	for (size_t i = 0; i < json_array_size(j); i++)
		has = has || has_frame_at(json_array_get(j, i), context_switch);
	json_object_foreach(j, name, member) has = has || has_frame_at(member, context_switch);
	return has;
}

/*
 * Returns whether the race involves an instruction at which the stored run has a switch. An instruction keeps its
 * offset when its function moves, so this tells a moved race from another one in the same function.
 */
static bool has_stored_instruction(struct signature stored, const struct cause *race)
{
	for (size_t i = 0; i < json_array_size(stored.switches); i++)
		if (has_frame_at(json_object_get(race->details, "holds"), json_array_get(stored.switches, i)))
			return true;
	return false;
}

static bool names_function(const struct cause *race)
{
	return *json_text_at(json_object_get(race->details, "parked"), "function");
}

/* Returns whether the remedy of the race `then` forbids a switch where the race `now` is preempted. */
static bool remedy_covers(const struct cause *then, const struct cause *now)
{
	const json_t *parked = json_object_get(now->details, "parked");
	struct stack_frame at = {.function = xstrdup(json_text_at(parked, "function")),
				 .managed = true, /* the name is already as a report prints it */
				 .source = xstrdup(json_text_at(parked, "source")),
				 .line = (int)json_number_at(parked, "line")};
	const json_t *ranges = json_object_get(then->remedy, "no_switch");
	const bool covers = source_ranges_check(ranges, &(struct err){0}) == 0 && source_ranges_contain(ranges, &at);

	free(at.function);
	free(at.source);
	return covers;
}

/*
 * Compares two located causes, of which `then` belongs to `earlier`. The lines of a stored race may have moved. It is
 * then still the same if it has kept its functions, a variable and an instruction, and probably the same if it has kept
 * one function. Its former lines may now hold another race, which has other variables or functions.
 */
static enum likeness compare_place(struct signature earlier, const struct cause *then, const struct cause *now)
{
	const json_t *other = json_object_get(then->details, "other");
	const bool keeps_parked = has_side_in(now, json_object_get(then->details, "parked"));
	const bool keeps_other = has_side_in(now, other);
	bool keeps_function = keeps_parked || keeps_other;

	if (is_stored(earlier) && compare_variables(then, now) == LIKENESS_DIFFERENT)
		return LIKENESS_DIFFERENT;
	if (cause_shares_place(then, now))
		return is_stored(earlier) && names_function(then) && names_function(now) && !keeps_function
			       ? LIKENESS_PROBABLE
			       : LIKENESS_SAME;
	/* A tick can hit any syscall of a race, but another line of its function may as well belong to another race. */
	if (!then->key || !now->key)
		return !keeps_function          ? LIKENESS_DIFFERENT
		       : shares_line(then, now) ? LIKENESS_SAME
						: LIKENESS_PROBABLE;
	/* Pins up to 0.5.0 name the function of a race only in their switches. */
	for (size_t i = 0; !then->details && i < json_array_size(earlier.switches); i++)
		keeps_function |= has_side_in(now, json_array_get(earlier.switches, i));
	if (!is_stored(earlier) || !keeps_function)
		return LIKENESS_DIFFERENT;
	if (remedy_covers(then, now))
		return LIKENESS_SAME;
	if (keeps_parked && (keeps_other || !json_object_size(other)) && has_stored_instruction(earlier, now))
		return compare_variables(then, now);
	return MIN(compare_variables(then, now), LIKENESS_PROBABLE);
}

/*
 * Returns the likeness of the two most alike located causes. With `by_variable`, races on different variables differ
 * even if they share a line.
 */
static enum likeness compare_places(struct signature earlier, struct signature later, bool by_variable)
{
	enum likeness best = LIKENESS_DIFFERENT;

	for (size_t i = 0; i < earlier.causes->n; i++)
		for (size_t k = 0; k < later.causes->n; k++) {
			const struct cause *then = &earlier.causes->v[i], *now = &later.causes->v[k];

			if (is_located(then) && is_located(now) &&
			    !(by_variable && compare_variables(then, now) == LIKENESS_DIFFERENT))
				best = MAX(best, compare_place(earlier, then, now));
		}
	return best;
}

bool signature_has_cause(struct signature s)
{
	return signature_is_located(s) || failed_calls_of(s.causes);
}

bool signature_shares_cause(struct signature earlier, struct signature later)
{
	return signature_shares_fix(earlier, later) || compare_places(earlier, later, true) != LIKENESS_DIFFERENT;
}

/* ---- needs ---- */

bool signature_rules_out(struct signature earlier, struct signature later)
{
	return earlier.needs & ~later.has & CONDITION_DISK_ERROR ||
	       (earlier.is_minimal && sites_lack_action(earlier.plan, later.plan));
}

/* Returns whether `later` lacks a condition, an action or a value of -vary that `earlier` needs. */
static bool lacks_condition(struct signature earlier, struct signature later)
{
	if (earlier.needs & ~later.has || signature_rules_out(earlier, later))
		return true;
	if (later.cfg && (find_values_lack(earlier.causes, later.cfg, is_stored(earlier)) ||
			  (!later.failure && clock_precedes_expiry(earlier.causes, later.cfg->epoch_s))))
		return true;
	return !is_stored(earlier) && later.is_shrunk && find_values_exceed(earlier.causes, later.causes);
}

/* An unshrunk find may not need its worst fault, so it is harsher only if its faults are not mild and `harm` is. */
bool signature_is_harsher(struct signature s, enum harm harm)
{
	if (is_stored(s) && harm == HARM_ABRUPT_STOP && s.harm == HARM_CRASH)
		return false; /* to the program, an unhandled SIGTERM is the same as the pinned crash */
	return s.is_shrunk ? harm < s.harm : harm <= HARM_MILD && s.harm > HARM_MILD;
}

/* Returns whether `later` has milder faults than `earlier` needs, or only faults of other families. */
static bool lacks_faults(struct signature earlier, struct signature later)
{
	return signature_is_harsher(earlier, later.harm) ||
	       (earlier.families && later.families && !(earlier.families & later.families));
}

/* Returns whether `later` has a family of faults, a message, a file, an action or a date that `earlier` does not. */
static bool has_other_faults(struct signature earlier, struct signature later)
{
	return ingredients_beyond(earlier.families, later.families) || sites_differ(earlier.plan, later.plan) ||
	       later.needs & ~earlier.needs & (CONDITION_DATE | CONDITION_BEYOND_QUIET);
}

bool signature_fits(struct signature earlier, struct signature run)
{
	return !lacks_condition(earlier, run) && !lacks_faults(earlier, run) && (run.families || !earlier.families);
}

/* ---- the comparison ---- */

static bool has_proved_sync(struct signature s)
{
	for (size_t i = 0; i < s.causes->n; i++)
		if (s.causes->v[i].proved && json_object_get(s.causes->v[i].remedy, "durable"))
			return true;
	return false;
}

bool signature_needs_proof(struct signature earlier, struct signature run)
{
	return signature_is_located(earlier) || earlier.families & ~INGREDIENTS_OF_THREADS ||
	       has_other_faults(earlier, run);
}

/* Returns whether the signature has a race or a missing sync, whose place says more than the place of a tick. */
static bool has_keyed_cause(struct signature s)
{
	for (size_t i = 0; i < s.causes->n; i++)
		if (s.causes->v[i].key)
			return true;
	return false;
}

/* Compares two failures with one symptom by their faults. */
static enum likeness compare_faults(struct signature earlier, struct signature later)
{
	const unsigned faults = earlier.families & ~INGREDIENTS_OF_THREADS;

	/* A missing sync is always named. A race need not be, because the scheduler alone can trigger it. */
	if (has_proved_sync(earlier) || lacks_faults(earlier, later))
		return LIKENESS_DIFFERENT;
	if (has_other_faults(earlier, later))
		return earlier.is_minimal && later.is_minimal ? LIKENESS_DIFFERENT : LIKENESS_PROBABLE;
	if (later.is_shrunk ? faults && !(faults & later.families) : signature_needs_proof(earlier, later))
		return LIKENESS_PROBABLE;
	return LIKENESS_SAME;
}

/* Compares two failures with one symptom: by their conditions, then by their places, and else by their faults. */
static enum likeness compare_explanations(struct signature earlier, struct signature later)
{
	enum likeness by_place;

	if (lacks_condition(earlier, later))
		return LIKENESS_DIFFERENT;
	if (!signature_is_located(earlier) || !signature_is_located(later))
		return compare_faults(earlier, later);
	by_place = compare_places(earlier, later, false);
	if (has_keyed_cause(earlier) && has_keyed_cause(later))
		return by_place;
	/* A tick may only set the timing of a fault, so the faults must agree too. A switch can stand in for it. */
	earlier.families |= INGREDIENT_SWITCH;
	later.families |= INGREDIENT_SWITCH;
	return MIN(by_place, compare_faults(earlier, later));
}

enum likeness signature_compare(struct signature earlier, struct signature later)
{
	ENSURE(earlier.failure && later.failure && !is_stored(later));
	if (symptom_is_cause(earlier))
		return failure_same_symptom(earlier.failure, later.failure) ? LIKENESS_SAME : LIKENESS_DIFFERENT;
	return MAX(share_symptom(earlier, later) ? compare_explanations(earlier, later) : LIKENESS_DIFFERENT,
		   signature_shares_fix(earlier, later) ? LIKENESS_PROBABLE : LIKENESS_DIFFERENT);
}
