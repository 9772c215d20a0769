#include "search/flaky/history.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/whole_file.h"
#include "run/observed.h"
#include "search/flaky/stored.h"
#include "search/flaky/results/junit_names.h"
#include "store/migrate/migrate.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define TRIED_FILE "tests.json"

enum { KEY_BYTES = 17, TRIES_MAX = 1 << 30 };

/* Writes the test's key in the history file into `key`, and returns it. It is a hash, as names need not be UTF-8. */
static const char *key_of(const struct test_record *test, char key[KEY_BYTES])
{
	snprintf(key, KEY_BYTES, "%016" PRIx64, mix_text(0, test->listed->name));
	return key;
}

/* Returns the history file, or an empty history if it is missing, damaged or of a later release. */
static json_t *read_tries(const char *path)
{
	json_t *all = json_load_file(path, 0, NULL);

	if (json_is_object(all) && migrate(STORED_TESTS, all, &(struct err){0}) == 0)
		return all;
	json_decref(all);
	return json_pack("{s:i}", "format", STORED_FORMAT);
}

void history_load(struct suite *s, const char *corpus, bool continues)
{
	char *path = xasprintf("%s/" TRIED_FILE, corpus), key[KEY_BYTES];
	json_t *all = read_tries(path);

	for (size_t i = 0; i < s->n; i++) {
		struct test_record *test = s->tests[i];
		const json_t *tried = json_object_get(all, key_of(test, key));

		if (continues)
			test->earlier_passes = (uint64_t)json_count_at(tried, "passes") % TRIES_MAX;
		else
			test->earlier_failure = (struct failing_seed){(uint64_t)json_count_at(tried, "seed"),
								      (uint64_t)json_count_at(tried, "runs")};
		test->earlier_hunts = (uint64_t)json_count_at(tried, "hunts") % TRIES_MAX;
		test->failed_before |= json_flag_at(tried, "flaky");
		if (test->batch)
			test->batch->earlier_passes = MAX(test->batch->earlier_passes, test->earlier_passes);
	}
	json_decref(all);
	free(path);
}

/* Merges this command's counts into the history file. Reads it again first, since other shards may have changed it. */
int history_save(const struct suite *s, const char *corpus, struct err *e)
{
	char *path = xasprintf("%s/" TRIED_FILE, corpus), key[KEY_BYTES], *text;
	json_t *all = read_tries(path);
	int rc = 0;

	for (size_t i = 0; i < s->n; i++) {
		const struct test_record *test = s->tests[i];
		const uint64_t passes =
			test->earlier_passes + (test->leaves_passes ? test->batch->passes : test->passes);
		const uint64_t hunts = test->earlier_hunts + test->hunts + (test->abandoned_ms > 0);
		const bool is_too_short =
			!test_record_has_failed(test) && test->tally.done < test->earlier_failure.runs;
		const struct failing_seed failure = is_too_short                   ? test->earlier_failure
						    : test_record_has_failed(test) ? test->first_failure
										   : (struct failing_seed){0};

		if (!test->parent && !test->is_group && (passes > test->earlier_passes || hunts > test->earlier_hunts))
			json_object_set_new(all, key_of(test, key),
					    json_pack("{s:I,s:I,s:b,s:I,s:I}", "passes", (json_int_t)passes, "hunts",
						      (json_int_t)hunts, "flaky",
						      test->result == TEST_FLAKY || is_too_short, "seed",
						      (json_int_t)failure.seed, "runs", (json_int_t)failure.runs));
	}
	text = json_dumps(all, JSON_COMPACT);
	if (whole_file_replace(AT_FDCWD, path, text, strlen(text)) < 0)
		rc = err_set(e, errno, "cannot write '%s'", path);
	json_decref(all);
	free(text);
	free(path);
	return rc;
}

void history_warn(const struct suite *s)
{
	for (size_t i = 0; i < s->n; i++) {
		const struct test_record *test = s->tests[i];

		if (test->earlier_failure.seed && !test_record_has_failed(test) && !s->en->tally.signal)
			reporter_message(&s->en->reporter,
					 "warning: %s failed in an earlier search; %scheck a fix with simrun retest",
					 test->listed->name,
					 test->tally.done < test->earlier_failure.runs
						 ? "this one gave it fewer runs, so "
						 : "");
	}
}

static void add_failure(struct failed_job *job, const struct listed_test *listed, const struct reported_test *test)
{
	if (!map_get(&job->failed, (uintptr_t)listed))
		map_put(&job->failed, (uintptr_t)listed, xnew(struct failure_report));
	failure_report_add(map_get(&job->failed, (uintptr_t)listed), test->message, test->details);
}

/*
 * Adds the tests that the runner lists up to each unit's last failure to job->ran, because a log does not say which
 * tests ran. In a unit with parallel tests it adds all, because later ones may have started too.
 */
static void add_listed_predecessors(struct failed_job *job, const struct listing *l, struct map *ran)
{
	for (size_t i = 0; i < l->nunits; i++) {
		struct listed_test **tests = l->units[i]->tests;
		size_t end = l->units[i]->n;

		while (end && !map_get(&job->failed, (uintptr_t)tests[end - 1]))
			end--;
		if (end && (l->units[i]->flags & UNIT_PARALLEL))
			end = l->units[i]->n;
		for (size_t k = 0; k < end; k++)
			if (map_increment(ran, (uintptr_t)tests[k]) == 1)
				test_list_add(&job->ran, tests[k]);
	}
}

/*
 * Adds a test that failed in the CI job but that the runner does not list, as an entry that cannot be run. `names` is
 * the set of those already added.
 */
static void add_unlisted(struct failed_job *job, struct listing *l, const struct reported_test *test, struct map *names)
{
	char *name = xasprintf("%s%s%s", test->classname, *test->classname ? " " : "", test->name);

	if (map_increment(names, mix_text(0, name)) == 1) {
		listing_add_problem(l, name, "-failed names it, but the command does not list exactly one such test");
		add_failure(job, l->v[l->n - 1], test);
	}
	free(name);
}

struct failed_job history_match_job(struct listing *l, const struct reported_tests *reported)
{
	struct failed_job job = {0};
	struct test_list matches = {0};
	struct map last_failure = {0}; /* by unit */
	struct map unlisted = {0}, ran = {0};

	junit_names_match(l, reported, &matches);
	for (size_t i = 0; i < matches.n; i++) {
		if (reported->v[i].state != REPORTED_FAILED)
			continue;
		if (!matches.v[i]) {
			add_unlisted(&job, l, &reported->v[i], &unlisted);
			continue;
		}
		add_failure(&job, matches.v[i], &reported->v[i]);
		map_put(&last_failure, (uintptr_t)matches.v[i]->unit, &reported->v[i]);
	}
	if (reported->has_log)
		add_listed_predecessors(&job, l, &ran);
	for (size_t i = 0; i < matches.n; i++) {
		const struct listed_test *test = matches.v[i];
		const struct reported_test *last =
			test && !test->problem ? map_get(&last_failure, (uintptr_t)test->unit) : NULL;

		if (last && &reported->v[i] <= last && map_increment(&ran, (uintptr_t)test) == 1)
			test_list_add(&job.ran, test);
	}
	map_clear(&last_failure);
	map_clear(&unlisted);
	map_clear(&ran);
	free(matches.v);
	return job;
}

void failed_job_clear(struct failed_job *job)
{
	map_each(&job->failed, i) {
		failure_report_clear(job->failed.vals[i]);
		free(job->failed.vals[i]);
	}
	map_clear(&job->failed);
	free(job->ran.v);
}
