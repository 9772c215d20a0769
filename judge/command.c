/* The rule for a command's exit status. docs/reference/verdicts.md has the same table. */
#include "judge/command.h"

#include "base/mem.h"
#include "base/printable.h"

#include <inttypes.h>

enum {
	UNDECIDED_ONE_IN = 5,    /* at most one in so many of the runs that faults hit may lack a verdict */
	UNDECIDED_BY_CHANCE = 2, /* so many can exceed that share in a short search of a correct test */
	GAPS_SHOWN = 3,
};

/* ---- gaps ---- */

bool tally_misses_properties(const struct tally *t)
{
	const bool whole = t->time_over ? t->done > 0 : t->done == t->total;

	if (t->gave_up && t->gave_up + t->invalid == t->done)
		return false;
	return t->unreached && whole && !t->partial && !t->signal && !t->found && !t->enough;
}

static bool lacks_faults(const struct tally *t)
{
	if (t->affected || !t->done || t->found)
		return false;
	if (t->wants_faults == FAULTS_IF_TARGETS)
		return t->has_targets && t->done > t->controls;
	return t->wants_faults == FAULTS_WANTED || (t->wants_faults == FAULTS_POSSIBLE && !t->has_targets);
}

void tally_gaps(const struct tally *t, struct buf *gaps)
{
	if (t->ignores_gaps)
		return;
	gaps_add_all(gaps, &t->gaps, ~0u);
	gaps_add_all(gaps, &t->shared_gaps, ~0u);
	gaps_each(entry, &t->refuted_gaps)
		gaps_remove(gaps, entry.gap, entry.subject);
	if (t->time_over && t->controls && t->done == t->controls)
		gap_add(gaps, GAP_NO_SEARCH, "");
	else if (lacks_faults(t))
		gap_add(gaps, GAP_NO_FAULT, "");
	if (tally_misses_properties(t))
		gap_add(gaps, GAP_UNREACHED_PROPERTY, "");
}

gap_set tally_accepted_gaps(const struct tally *t)
{
	struct buf gaps = {0};
	gap_set kinds = 0;

	tally_gaps(t, &gaps);
	gaps_each(entry, &gaps)
		kinds |= GAP_BIT(entry.gap);
	buf_clear(&gaps);
	return kinds & t->accepted_gaps;
}

/* ---- the rows: each returns whether it applies, and then appends the reason ---- */

static bool has_unclear_failure(const struct tally *t, struct buf *why)
{
	if (t->unclear)
		buf_addf(why, "%s; fix the failure, or pin it and give -known to hunt, flaky or retest",
			 t->why_unclear);
	return t->unclear;
}

static bool has_own_doubt(const struct tally *t, struct buf *why)
{
	buf_adds(why, t->doubt);
	return *t->doubt;
}

static bool lacks_verdict_without_fault(const struct tally *t, struct buf *why)
{
	const struct share *s = &t->spared;

	if (s->undecided && s->undecided == t->done)
		buf_addf(why, "no run reached a verdict: %s", s->why);
	else if (s->undecided)
		buf_addf(why, "%" PRIu64 " run%s reached no verdict even without a fault: %s", s->undecided,
			 s->undecided == 1 ? "" : "s", s->why);
	return s->undecided;
}

static bool lacks_too_many_verdicts(const struct tally *t, struct buf *why)
{
	const struct share *s = &t->hit;
	const bool may_be_chance = s->undecided <= UNDECIDED_BY_CHANCE && 2 * s->undecided < s->runs;

	if (s->undecided * UNDECIDED_ONE_IN <= s->runs || may_be_chance)
		return false;
	if (s->undecided == s->runs)
		buf_addf(why, "no run with faults reached a verdict: %s", s->why);
	else
		buf_addf(why, "%" PRIu64 " of %" PRIu64 " runs with faults reached no verdict, over a fifth: %s",
			 s->undecided, s->runs, s->why);
	return true;
}

/* The shares leave out runs that ended early or had invalid values, but a search needs some other run. */
static bool has_only_controls(const struct tally *t, struct buf *why)
{
	if (t->done == t->controls || t->decided)
		return false;
	buf_adds(why, t->controls ? "only runs without faults reached a verdict" : "no run reached a verdict");
	return true;
}

static bool lacks_runs(const struct tally *t, struct buf *why)
{
	if (t->needs_all && t->count[OUTCOME_PASSED] < t->total)
		buf_adds(why, "some runs were not made, or reached no verdict");
	else if (t->needs_match && t->done && !t->found)
		buf_adds(why, "no seed printed a line that matches");
	return why->len;
}

static bool has_gap(const struct tally *t, struct buf *why)
{
	struct buf gaps = {0}, sentence = {0};
	gap_set kinds = 0;
	size_t n = 0;

	tally_gaps(t, &gaps);
	gaps_each(entry, &gaps) {
		if (t->accepted_gaps & GAP_BIT(entry.gap))
			continue;
		kinds |= GAP_BIT(entry.gap);
		if (++n > GAPS_SHOWN)
			continue;
		buf_reset(&sentence);
		gap_say(&sentence, entry.gap, entry.subject);
		buf_adds(why, n == 1 ? "not tested: " : "; ");
		printable_add(why, sentence.data, sentence.len - 1);
	}
	if (n > GAPS_SHOWN)
		buf_addf(why, "; and %zu more", n - GAPS_SHOWN);
	if (n)
		buf_adds(why, "; to accept that, add -accept ");
	gap_set_say(why, kinds);
	buf_clear(&sentence);
	buf_clear(&gaps);
	return n;
}

enum exit_status command_judge(const struct tally *t, struct buf *why)
{
	static bool (*const inconclusive_if[])(const struct tally *, struct buf *) = {
		has_unclear_failure,
		has_own_doubt,
		lacks_verdict_without_fault,
		lacks_too_many_verdicts,
		has_only_controls,
		lacks_runs,
		has_gap,
	};
	struct buf reason = {0};
	enum exit_status status = t->worst;

	for (size_t i = 0; i < ARRAY_LEN(inconclusive_if) && t->worst == STATUS_PASS; i++)
		if (inconclusive_if[i](t, &reason)) {
			status = STATUS_UNKNOWN;
			break;
		}
	if (why && reason.len)
		buf_adds(why, reason.data);
	buf_clear(&reason);
	return status;
}
