#include "engine/trial/tally.h"

#include "base/printable.h"
#include "run/fault_tally.h"
#include "run/result.h"
#include "run/result/idle_actions.h"

#include <stdio.h>
#include <string.h>

enum excuse excuse_of(const struct trial *trial)
{
	if (trial->known)
		return trial->out_of_retries ? EXCUSE_GAVE_UP : EXCUSE_ACCEPTED;
	if (trial->res.cls == CLASS_SETUP)
		return EXCUSE_SETUP;
	if (!trial->res.excused.len || outcome_is_bad(&trial->res))
		return EXCUSE_NONE;
	if (excused_count(&trial->res, EXCUSE_RESTART)) /* it is a part of the same rule, and counts as a stop */
		return EXCUSE_STOP;
	return excused_count(&trial->res, EXCUSE_STOP) ? EXCUSE_STOP : EXCUSE_WARNING;
}

static bool has_line(const struct buf *lines, const char *line, size_t n)
{
	for (size_t at = 0; at + n <= lines->len; at += strcspn(lines->data + at, "\n") + 1)
		if (!memcmp(lines->data + at, line, n))
			return true;
	return false;
}

static void add_new_lines(struct buf *to, const struct buf *lines)
{
	for (size_t at = 0, n; at < lines->len; at += n) {
		n = strcspn(lines->data + at, "\n") + 1;
		if (!has_line(to, lines->data + at, n))
			buf_add(to, lines->data + at, n);
	}
}

static void note_refuted_gaps(struct tally *t, const struct run_result *res)
{
	struct buf lines = {0};

	idle_actions_refute(res, &lines);
	add_new_lines(&t->refuted_gaps, &lines);
	buf_clear(&lines);
}

void tally_keep_gaps(struct tally *t, const struct buf *gaps, enum gap kind)
{
	for (size_t at = 0, n; at < gaps->len; at += n + 1) {
		const char *line = gaps->data + at;

		n = strcspn(line, "\n");
		if (gap_is(kind, line, n) && !has_line(&t->gaps, line, n + 1))
			buf_add(&t->gaps, line, n + 1);
	}
}

/*
 * Counts a passing run, and reduces t->shared_gaps, the things that no passing run could test, to the lines that this
 * run's `gaps` have too. What one run has tested, the command has tested.
 */
static void narrow_gaps(struct tally *t, const struct buf *gaps)
{
	const struct buf *before = t->tested++ ? &t->shared_gaps : gaps;
	struct buf shared = {0};

	for (size_t at = 0, n; at < before->len; at += n) {
		n = strcspn(before->data + at, "\n") + 1;
		if (has_line(gaps, before->data + at, n) && !has_line(&t->gaps, before->data + at, n))
			buf_add(&shared, before->data + at, n);
	}
	buf_clear(&t->shared_gaps);
	t->shared_gaps = shared;
}

static void add_pass(struct tally *t, const struct trial *trial)
{
	tally_keep_gaps(t, &trial->res.gaps, GAP_FAILED_NODE); /* in other runs, an early fault may hide it */
	if (trial->control)                                    /* runs with faults cannot show this gap */
		tally_keep_gaps(t, &trial->res.gaps, GAP_FAILED_WRITES);
	if (!trial->control) {
		t->thin += outcome_is_thin(&trial->res, t->control_ops);
		narrow_gaps(t, &trial->res.gaps);
	} else if (!t->control_ops) {
		t->control_ops = trial->res.ops.ok;
	}
}

static bool was_hit(const struct run_result *res)
{
	struct fault_tally faults = {0};

	fault_tally_add(&faults, &res->faults);
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (faults.kind[kind].effective)
			return true;
	return false;
}

void tally_add_spared(struct tally *t, const struct run_result *res)
{
	t->can_finish |= outcome_of(res) == OUTCOME_PASSED && !res->horizon;
}

/*
 * Returns whether the run's failure is accepted because the driver only gave up. Such a run has not reached its checks,
 * so it is no evidence.
 */
static bool is_excused(const struct trial *trial)
{
	return trial->known && trial->out_of_retries;
}

static void add_hit(struct tally *t, const struct trial *trial, enum outcome outcome)
{
	if (trial->control || !was_hit(&trial->res)) {
		tally_add_spared(t, &trial->res);
		return;
	}
	t->hit.runs++;
	t->hit.undecided += outcome == OUTCOME_UNDECIDED || is_excused(trial);
	t->hit.horizons += outcome == OUTCOME_PASSED && trial->res.horizon;
}

void tally_add(struct tally *t, const struct trial *trial)
{
	const struct run_result *res = &trial->res;
	const enum outcome outcome = outcome_of(res);
	const enum exit_status status = verdict_status(res->cls);
	const bool empty = res->cls == CLASS_PASS && !res->inconclusive && *res->no_evidence;

	ENSURE(!trial->known || status == STATUS_FAIL);
	t->done++;
	t->count[outcome]++;
	t->stopped += excuse_of(trial) == EXCUSE_STOP;
	t->warned += excuse_of(trial) == EXCUSE_WARNING;
	note_refuted_gaps(t, res);
	if (res->ended_early) { /* its end was not checked, so it is no evidence */
		t->ended_early++;
		return;
	}
	t->known += trial->known;
	t->out_of_retries += is_excused(trial);
	t->invalid += res->cls == CLASS_SETUP;
	t->gave_up += res->cls == CLASS_INCONCLUSIVE;
	t->unchecked += res->cls == CLASS_PASS && res->inconclusive;
	t->empty += empty;
	t->horizons += res->horizon && !empty;
	t->faulted += res->faults.len > 0;
	t->controls += trial->control;
	t->decided += !trial->control && !is_excused(trial) && (outcome == OUTCOME_PASSED || outcome == OUTCOME_FAILED);
	add_hit(t, trial, outcome);
	add_new_lines(&t->exited_ok, &res->exited_ok);
	add_new_lines(&t->exited_failed, &res->exited_failed);
	if (empty)
		memcpy(t->why_empty, res->no_evidence, sizeof t->why_empty);
	tally_keep_gaps(t, &res->gaps, GAP_MALFORMED_CHECK); /* the call may be on a path that only a bug takes */
	if (outcome == OUTCOME_PASSED)
		add_pass(t, trial);
	if (outcome == OUTCOME_FAILED && !trial->known && !(trial->should_fail && status == STATUS_FAIL))
		tally_worsen(t, status);
	if (outcome == OUTCOME_ERROR && !t->forgives_errors)
		tally_worsen(t, status);
	ENSURE(t->invalid + t->gave_up + t->unchecked + t->empty == t->count[OUTCOME_UNDECIDED]);
}

void tally_worsen(struct tally *t, enum exit_status status)
{
	t->worst = status_combine(t->worst, status);
}

uint64_t tally_bad(const struct tally *t)
{
	return t->count[OUTCOME_FAILED] - t->known + t->count[OUTCOME_ERROR];
}

uint64_t tally_excused(const struct tally *t)
{
	return t->known + t->invalid + t->stopped + t->warned;
}

bool tally_misses_properties(const struct tally *t)
{
	const bool whole = t->time_over ? t->done > 0 : t->done == t->total;

	if (t->gave_up && t->gave_up + t->invalid == t->done)
		return false;
	return t->unreached && whole && !t->partial && !t->signal && !t->found && !t->enough;
}

bool tally_refutes(const struct tally *t, const char *warning)
{
	struct buf line = {0};
	bool refuted;

	buf_addf(&line, "%s\n", warning);
	refuted = (gap_is(GAP_UNFINISHED_WORK, warning, line.len - 1) ||
		   gap_is(GAP_AVAILABILITY, warning, line.len - 1) || gap_is(GAP_IDLE_ACTION, warning, line.len - 1)) &&
		  t->tested && !has_line(&t->shared_gaps, line.data, line.len);
	refuted |= has_line(&t->refuted_gaps, line.data, line.len);
	buf_clear(&line);
	return refuted;
}

void tally_add_gaps(struct tally *t, const struct buf *gaps)
{
	add_new_lines(&t->gaps, gaps);
}

static void add_unrefuted(const struct tally *t, const struct buf *gaps, struct buf *lines)
{
	for (size_t at = 0, n; at < gaps->len; at += n) {
		n = strcspn(gaps->data + at, "\n") + 1;
		if (!has_line(&t->refuted_gaps, gaps->data + at, n))
			buf_add(lines, gaps->data + at, n);
	}
}

void tally_gaps(const struct tally *t, struct buf *lines)
{
	add_unrefuted(t, &t->gaps, lines);
	add_unrefuted(t, &t->shared_gaps, lines);
	if ((t->wants_faults && !t->faulted) || (t->time_over && t->done == t->controls))
		gap_add(lines, GAP_NO_FAULT, "");
}

static bool has_gaps(const struct tally *t, struct buf *why)
{
	struct buf lines = {0};
	bool any;

	tally_gaps(t, &lines);
	for (size_t at = 0, n; at < lines.len; at += n + 1) {
		n = strcspn(lines.data + at, "\n");
		buf_adds(why, at ? "; " : "not tested (-strict): ");
		printable_add(why, lines.data + at, n);
	}
	any = lines.len > 0;
	buf_clear(&lines);
	return any;
}

/*
 * Returns whether a node that exits with 0 in some run has failed after a fault in another, and if so appends that to
 * `why`. A server may give up after a fault, but such a node is no server, and may be the test itself.
 */
static bool has_failed_task(const struct tally *t, struct buf *why)
{
	for (size_t at = 0, n; at < t->exited_failed.len; at += n + 1) {
		const char *name = t->exited_failed.data + at;

		n = strcspn(name, "\n");
		if (!has_line(&t->exited_ok, name, n + 1))
			continue;
		printable_add(why, name, n);
		buf_adds(why,
			 " exits with 0 in some runs, but failed after a fault; if it is the test, make it a workload");
		return true;
	}
	return false;
}

/* Returns whether every run that a fault hit was undecided or reached the virtual time limit, and some did reach it. */
static bool no_hit_finished(const struct tally *t)
{
	return t->hit.horizons && t->hit.horizons + t->hit.undecided == t->hit.runs;
}

bool tally_needs_control(const struct tally *t)
{
	return no_hit_finished(t) && t->hit.runs == t->done && tally_status(t) == STATUS_PASS;
}

bool tally_doubts(const struct tally *t, struct buf *why)
{
	const bool none_decided = !t->count[OUTCOME_PASSED] && !t->count[OUTCOME_FAILED];
	const bool no_fault_decided = t->done > t->controls && !t->decided;
	const bool no_hit_decided = t->hit.runs && t->hit.undecided == t->hit.runs;

	if (t->worst != STATUS_PASS || tally_misses_properties(t) || !t->done)
		return false;
	if (t->empty && (none_decided || no_fault_decided || no_hit_decided))
		buf_addf(why, "no run %shas evidence: %s", none_decided ? "" : "with faults ", t->why_empty);
	else if (t->out_of_retries && (no_fault_decided || no_hit_decided))
		buf_adds(
			why,
			"no run with faults passed, and the driver gave up; hunt for longer, or add -faults lasts=once");
	else if (none_decided)
		buf_adds(why, "no run reached a verdict");
	else if (no_fault_decided)
		buf_adds(why, "every run after the first is inconclusive, so no fault was tested");
	else if (t->needs_all && t->count[OUTCOME_PASSED] < t->total)
		buf_adds(why, "some runs were not made, or reached no verdict");
	else if (no_hit_decided)
		buf_adds(why, "no run with faults reached a verdict");
	else if (t->can_finish && no_hit_finished(t))
		buf_adds(
			why,
			"only runs without faults finished before the virtual time limit; set \"liveness\" to see what hangs");
	else if (t->needs_match && !t->found)
		buf_adds(why, "no seed printed a line that matches");
	else
		return has_failed_task(t, why) || (t->strict && has_gaps(t, why));
	return true;
}

enum exit_status tally_status(const struct tally *t)
{
	struct buf why = {0};
	const bool doubts = tally_doubts(t, &why);

	buf_clear(&why);
	if (tally_misses_properties(t))
		return status_combine(t->worst, STATUS_FAIL);
	return doubts ? STATUS_UNKNOWN : t->worst;
}

void tally_clear(struct tally *t)
{
	buf_clear(&t->shared_gaps);
	buf_clear(&t->gaps);
	buf_clear(&t->refuted_gaps);
	buf_clear(&t->exited_ok);
	buf_clear(&t->exited_failed);
}

const char *status_word(enum exit_status status)
{
	switch (status) {
	case STATUS_PASS:
		return "PASS";
	case STATUS_UNKNOWN:
		return "UNKNOWN";
	case STATUS_TIMEOUT:
		return "TIMEOUT";
	case STATUS_HARNESS:
		return "ERROR";
	default:
		return "FAIL";
	}
}
