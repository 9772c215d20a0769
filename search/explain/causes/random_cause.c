/* Tests whether a failure that needs no fault and shows no race depends on random numbers, or on the start time. */
#include "base/mem.h"
#include "run/host_files/epoch.h"
#include "search/explain/shrink/shrinker.h"

#include <inttypes.h>

/* The number of other random seeds to try. If half of all seeds pass, these miss that in 1 of 256 cases. */
enum { OTHER_SEEDS = 8 };

static bool probe_passes(struct shrinker *s, const struct candidate *c)
{
	struct run_result res;
	const bool passed = shrinker_probe(s, c, &res) && outcome_of(&res) == OUTCOME_PASSED;

	run_result_clear(&res);
	return passed;
}

static bool passes_with(struct shrinker *s, uint64_t random_seed)
{
	struct candidate c = shrinker_copy(s);

	c.cfg.random_seed = random_seed;
	return probe_passes(s, &c);
}

/*
 * Returns whether the run passes if the driver is held for `ms` before its first instruction, and appends that option
 * to `option`. A hold is used because the seed chooses the fraction of the first second. Scenarios are not tried,
 * because the hold would change the order in which programs start, or what fits into the duration.
 */
static bool passes_after_delay(struct shrinker *s, int64_t ms, struct buf *option)
{
	const struct scenario *scenario = &s->o->scenario;
	struct candidate c;

	if (scenario_runs(scenario) || scenario->duration_ns)
		return false;
	c = shrinker_copy(s);
	c.cfg.switches = shrinker_hold(s, json_pack("[{s:s,s:i,s:I,s:b}]", "at", "step", "pass", 1, "hold_ns",
						    (json_int_t)ms * 1000000, "stall", true));
	buf_addf(option, "-switch at=step,stall=%" PRId64 "ms", ms);
	return probe_passes(s, &c);
}

static bool passes_at_later_date(struct shrinker *s, int64_t seconds, struct buf *option)
{
	struct candidate c = shrinker_copy(s);

	c.cfg.epoch_s += seconds;
	buf_adds(option, "-epoch ");
	epoch_format(option, c.cfg.epoch_s);
	return probe_passes(s, &c);
}

/* Returns whether the run passes if it starts so much later, and then adds the cause. */
static bool try_later_start(struct shrinker *s, int64_t ms)
{
	const bool is_fraction = ms < 1000;
	struct buf option = {0};
	const bool passed =
		is_fraction ? passes_after_delay(s, ms, &option) : passes_at_later_date(s, ms / 1000, &option);

	if (passed) {
		struct cause *cause = causes_add(&s->causes, "start-time");

		cause_say(cause, "depends on the %s at which it starts: passes with %s",
			  is_fraction ? "fraction of the second" : "date or time", option.data);
		cause->details = json_pack("{s:I}", "passing_delay_ns", (json_int_t)ms * 1000000);
	}
	buf_clear(&option);
	return passed;
}

static void try_start_times(struct shrinker *s)
{
	/* The long one changes the month, the day, the weekday, the hour, the minute and the second. */
	static const int64_t later_ms[] = {500, (((45 * INT64_C(24) + 11) * 60 + 31) * 60 + 31) * 1000, 250, 750};

	for (size_t i = 0; i < ARRAY_LEN(later_ms) && !shrinker_spent(s); i++)
		if (try_later_start(s, later_ms[i]))
			return;
}

void pass_random_cause(struct shrinker *s)
{
	if (shrinker_needs_fault(s) || shrinker_needs_stall(s) || !order_is_irrelevant(s) || s->passing.switches)
		return;
	for (uint64_t seed = 1; seed <= OTHER_SEEDS && !shrinker_spent(s); seed++) {
		struct cause *cause;

		if (seed == s->best.cfg.random_seed || !passes_with(s, seed))
			continue;
		cause = causes_add(&s->causes, CAUSE_RANDOM);
		cause_say(
			cause,
			"depends on random numbers, such as the order of a hash table: passes with -random-seed %" PRIu64,
			seed);
		cause->details = json_pack("{s:I}", "passing_random_seed", (json_int_t)seed);
		return;
	}
	try_start_times(s);
}
