#include "search/triage/identity.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "engine/threads/race.h"
#include "run/result/failed_calls.h"
#include "search/clock/clock.h"
#include "search/triage/find_sites.h"
#include "store/pin/recorded_failure.h"

#include <string.h>

/* ---- pins and tolerated finds ---- */

/*
 * Returns whether one pin file of -known has matched both failures. Only the hunt that found them could test that with
 * runs.
 */
static bool have_same_pin(const struct identity *earlier, const struct identity *later)
{
	return earlier->find->pin && later->find->pin && !strcmp(earlier->find->pin, later->find->pin);
}

static bool either_has_pin(const struct identity *earlier, const struct identity *later)
{
	return earlier->find->pin || later->find->pin;
}

/*
 * Returns whether both failures are tolerated (they do not fail the command), and either neither needs a stall, or they
 * have the same text and the later stall is at least as long.
 */
static bool are_tolerated_alike(const struct identity *earlier, const struct identity *later)
{
	const struct find *a = earlier->find, *b = later->find;

	return a->tolerated && b->tolerated && !a->stall_ns == !b->stall_ns && a->stall_ns <= b->stall_ns &&
	       (!a->stall_ns || !strcmp(earlier->failure->text, later->failure->text));
}

/*
 * Returns whether either failure is known from a pin, tolerated, or a match of -until-output, and so does not fail the
 * command.
 */
static bool either_is_no_failure(const struct identity *earlier, const struct identity *later)
{
	return !find_fails_command(earlier->find) || !find_fails_command(later->find);
}

static bool only_earlier_is_tolerated(const struct identity *earlier, const struct identity *later)
{
	return earlier->find->tolerated && !later->find->tolerated;
}

/* ---- symptoms ---- */

/* Returns whether both failures are undone reads. One option accepts all of those, so they form one find. */
static bool both_are_undone_reads(const struct identity *earlier, const struct identity *later)
{
	return failure_is_undone_read(earlier->failure) && failure_is_undone_read(later->failure);
}

static bool earlier_is_undone_read(const struct identity *earlier, const struct identity *later)
{
	return failure_is_undone_read(earlier->failure);
}

/*
 * Returns whether the later failure is an undone read. -known skips this rule, because the pins of releases up to 0.7.0
 * have another symptom for such a failure, and must still match it.
 */
static bool later_is_undone_read(const struct identity *earlier, const struct identity *later)
{
	return failure_is_undone_read(later->failure);
}

bool identity_has_symptom(const struct identity *pin, const struct failure *failure)
{
	return failure_same_symptom(pin->failure, failure) || recorded_tests_have(pin->other_tests, failure);
}

static bool has_stored_symptom(const struct identity *earlier, const struct identity *later)
{
	return later->failure && identity_has_symptom(earlier, later->failure);
}

/*
 * Returns whether the later symptom looks like the stored one after an edit has added a log line or renamed the test.
 * That is no proof, so it may fail a retest, but must not make a failure known.
 */
static bool has_edited_symptom(const struct identity *earlier, const struct identity *later)
{
	return later->failure && (failure_has_last_line_of(earlier->failure, later->failure) ||
				  failure_is_regrouped(earlier->failure, later->failure));
}

/* Returns whether no symptom that the hunt has assigned to one of the two finds belongs to the other too. */
static bool share_no_symptom(const struct identity *earlier, const struct identity *later)
{
	return !find_shares_symptom(earlier->find, later->find);
}

/* Returns whether the symptoms that the two failures are reported with differ. Their further symptoms do not count. */
static bool main_symptoms_differ(const struct identity *earlier, const struct identity *later)
{
	return !failure_same_symptom(earlier->failure, later->failure);
}

static bool assertions_differ(const struct identity *earlier, const struct identity *later)
{
	return !failure_same_assertion(earlier->failure, later->failure);
}

/*
 * Returns whether the earlier failure, a pin, has a verdict but no symptom, because the release that wrote it did not
 * record symptoms yet.
 */
static bool pin_has_no_symptom(const struct identity *earlier, const struct identity *later)
{
	return !earlier->failure->symptom;
}

/* ---- causes ---- */

/* Returns whether `holds` is true for some cause of `a` and some cause of `b`. Causes without a key are skipped. */
static bool any_pair(const struct identity *a, const struct identity *b,
		     bool (*holds)(const struct cause *x, const struct cause *y))
{
	for (size_t i = 0; i < a->causes->n; i++)
		for (size_t k = 0; k < b->causes->n; k++)
			if (a->causes->v[i].key && b->causes->v[k].key && holds(&a->causes->v[i], &b->causes->v[k]))
				return true;
	return false;
}

/*
 * Returns whether one remedy has made both shrunk runs pass. Equal keys would not be enough, because a shrunk run may
 * keep a context switch that only sets the timing, and so name the lines of another bug. If only `x` needs -disk posix,
 * the result is false, so that a failure on a real file system is not hidden behind it.
 */
static bool are_proved_alike(const struct cause *x, const struct cause *y)
{
	return x->proved && y->proved && json_equal(x->remedy, y->remedy) && (!x->needs_posix || y->needs_posix);
}

static bool share_proved_remedy(const struct identity *earlier, const struct identity *later)
{
	return any_pair(earlier, later, are_proved_alike);
}

/*
 * Returns whether neither failure is known or tolerated, and both need the same syscalls to fail. One mishandled error
 * can show in many ways. If the symptoms differ, the stacks of the syscalls must match too.
 */
static bool share_failed_syscalls(const struct identity *earlier, const struct identity *later)
{
	return !find_is_accepted(earlier->find) && !find_is_accepted(later->find) &&
	       failed_calls_alike(earlier->causes, later->causes, share_no_symptom(earlier, later));
}

/*
 * Returns whether the causes of the two failures name a common source location of a race, or a common rule of -durable.
 */
static bool causes_share_place(const struct identity *earlier, const struct identity *later)
{
	return any_pair(earlier, later, cause_shares_place);
}

static bool has_keyed_cause(const struct causes *causes)
{
	for (size_t i = 0; i < causes->n; i++)
		if (causes->v[i].key)
			return true;
	return false;
}

/*
 * Returns whether each of the two failures has a cause that can be identified: a race with a known location, or a
 * missing sync.
 */
static bool both_have_keyed_causes(const struct identity *earlier, const struct identity *later)
{
	return has_keyed_cause(earlier->causes) && has_keyed_cause(later->causes);
}

/*
 * Returns whether the earlier failure has a remedy that made its run pass, and that is not for a race. Triage has
 * already tried that remedy on the later run without success, which rules out a missing sync. It does not rule out a
 * race, which the scheduler can also trigger without a forced switch.
 */
static bool earlier_has_proved_sync(const struct identity *earlier, const struct identity *later)
{
	const struct cause *proved = find_proved_cause(earlier->find);

	return proved && strcmp(proved->kind, CAUSE_RACE) != 0;
}

/* Returns the length of a function's name without Go's suffix for closures, whose numbers a new subtest changes. */
static size_t function_length(const char *name)
{
	const char *closure = strstr(name, ".func");

	return closure ? (size_t)(closure - name) : strlen(name);
}

/*
 * Returns whether either side of the race is in the function and source file that `place` names. `place` is a side of
 * another race or a context switch, both of which have the members "source" and "function".
 */
static bool has_side_in(const struct cause *race, const json_t *place)
{
	static const char *const sides[] = {"parked", "other"};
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

/* Returns whether two races have a variable in common, or the variables of one are unknown. */
static bool may_share_variable(const struct cause *a, const struct cause *b)
{
	const json_t *x = json_object_get(a->details, "variables"), *y = json_object_get(b->details, "variables");

	for (size_t i = 0; i < json_array_size(x); i++)
		for (size_t k = 0; k < json_array_size(y); k++)
			if (json_equal(json_array_get(x, i), json_array_get(y, k)))
				return true;
	return !json_array_size(x) || !json_array_size(y);
}

/*
 * Returns whether `now` can be the stored race after an edit. One side must have kept its line or its function, and the
 * variables must not differ. Pins up to 0.5.0 name the function only in their switches.
 */
static bool is_edited_race(const struct cause *stored, const json_t *switches, const struct cause *now)
{
	bool same = cause_shares_place(stored, now) || has_side_in(now, json_object_get(stored->details, "parked")) ||
		    has_side_in(now, json_object_get(stored->details, "other"));

	for (size_t i = 0; !stored->details && i < json_array_size(switches); i++)
		same |= has_side_in(now, json_array_get(switches, i));
	return same && may_share_variable(stored, now);
}

/*
 * Returns whether the later failure has the same missing sync as the earlier, stored one, or the same race, which an
 * edit may have moved.
 */
static bool has_stored_cause(const struct identity *earlier, const struct identity *later)
{
	for (size_t i = 0; i < earlier->causes->n; i++)
		for (size_t k = 0; k < later->causes->n; k++) {
			const struct cause *stored = &earlier->causes->v[i], *now = &later->causes->v[k];

			if (!stored->key || !now->key || strcmp(stored->kind, now->kind) != 0)
				continue;
			if (!strcmp(now->kind, CAUSE_RACE) ? is_edited_race(stored, earlier->switches, now)
							   : now->places.n && !strcmp(stored->key, now->key))
				return true;
		}
	return false;
}

/* ---- values, dates and stalls ---- */

static bool run_lacks_pinned_values(const struct identity *earlier, const struct identity *later)
{
	return find_needs_other_values(earlier->find, later->cfg);
}

static bool earlier_needs_more_values(const struct identity *earlier, const struct identity *later)
{
	return find_needs_more_values(earlier->find, later->find);
}

/* Returns whether exactly one of the two failures needs a certain date, and the other needs a fault. */
static bool need_date_and_fault(const struct identity *earlier, const struct identity *later)
{
	const bool earlier_needs_date = clock_blames_date(earlier->causes);

	return earlier_needs_date != clock_blames_date(later->causes) &&
	       find_needed_faults(earlier_needs_date ? later->find : earlier->find);
}

static bool both_need_stall(const struct identity *earlier, const struct identity *later)
{
	return earlier->find->stall_ns && later->find->stall_ns;
}

/*
 * Returns whether the earlier failure needs a stall. A failure without a stall must not be hidden behind such a find.
 */
static bool earlier_needs_stall(const struct identity *earlier, const struct identity *later)
{
	return earlier->find->stall_ns;
}

/*
 * Returns whether the later failure needs a stall, and the earlier one needs at most context switches. A stall also
 * triggers the bugs that a shorter preemption triggers.
 */
static bool stall_follows_switches(const struct identity *earlier, const struct identity *later)
{
	return later->find->stall_ns && !(earlier->find->ingredients & ~INGREDIENT_SWITCH);
}

/* ---- faults ---- */

static bool pin_needs_fault(const struct identity *earlier, const struct identity *later)
{
	return find_needed_faults(earlier->find);
}

/*
 * Returns whether the earlier failure, a pin, has no remedy, and the later failure needs a fault at another message or
 * file. Either the plans show that, or the runs of triage_accepts() have shown it.
 */
static bool needs_other_site(const struct identity *earlier, const struct identity *later)
{
	const struct find *pin = earlier->find;

	return !pin->avoidance.remedy &&
	       (pin->refused == later->find->index + 1 || sites_differ(&pin->record.plan, &later->find->record.plan));
}

/*
 * Returns whether the earlier failure is only due to a driver that does not retry, and shrinking has shown that the
 * later one is not.
 */
static bool only_earlier_lacks_retry(const struct identity *earlier, const struct identity *later)
{
	return earlier->find->record.lacks_retry && !later->find->record.lacks_retry && later->find->record.shrunk;
}

/* Returns whether exactly one of the two failures has a fault with lasts=beyond-quiet. */
static bool only_one_is_beyond_quiet(const struct identity *earlier, const struct identity *later)
{
	return find_is_beyond_quiet(earlier->find) != find_is_beyond_quiet(later->find);
}

static bool later_lacks_disk_error(const struct identity *earlier, const struct identity *later)
{
	return find_needs_absent_disk_error(earlier->find, later->find->ingredients);
}

static bool later_is_milder(const struct identity *earlier, const struct identity *later)
{
	return find_is_harsher(earlier->find, later->find->harm);
}

/*
 * Returns whether the later failure has a sort of fault that the earlier one, a pin, does not need, or is not known to
 * need any sort that the pin needs. An unshrunk find lists all sorts of fault that its run had, so it cannot show that
 * it needs any.
 */
static bool needs_other_faults(const struct identity *earlier, const struct identity *later)
{
	const unsigned needed = find_needed_faults(earlier->find);

	return find_foreign_faults(earlier->find, later->find->ingredients) ||
	       (needed && !(later->find->record.shrunk && (later->find->ingredients & needed)));
}

/*
 * Returns whether both failures need faults or switches, but have no sort of them (enum ingredient) in common, as when
 * one needs a restart and the other a delay.
 */
static bool share_no_family(const struct identity *earlier, const struct identity *later)
{
	const unsigned a = earlier->find->ingredients, b = later->find->ingredients;

	return a && b && !(a & b);
}

/* ---- the rounds of simrun flaky ---- */

static bool is_likely(const struct identity *id)
{
	return id->flaky.rating.likelihood == LIKELIHOOD_LIKELY;
}

static bool only_one_is_reported(const struct identity *earlier, const struct identity *later)
{
	return earlier->flaky.is_reported != later->flaky.is_reported;
}

/*
 * Returns whether both failures have the same symptom and are rated as likely to occur in native test runs, and
 * shrinking the earlier one found no cause. The later one is another chance to find it.
 */
static bool retries_missing_cause(const struct identity *earlier, const struct identity *later)
{
	return earlier->find->record.shrunk && !earlier->causes->n && is_likely(earlier) && is_likely(later) &&
	       !main_symptoms_differ(earlier, later);
}

static bool earlier_is_unisolated(const struct identity *earlier, const struct identity *later)
{
	return earlier->flaky.is_unisolated;
}

/*
 * Returns whether the later failure is not the one that `simrun flaky -failed` looks for, and only repeats the
 * assertion of an earlier find. It returns false if the later failure is rated as likely to occur in native test runs,
 * and the earlier one is not.
 */
static bool repeats_unreported(const struct identity *earlier, const struct identity *later)
{
	return later->flaky.repeats_unreported && (!is_likely(later) || is_likely(earlier));
}

/*
 * Returns whether neither failure is rated as likely to occur in native test runs, and both have the same rating for
 * the same reason.
 */
static bool are_unlikely_alike(const struct identity *earlier, const struct identity *later)
{
	const struct rating a = earlier->flaky.rating, b = later->flaky.rating;

	return !is_likely(earlier) && a.likelihood == b.likelihood && a.obstacle == b.obstacle;
}

/* ---- the table ---- */

static bool otherwise(const struct identity *earlier, const struct identity *later)
{
	return true;
}

#define DIFF SAMENESS_DIFFERENT
#define SAME SAMENESS_SAME
#define REPL SAMENESS_REPLACES

/*
 * A 0 means that the column skips the rule. The order matters: a rule may assume that those above it in its column do
 * not hold. A unit test compares this table with the one in docs/reference/same-failure.md.
 */
/* clang-format off */
const struct identity_rule identity_rules[] = {
	/*                            hunt  known retest flaky flaky merge */
	/*                                                     known */
	{only_one_is_reported,       {0,    0,    0,     DIFF, 0,    0}},
	{have_same_pin,              {0,    0,    0,     SAME, 0,    SAME}},
	{either_has_pin,             {0,    0,    0,     DIFF, 0,    DIFF}},
	{are_tolerated_alike,        {0,    0,    0,     SAME, 0,    0}},
	{either_is_no_failure,       {0,    0,    0,     DIFF, 0,    0}},

	{both_are_undone_reads,      {SAME, SAME, 0,     0,    0,    SAME}},
	{earlier_is_undone_read,     {DIFF, DIFF, 0,     0,    0,    DIFF}},
	{later_is_undone_read,       {DIFF, 0,    0,     0,    0,    DIFF}},
	{share_proved_remedy,        {SAME, 0,    0,     0,    0,    SAME}},
	{share_failed_syscalls,      {SAME, 0,    0,     0,    0,    SAME}},
	{has_stored_symptom,         {0,    0,    SAME,  0,    0,    0}},
	{has_edited_symptom,         {0,    0,    SAME,  0,    0,    0}},
	{has_stored_cause,           {0,    0,    SAME,  0,    0,    0}},
	{share_no_symptom,           {DIFF, DIFF, 0,     0,    0,    DIFF}},

	{retries_missing_cause,      {0,    0,    0,     REPL, 0,    0}},
	{earlier_is_unisolated,      {0,    0,    0,     DIFF, 0,    0}},
	{assertions_differ,          {0,    DIFF, 0,     DIFF, DIFF, 0}},
	{repeats_unreported,         {0,    0,    0,     SAME, 0,    0}},
	{main_symptoms_differ,       {0,    0,    0,     DIFF, DIFF, 0}},
	{are_unlikely_alike,         {0,    0,    0,     SAME, 0,    0}},

	{pin_has_no_symptom,         {0,    0,    0,     0,    DIFF, 0}},
	{pin_needs_fault,            {0,    0,    0,     0,    DIFF, 0}},
	{run_lacks_pinned_values,    {0,    DIFF, 0,     0,    DIFF, 0}},
	{earlier_needs_more_values,  {DIFF, 0,    0,     0,    0,    DIFF}},
	{needs_other_site,           {0,    DIFF, 0,     0,    0,    0}},
	{only_earlier_lacks_retry,   {DIFF, 0,    0,     0,    0,    DIFF}},
	{need_date_and_fault,        {DIFF, DIFF, 0,     0,    0,    DIFF}},
	{only_earlier_is_tolerated,  {DIFF, 0,    0,     0,    0,    DIFF}},
	{only_one_is_beyond_quiet,   {DIFF, DIFF, 0,     0,    0,    DIFF}},

	{both_need_stall,            {SAME, SAME, 0,     0,    0,    SAME}},
	{earlier_needs_stall,        {DIFF, DIFF, 0,     0,    0,    DIFF}},
	{stall_follows_switches,     {SAME, SAME, 0,     0,    0,    SAME}},
	{later_lacks_disk_error,     {DIFF, 0,    0,     0,    0,    DIFF}},
	{causes_share_place,         {SAME, SAME, 0,     0,    0,    SAME}},
	{both_have_keyed_causes,     {DIFF, DIFF, 0,     0,    0,    DIFF}},
	{later_is_milder,            {DIFF, DIFF, 0,     0,    0,    DIFF}},
	{earlier_has_proved_sync,    {DIFF, DIFF, 0,     0,    0,    DIFF}},
	{needs_other_faults,         {0,    DIFF, 0,     0,    0,    0}},
	{share_no_family,            {DIFF, DIFF, 0,     0,    0,    DIFF}},
	{otherwise,                  {SAME, SAME, DIFF,  DIFF, SAME, SAME}},
};
/* clang-format on */
const size_t identity_rule_count = ARRAY_LEN(identity_rules);

struct identity identity_of(const struct find *find)
{
	return (struct identity){.failure = find->pin ? &find->pinned : &find->record.failure,
				 .other_tests = find->pinned_tests,
				 .causes = &find->record.causes,
				 .find = find};
}

enum sameness identity_compare(enum identity_column column, struct identity earlier, struct identity later)
{
	ENSURE(column == IDENTITY_RETEST || (earlier.find && later.find));
	for (const struct identity_rule *rule = identity_rules; rule < identity_rules + identity_rule_count; rule++)
		if (rule->answers[column] != SAMENESS_SKIP && rule->holds(&earlier, &later))
			return rule->answers[column];
	BUG("column %d of identity_rules has no last rule", column);
}
