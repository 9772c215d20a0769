#include "search/flaky/test_record.h"

#include "base/mem.h"
#include "base/printable.h"
#include "base/remove_tree.h"
#include "run/result/symptom/symptom.h"
#include "run/result.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

bool find_fails_command(struct find *find)
{
	return finds_failures(&(struct finds){.v = &find, .n = 1}) > 0;
}

static uint64_t number(const json_t *account, const char *name)
{
	return (uint64_t)json_integer_value(json_object_get(account, name));
}

static bool flag(const json_t *account, const char *name)
{
	return json_is_true(json_object_get(account, name));
}

static const char *text(const json_t *account, const char *name)
{
	const char *value = json_string_value(json_object_get(account, name));

	return value ? value : "";
}

static bool accepted_alike(const struct find *a, const struct find *b)
{
	if (a->pin || b->pin)
		return a->pin && b->pin && !strcmp(a->pin, b->pin);
	return a->tolerated && b->tolerated && a->stall_ns <= b->stall_ns && !strcmp(a->text, b->text);
}

static bool lacks_cause(const struct find *find)
{
	return find->shrunk && !find->causes.n && !find_is_accepted(find);
}

static bool failed_alike(const struct find *a, const struct find *b)
{
	if (find_is_accepted(b) || b->matched || a->cls != b->cls)
		return false;
	if (a->symptom && b->symptom)
		return !strcmp(symptom_member(a->symptom, "key"), symptom_member(b->symptom, "key"));
	return !strcmp(a->text, b->text);
}

/* The find takes the place of one that an earlier hunt could not explain. */
static bool replaces_unexplained(struct test_record *test, size_t earlier_finds, struct find *find)
{
	for (size_t i = 0; i < earlier_finds; i++) {
		struct find *earlier = test->finds.v[i];
		size_t users = 0;

		if (!find->shrunk || !lacks_cause(earlier) || !failed_alike(earlier, find))
			continue;
		for (size_t k = 0; earlier->dir && k < test->finds.n; k++)
			users += test->finds.v[k]->dir && !strcmp(test->finds.v[k]->dir, earlier->dir);
		if (users == 1)
			remove_tree_at(AT_FDCWD, earlier->dir);
		find->count += earlier->count;
		find_free(earlier);
		test->finds.v[i] = find;
		return true;
	}
	return false;
}

/* The budget has ended before the second chance of an unexplained find was shrunk. */
static bool adds_nothing(const struct find *earlier, const struct find *find)
{
	return !find->shrunk && lacks_cause(earlier) && failed_alike(earlier, find);
}

/* Each round finds an accepted or unexplained failure again. One run directory of it is enough. */
static bool repeats_known(struct test_record *test, struct find *find)
{
	for (size_t i = 0; i < test->finds.n; i++) {
		struct find *earlier = test->finds.v[i];

		if (!accepted_alike(earlier, find) && !adds_nothing(earlier, find))
			continue;
		earlier->count += find->count;
		return true;
	}
	return false;
}

/* A run with several symptoms can be the directory of several finds. */
static bool shares_dir(const json_t *finds, const json_t *find)
{
	size_t n = 0;

	for (size_t i = 0; i < json_array_size(finds); i++)
		n += !strcmp(text(json_array_get(finds, i), "dir"), text(find, "dir"));
	return n > 1;
}

static void add_find(struct test_record *test, size_t earlier_finds, const json_t *finds, const json_t *j)
{
	struct find *find = find_from_json(j);

	if (!find)
		return;
	find->matched = flag(j, "matched");
	if (find->dir) {
		char *dir = xasprintf("%s%s%s", test->listed->dir, *test->listed->dir ? "/" : "", find->dir);

		find_set_dir(find, dir);
		free(dir);
	}
	if (!find->count || repeats_known(test, find)) {
		if (find->count && find->dir && !shares_dir(finds, j))
			remove_tree_at(AT_FDCWD, find->dir);
		find_free(find);
		return;
	}
	test->matched |= find->matched;
	if (!replaces_unexplained(test, earlier_finds, find))
		finds_append(&test->finds, find);
}

static void add_notes(struct buf *notes, const char *kind, const char *lines)
{
	for (size_t n; *lines; lines += n + (lines[n] == '\n')) {
		n = strcspn(lines, "\n");
		buf_addf(notes, "  %s: ", kind);
		printable_add(notes, lines, n);
		buf_addc(notes, '\n');
	}
}

/* An unknown syscall, a timeout and a nondeterministic run are finds too, but no failures of the test. */
static bool has_failure(const struct test_record *test)
{
	for (size_t i = 0; i < test->finds.n; i++)
		if (find_fails_command(test->finds.v[i]) && verdict_status(test->finds.v[i]->cls) == STATUS_FAIL)
			return true;
	return false;
}

static bool has_known(const struct test_record *test)
{
	for (size_t i = 0; i < test->finds.n; i++)
		if (test->finds.v[i]->pin)
			return true;
	return false;
}

bool test_record_has_tolerated(const struct test_record *test)
{
	for (size_t i = 0; i < test->finds.n; i++)
		if (test->finds.v[i]->tolerated)
			return true;
	return false;
}

/* The command that should run this test alone has run none. */
static bool was_missed(const struct test_record *test, const json_t *account)
{
	return flag(account, "no_test") && !test->listed->may_be_left_out;
}

static enum test_result result_of(const struct test_record *test, const json_t *account)
{
	if (has_failure(test))
		return test->passed || flag(account, "other_seed_passed") ? TEST_FLAKY : TEST_ALWAYS_FAILS;
	if (*text(account, "error") || finds_failures(&test->finds) || was_missed(test, account))
		return TEST_CANNOT_RUN;
	if (has_known(test))
		return TEST_KNOWN;
	if (test_record_has_tolerated(test))
		return TEST_SLOW;
	if (flag(account, "skipped") && test->hunts == 1)
		return TEST_SKIPPED;
	if (test->runs && !test->passed && !test->matched)
		return TEST_CANNOT_RUN;
	/* The first run of a hunt searches nothing. */
	if (number(account, "runs") + number(account, "other_seeds") > 1 || test->matched)
		return TEST_PASSED;
	return test->result == TEST_PASSED ? TEST_PASSED : TEST_NOT_REACHED;
}

static void take_costs(struct test_record *test, const json_t *account, int64_t runs)
{
	enum { CHEAPER_AT_MOST = 10 }; /* several jobs overlap the opening runs with the others */
	const int64_t all_us = (int64_t)number(account, "search_ms") * 1000, later = runs - TEST_OPENING_RUNS;

	test->opening_us = MIN((int64_t)number(account, "opening_ms") * 1000, all_us);
	test->run_us = later > 0 ? (all_us - test->opening_us) / later : all_us / runs;
	test->run_us = MAX(test->run_us, all_us / runs / CHEAPER_AT_MOST + 1);
}

/* Shrinking may fail to replace a random schedule by switches. Another failing run is another chance. */
static bool needs_cause(const struct test_record *test)
{
	enum { HUNTS_MAX = 3 };

	for (size_t i = 0; i < test->finds.n; i++)
		if (find_fails_command(test->finds.v[i]) && !lacks_cause(test->finds.v[i]))
			return false;
	return test->result == TEST_FLAKY && test->hunts < HUNTS_MAX;
}

void test_record_add_hunt(struct test_record *test, const json_t *account)
{
	const json_t *finds = json_object_get(account, "finds");
	const uint64_t runs = number(account, "runs"), other_seeds = number(account, "other_seeds");
	const bool other_seed_passed = flag(account, "other_seed_passed");
	const size_t earlier_finds = test->finds.n;

	if (!test->hunts++) {
		add_notes(&test->notes, "warning", text(account, "warnings"));
		add_notes(&test->notes, "hint", text(account, "hints"));
	}
	test->runs += runs + other_seeds;
	test->passed += number(account, "passed") + other_seed_passed;
	test->failed += number(account, "failed") + other_seeds - other_seed_passed;
	test->has_threads |= flag(account, "has_threads");
	test->has_timers |= flag(account, "has_timers");
	test->learns = number(account, "last_new_run") * 2 > runs;
	test->has_conflicts |= flag(account, "has_conflicts");
	if (runs)
		take_costs(test, account, (int64_t)runs);
	for (size_t i = 0; i < json_array_size(finds); i++)
		add_find(test, earlier_finds, finds, json_array_get(finds, i));
	test->result = result_of(test, account);
	test->finished = !test->passed || (test->result != TEST_PASSED && test->result != TEST_KNOWN &&
					   test->result != TEST_SLOW && test->result != TEST_NOT_REACHED);
	test->finished &= !needs_cause(test);
	/* Only an abandoned first run is repeated with the same seed. Any other may have been a hang. */
	if (test->finished || !test->abandoned_ms || test->hunts == 1 || *text(account, "doubt"))
		buf_reset(&test->reason);
	if (*text(account, "error"))
		buf_adds(&test->reason, text(account, "error"));
	else if (was_missed(test, account))
		buf_adds(&test->reason, "the runner lists it, but runs no test when it is selected by that name");
	else if (test->result == TEST_CANNOT_RUN)
		buf_adds(&test->reason, text(account, "undecided"));
	else if (test->result == TEST_PASSED && *text(account, "doubt"))
		buf_adds(&test->reason, text(account, "doubt"));
}

void test_record_add_suite_run(struct test_record *test, const json_t *account)
{
	test->suite_tried = number(account, "runs") > 0;
	if (flag(account, "matched"))
		test->result = TEST_DEPENDS;
}

void test_record_add_abandoned_run(struct test_record *test, int64_t ms)
{
	test->abandoned_ms = ms;
	if (test->finished)
		return;
	buf_reset(&test->reason);
	buf_addf(&test->reason, "a run was abandoned after %.1fs, to leave time for the other tests; raise -for",
		 (double)ms / 1000);
}

void test_record_clear(struct test_record *test)
{
	finds_clear(&test->finds);
	buf_clear(&test->reason);
	buf_clear(&test->notes);
}
