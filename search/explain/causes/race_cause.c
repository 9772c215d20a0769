/* Explains the context switches that the shrunk run needs, in one more run of it, and tries the remedy. */
#include "base/mem.h"
#include "search/explain/shrink/shrinker.h"
#include "search/explain/causes/sync_trials.h"
#include "engine/threads/race.h"
#include "engine/threads/result.h"
#include "engine/threads/stall.h"
#include "run/config/switch_spec.h"
#include "vclock/clock.h"

/* Accesses are observed from this long before the first hold. A long run would otherwise use up the profile. */
#define LEAD_NS INT64_C(50000000)

/* Returns the value of "similar_runs" in the details of a race whose lock these results do not verify. */
static const char *doubt_of(const struct neighbour_results *r)
{
	if (r->fails_alike)
		return r->was_late ? "fail-if-late" : "fail";
	return r->failed_otherwise ? "fail-otherwise" : "undecided";
}

/*
 * Tries the cause's remedy on the best run, and then on similar runs. The first run shows little, because the remedy
 * cancels the very switches that the failure needs.
 */
static void prove(struct shrinker *s, struct cause *cause, const json_t *threads)
{
	struct candidate c = shrinker_copy(s);
	struct neighbour_results similar;
	struct run_result res;

	shrinker_add_remedy(s, cause->remedy, &c);
	s->has_untried_remedy = !shrinker_probe(s, &c, &res);
	cause->proved = !s->has_untried_remedy && outcome_of(&res) == OUTCOME_PASSED;
	run_result_clear(&res);
	if (!cause->proved || shrinker_compare(s, false) != CAUSE_IS_NEW)
		return;
	similar = try_lock(s, cause, threads);
	cause->is_unverified = !neighbours_pass(&similar);
	if (cause->is_unverified)
		json_object_set_new(cause->details, "similar_runs", json_string(doubt_of(&similar)));
}

static bool has_outcome_with_hold(struct shrinker *s, enum outcome outcome, int64_t ns)
{
	struct candidate c = shrinker_copy(s);
	struct run_result res;
	bool has_it;

	c.cfg.switches = shrinker_hold(s, json_deep_copy(c.cfg.switches));
	json_object_set_new(json_array_get(c.cfg.switches, 0), "hold_ns", json_integer(ns));
	has_it = shrinker_probe(s, &c, &res) && outcome_of(&res) == outcome;
	run_result_clear(&res);
	return has_it;
}

/*
 * Tests whether a test's only hold matters just because it shifts the clock within a millisecond. If so, it adds that
 * cause and returns true. The result then repeats with each further millisecond of the hold, while a race fails in one
 * range of holds.
 */
static bool explain_by_clock_phase(struct shrinker *s)
{
	struct switch_spec spec;
	struct cause *cause;
	int64_t whole_ns;

	if (!s->best.cfg.test || shrinker_needs_fault(s) || json_array_size(s->best.cfg.switches) != 1 ||
	    switch_spec_read(json_array_get(s->best.cfg.switches, 0), &spec, &(struct err){0}) < 0 ||
	    spec.at != SWITCH_AT_STEP || spec.stall || spec.thread || spec.last_pass > spec.pass ||
	    spec.hold_ns % NS_PER_MS == 0)
		return false;
	whole_ns = (spec.hold_ns / NS_PER_MS + 1) * NS_PER_MS;
	if (!has_outcome_with_hold(s, OUTCOME_PASSED, whole_ns) ||
	    !has_outcome_with_hold(s, OUTCOME_FAILED, spec.hold_ns + NS_PER_MS))
		return false;
	cause = causes_add(&s->causes, "start-time");
	cause_say(cause,
		  "depends on the phase of the clock: fails after a delay of %g ms, and passes after one of %g ms",
		  (double)spec.hold_ns / NS_PER_MS, (double)whole_ns / NS_PER_MS);
	cause->details = json_pack("{s:I}", "passing_delay_ns", (json_int_t)(whole_ns - spec.hold_ns));
	return true;
}

void pass_race_cause(struct shrinker *s)
{
	const int64_t first_ns = threads_first_hold_ns(s->threads);
	const bool has_slow_disk = shrinker_stall(s).kind == STALL_DISK;
	const size_t index = s->causes.n;
	const json_t *threads;
	json_t *options;
	bool alike;

	if (!has_slow_disk && first_ns < 0 && (s->best.cfg.preempt == PREEMPT_OFF || !s->order.plainer_tried))
		return;
	s->order.explained = (s->draws == DRAWS_UNCONTROLLED && !shrinker_needs_stall(s)) || explain_by_clock_phase(s);
	if (s->order.explained)
		return;
	/* Profile the best run, and turn the profile into the cause of its stall or its race. */
	options = has_slow_disk || first_ns < 0 ? json_pack("{s:s}", "purpose", "delays")
						: json_pack("{s:s,s:I}", "purpose", "explain", "from_ns",
							    (json_int_t)MAX(first_ns - LEAD_NS, 0));
	if (s->best.cfg.test)
		json_object_set_new(options, "skips_node", json_true());
	stall_ask_for_pass(shrinker_stall(s), s->threads, options);
	threads = shrinker_profile(s, &s->best, options, &alike);
	if (alike && shrinker_needs_stall(s)) {
		s->order.lacks_line = !stall_add_cause(shrinker_stall(s), shrinker_stall_victim(s, threads, options),
						       s->shortest_stall, &s->causes) &&
				      shrinker_stall(s).kind == STALL_THREAD;
	} else if (alike) {
		s->order.lacks_line =
			race_add_cause(threads, &s->causes) || (s->causes.n > index && shrinker_has_random_waits(s));
	}
	s->order.explained = s->causes.n > index;
	if (s->order.explained && s->draws == DRAWS_UNCHECKED && !shrinker_needs_fault(s) && !shrinker_needs_stall(s) &&
	    !race_has_conflict(&s->causes.v[s->causes.n - 1])) { /* the delay may only change a draw */
		causes_clear(&s->causes);
		s->order.lacks_line = false;
		return;
	}
	/* The cause of the switches follows that of -preempt. */
	if (s->order.explained && first_ns >= 0 && !shrinker_needs_stall(s) && shrinker_needs_fault(s) &&
	    !race_has_conflict(&s->causes.v[s->causes.n - 1]))
		cause_say(&s->causes.v[s->causes.n - 1],
			  "there may be no race, because a switch also moves what the faults hit");
	if (s->order.explained && s->causes.v[index].remedy)
		prove(s, &s->causes.v[index], threads);
}
