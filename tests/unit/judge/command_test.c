/* The exit status that recorded runs add up to. outputs/runs.txt has lines of shards' journals, each after a letter. */
#include "base/mem.h"
#include "run/result.h"
#include "store/journal/record.h"
#include "store/migrate/migrate.h"
#include "trial/tally.h"

#include <ctype.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

/* Returns the recorded run with this letter. In upper case it is a control. */
static struct trial trial_of(char letter)
{
	FILE *file = fopen("tests/unit/judge/outputs/runs.txt", "re");
	char line[4096];
	struct trial t;
	json_t *record;

	assert_non_null(file);
	do
		assert_non_null(fgets(line, sizeof line, file));
	while (*line != tolower(letter));
	fclose(file);
	record = json_loads(strchr(line, '{'), 0, NULL);
	migrate_journal_line(record, NULL, NULL); /* one run is of 0.8.0 */
	assert_true(record_load(record, &t));
	t.members = json_incref(json_object_get(record, "result"));
	json_decref(record);
	t.control = isupper(letter);
	return t;
}

static void add_runs(struct tally *tally, const char *letters)
{
	for (; *letters; letters++) {
		struct trial t = trial_of(*letters);

		tally_add(tally, &t);
		trial_clear(&t);
	}
}

static void expect(struct tally tally, const char *letters, int status)
{
	add_runs(&tally, letters);
	if ((int)tally_status(&tally) != status)
		fail_msg("the runs '%s' give %d, not %d", letters, tally_status(&tally), status);
	tally_clear(&tally);
}

static const struct tally plain;

static void test_outcomes(void **state)
{
	static const char *const letters[OUTCOMES] = {"phao", "fuk", "igse", "t"};

	for (enum outcome outcome = 0; outcome < OUTCOMES; outcome++)
		for (const char *letter = letters[outcome]; *letter; letter++) {
			struct trial t = trial_of(*letter);

			assert_int_equal(outcome_of(&t.res), outcome);
			trial_clear(&t);
		}
}

static void test_failures(void **state)
{
	expect(plain, "", 0);
	expect(plain, "ph", 0);
	expect(plain, "hf", 1);
	expect(plain, "fuigtm", 1);
	expect(plain, "ht", 124);
	expect(plain, "hu", 2);
	expect(plain, "hk", 0);
}

static void test_wanted_failure(void **state)
{
	struct trial t = {.should_fail = true, .res.cls = CLASS_EXIT};
	struct tally tally = {0};

	tally_add(&tally, &t);
	assert_int_equal(tally_status(&tally), STATUS_PASS);
	t.res.cls = CLASS_NONDETERMINISM;
	tally_add(&tally, &t);
	assert_int_equal(tally_status(&tally), STATUS_UNREPEATABLE);
}

static void test_every_run_without_a_fault_needs_a_verdict(void **state)
{
	expect(plain, "P", 0);
	expect(plain, "E", 2);
	expect(plain, "pppppppppi", 2);
	expect(plain, "hhhhhhhhhs", 2);
	expect(plain, "hhhhhhhhhe", 2);
	expect(plain, "pv", 0); /* refused values count only through their gap */
	expect(plain, "Pv", 2);
}

static void test_a_fifth_of_the_others_may_lack_one(void **state)
{
	expect(plain, "hhhhhhhhhhhhggg", 0);
	expect(plain, "hhhhhhhhhhhggg", 2);
	expect(plain, "pppppppppppphhhhggg", 2); /* passes without a fault do not outvote them */
	expect(plain, "hhg", 0);
	expect(plain, "hhhgg", 0);
	expect(plain, "hhgg", 2);
	expect(plain, "Pg", 2);
}

static void test_costly_and_switched_runs_are_in_that_share(void **state)
{
	struct trial costly = trial_of('e'), switched = trial_of('i');
	struct tally tally = {0};

	costly.res.too_costly = switched.switched = true;
	add_runs(&tally, "hhhhhhhh");
	tally_add(&tally, &costly);
	tally_add(&tally, &switched);
	assert_int_equal(tally_status(&tally), STATUS_PASS);
	tally_add(&tally, &costly);
	assert_int_equal(tally_status(&tally), STATUS_UNKNOWN);
	trial_clear(&costly);
	trial_clear(&switched);
	tally_clear(&tally);
}

static void test_what_was_asked_for(void **state)
{
	const struct tally explore = {.forgives_errors = true, .needs_all = true, .total = 2};

	expect(explore, "hh", 0);
	expect(explore, "h", 2);
	expect(explore, "ht", 2);
	expect((struct tally){.needs_match = true}, "p", 2);
	expect((struct tally){.needs_match = true, .found = true}, "p", 0);
	expect((struct tally){.wants_faults = FAULTS_WANTED}, "pp", 2);
	expect((struct tally){.wants_faults = FAULTS_WANTED}, "ph", 0);
	expect((struct tally){.wants_faults = FAULTS_IF_TARGETS}, "pp", 2);
	expect((struct tally){.wants_faults = FAULTS_IF_TARGETS}, "P", 0); /* -runs 1 asks for no more */
	expect((struct tally){.wants_faults = FAULTS_POSSIBLE}, "p", 0);
	expect((struct tally){.time_over = true}, "PP", 2);
	expect((struct tally){.time_over = true}, "Pp", 0);
}

static void test_unreached_properties(void **state)
{
	expect((struct tally){.unreached = 1, .total = 2}, "pp", 2);
	expect((struct tally){.unreached = 1, .total = 9, .time_over = true}, "pp", 2);
	expect((struct tally){.unreached = 1, .total = 9}, "pp", 0);
	expect((struct tally){.unreached = 1, .total = 2, .partial = true}, "pp", 0);
}

static void test_gaps(void **state)
{
	const struct tally accepting = {.accepted_gaps = GAP_BIT(GAP_IDLE_FAULT)};

	expect(plain, "aa", 2);
	expect(plain, "aha", 0); /* one run has tested it */
	expect(plain, "Pa", 2);  /* but a control cannot */
	expect(plain, "A", 2);
	expect(plain, "hmh", 2);
	expect(accepting, "aa", 0);
	expect(accepting, "am", 2);
	expect((struct tally){.ignores_gaps = true}, "m", 0);
}

static void test_gap_of_an_older_journal(void **state)
{
	struct tally tally = {0};
	struct buf why = {0};

	add_runs(&tally, "oa");
	assert_int_equal(command_judge(&tally, &why), STATUS_UNKNOWN);
	assert_string_equal(why.data,
			    "not tested: -fault crash.1 had no effect; to accept that, add -accept idle-fault");
	buf_clear(&why);
	tally_clear(&tally);
}

static void test_each_gap_has_its_own_name(void **state)
{
	for (enum gap gap = 0; gap < GAP_OTHER; gap++) {
		struct buf name = {0}, stored = {0}, loaded = {0};
		gap_set set = 0;

		gap_set_say(&name, GAP_BIT(gap));
		assert_int_equal(gap_set_parse(&set, name.data, &(struct err){0}), 0);
		assert_int_equal(set, GAP_BIT(gap));
		gap_add(&stored, gap, "");
		gaps_load(&loaded, stored.data);
		assert_true(gaps_have(&loaded, gap));
		buf_clear(&name);
		buf_clear(&stored);
		buf_clear(&loaded);
	}
}

/* simrun flaky adds up the hunts of a test in this way. */
static void test_doubts_of_several_hunts(void **state)
{
	static const struct {
		const char *hunts[2];
		int status;
	} cases[] = {
		{{"Pa", "Ph"}, 0}, {{"Pa", "P"}, 2}, {{"Pm", "Ph"}, 2}, {{"Pg", "Phhhh"}, 0}, {{"Phgg", "Phg"}, 2}};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct tally test = {0};

		for (size_t k = 0; k < ARRAY_LEN(cases[i].hunts); k++) {
			struct tally hunt = {0};
			json_t *doubts;

			add_runs(&hunt, cases[i].hunts[k]);
			doubts = tally_doubts_json(&hunt);
			tally_add_doubts(&test, doubts);
			json_decref(doubts);
			tally_clear(&hunt);
		}
		expect(test, "", cases[i].status);
	}
}

static void test_thin_runs(void **state)
{
	static const uint64_t ok[] = {100, 20, 19, 0};
	struct tally tally = {0};

	for (size_t i = 0; i < ARRAY_LEN(ok); i++)
		tally_add(&tally, &(struct trial){.control = !i, .res.ops.ok = ok[i]});
	assert_int_equal(tally.thin, 2);
	tally_clear(&tally);
}

static void test_evidence(void **state)
{
	assert_null(evidence_missing(&(struct evidence){.has_workload = true, .workload_passed = true}));
	assert_null(evidence_missing(&(struct evidence){.has_workload = true, .evaluated_property = true}));
	assert_null(evidence_missing(&(struct evidence){.names_model = true, .ok_operations = 1}));
	assert_null(evidence_missing(&(struct evidence){.nodes_lasted = true}));
	assert_non_null(evidence_missing(&(struct evidence){0}));
	assert_non_null(evidence_missing(&(struct evidence){.ok_operations = 1, .check_unfinished = true}));
	assert_non_null(evidence_missing(&(struct evidence){.has_workload = true, .nodes_lasted = true}));
	assert_non_null(evidence_missing(
		&(struct evidence){.names_model = true, .workload_passed = true, .evaluated_property = true}));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_outcomes),
		cmocka_unit_test(test_failures),
		cmocka_unit_test(test_wanted_failure),
		cmocka_unit_test(test_every_run_without_a_fault_needs_a_verdict),
		cmocka_unit_test(test_a_fifth_of_the_others_may_lack_one),
		cmocka_unit_test(test_costly_and_switched_runs_are_in_that_share),
		cmocka_unit_test(test_what_was_asked_for),
		cmocka_unit_test(test_unreached_properties),
		cmocka_unit_test(test_gaps),
		cmocka_unit_test(test_gap_of_an_older_journal),
		cmocka_unit_test(test_each_gap_has_its_own_name),
		cmocka_unit_test(test_doubts_of_several_hunts),
		cmocka_unit_test(test_thin_runs),
		cmocka_unit_test(test_evidence),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
