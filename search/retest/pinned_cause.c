/*
 * An edit can change both the timing of a bug and its symptom. So before a retest passes, it shrinks the failures that
 * it would only list, and compares their causes with the stored one.
 */
#include "engine/find/describe.h"
#include "search/retest/retest.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/remove_tree.h"
#include "engine/threads/race.h"
#include "search/shrink/shrink_run.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

enum { SHRINK_RUNS = 40 };

/* Without the numbers of Go's closures, which a new subtest changes. */
static size_t function_length(const char *name)
{
	const char *closure = strstr(name, ".func");

	return closure ? (size_t)(closure - name) : strlen(name);
}

/* `place` has "source" and "function", as a side of a race and a switch do. */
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

static bool may_share_variable(const struct cause *a, const struct cause *b)
{
	const json_t *x = json_object_get(a->details, "variables"), *y = json_object_get(b->details, "variables");

	for (size_t i = 0; i < json_array_size(x); i++)
		for (size_t k = 0; k < json_array_size(y); k++)
			if (json_equal(json_array_get(x, i), json_array_get(y, k)))
				return true;
	return !json_array_size(x) || !json_array_size(y);
}

/* Either the line or the function must stay. Pins up to 0.5.0 name the function only in their switches. */
static bool is_same_race(const struct cause *stored, const json_t *switches, const struct cause *now)
{
	bool same = cause_shares_place(stored, now) || has_side_in(now, json_object_get(stored->details, "parked")) ||
		    has_side_in(now, json_object_get(stored->details, "other"));

	for (size_t i = 0; !stored->details && i < json_array_size(switches); i++)
		same |= has_side_in(now, json_array_get(switches, i));
	return same && may_share_variable(stored, now);
}

static bool is_stored_cause(const struct retest *r, const struct cause *now)
{
	for (size_t i = 0; now->key && i < r->subject.rec.causes.n; i++) {
		const struct cause *stored = &r->subject.rec.causes.v[i];

		if (!stored->key || strcmp(stored->kind, now->kind) != 0)
			continue;
		if (!strcmp(now->kind, CAUSE_RACE) ? is_same_race(stored, r->around.stored.cfg.switches, now)
						   : now->places.n && !strcmp(stored->key, now->key))
			return true;
	}
	return false;
}

static bool has_placed_cause(const struct causes *causes)
{
	for (size_t i = 0; i < causes->n; i++)
		if (causes->v[i].places.n || !strcmp(causes->v[i].kind, CAUSE_RACE))
			return true;
	return false;
}

static void examine(struct retest *r, size_t group, int64_t max_ms)
{
	struct retest_failure *f = &r->failures[group];
	char *to = xasprintf("%s.cause", f->dir);
	const struct shrink_request request = {.to = to,
					       .symptom = failure_key(&r->groups.v[group].failure),
					       .max_runs = SHRINK_RUNS,
					       .max_ms = max_ms};
	struct find_record found = {.dir = xstrdup(f->dir)};
	struct shrink_report report;
	struct err e = {0};

	if (shrink_run(&request, &found, &report, &e) < 0 && !report.signal)
		reporter_message(&r->en.reporter, "the cause of %s is not known: %s", f->dir, e.msg);
	r->en.tally.signal = report.signal;
	r->lacks_cause |= found.cut_short && !report.signal;
	for (size_t i = 0; i < found.causes.n && !f->counts; i++)
		if (is_stored_cause(r, &found.causes.v[i])) {
			find_causes_text(&(struct causes){&found.causes.v[i], 1}, &f->cause);
			retest_count_listed(r, group);
		}
	remove_tree_at(AT_FDCWD, to);
	find_record_clear(&found);
	free(to);
}

bool retest_needs_time_for_causes(const struct retest *r)
{
	return r->deadline_ms && r->nlisted && !r->checks_pin && !retest_first_failure(r) &&
	       has_placed_cause(&r->subject.rec.causes) &&
	       r->deadline_ms - sweep_now_ms() < r->options->for_s * 1000 / 3;
}

void retest_compare_causes(struct retest *r)
{
	if (!has_placed_cause(&r->subject.rec.causes))
		return;
	for (size_t i = 0; i < r->groups.n && !retest_first_failure(r) && !r->en.tally.signal; i++) {
		const int64_t left_ms = r->deadline_ms ? r->deadline_ms - sweep_now_ms() : 0;

		if (!r->failures[i].dir || outcome_of(&r->failures[i].res) != OUTCOME_FAILED)
			continue;
		if (r->deadline_ms && left_ms <= 0)
			r->lacks_cause = true;
		else
			examine(r, i, left_ms);
	}
	r->lacks_cause &= !retest_first_failure(r);
}
