/* What a result counts as, which status results add up to, and what is evidence. */
#include "base/mem.h"
#include "run/result.h"
#include "engine/trial/tally.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

/* A letter stands for a run; in upper case it is a control. */
static struct trial trial_of(char letter)
{
	static const struct {
		char letter;
		enum verdict_class cls;
	} classes[] = {{'f', CLASS_EXIT},    {'n', CLASS_NONDETERMINISM}, {'t', CLASS_TIMEOUT}, {'u', CLASS_UNKNOWN},
		       {'h', CLASS_HARNESS}, {'i', CLASS_INCONCLUSIVE},   {'s', CLASS_SETUP}};
	const char lower = (char)(letter | 0x20);
	struct trial t = {.control = letter != lower, .res.inconclusive = lower == 'b'};

	for (size_t i = 0; i < ARRAY_LEN(classes); i++)
		if (classes[i].letter == lower)
			t.res.cls = classes[i].cls;
	if (lower == 'e')
		strcpy(t.res.no_evidence, "nothing happened");
	return t;
}

static enum exit_status status_of(struct tally tally, const char *runs)
{
	enum exit_status status;

	for (; *runs; runs++) {
		const struct trial t = trial_of(*runs);

		tally_add(&tally, &t);
	}
	status = tally_status(&tally);
	tally_clear(&tally);
	return status;
}

static void test_outcomes(void **state)
{
	static const char *const letters[OUTCOMES] = {"p", "fn", "isbe", "tuh"};

	for (enum outcome outcome = 0; outcome < OUTCOMES; outcome++)
		for (const char *letter = letters[outcome]; *letter; letter++) {
			const struct trial t = trial_of(*letter);

			assert_int_equal(outcome_of(&t.res), outcome);
		}
}

/* Reports and the MCP server get a result through its JSON. */
static void test_outcomes_survive_json(void **state)
{
	for (const char *letter = "pfnisbetuh"; *letter; letter++) {
		const struct trial t = trial_of(*letter);
		json_t *j = result_json(&t.cfg, 1, &t.res);
		struct run_result read = {0};

		assert_true(result_verdict_from_json(j, &read));
		assert_int_equal(outcome_of(&read), outcome_of(&t.res));
		json_decref(j);
	}
}

static void test_statuses(void **state)
{
	static const struct {
		const char *runs;
		int status;
	} cases[] = {{"", 0},   {"pp", 0},   {"pisbe", 0}, {"pf", 1},   {"ftu", 1}, {"fn", 3}, {"pt", 124},
		     {"pu", 2}, {"nh", 125}, {"e", 2},     {"isbe", 2}, {"ef", 1},  {"P", 0},  {"E", 2},
		     {"Pi", 2}, {"PPe", 2},  {"Pip", 0},   {"Ep", 0},   {"Fi", 1}};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		if ((int)status_of((struct tally){0}, cases[i].runs) != cases[i].status)
			fail_msg("the runs '%s' do not give %d", cases[i].runs, cases[i].status);
}

static void test_rules(void **state)
{
	const struct tally explore = {.forgives_errors = true, .needs_all = true, .total = 2};

	assert_int_equal(status_of(explore, "pp"), STATUS_PASS);
	assert_int_equal(status_of(explore, "p"), STATUS_UNKNOWN);
	assert_int_equal(status_of(explore, "pt"), STATUS_UNKNOWN);
	assert_int_equal(status_of(explore, "fh"), STATUS_FAIL);
	assert_int_equal(status_of((struct tally){.needs_match = true}, "p"), STATUS_UNKNOWN);
	assert_int_equal(status_of((struct tally){.needs_match = true, .found = true}, "p"), STATUS_PASS);
	assert_int_equal(status_of((struct tally){.wants_faults = true}, "p"), STATUS_PASS);
	assert_int_equal(status_of((struct tally){.wants_faults = true, .strict = true}, "p"), STATUS_UNKNOWN);
	assert_int_equal(status_of((struct tally){.strict = true}, "P"), STATUS_PASS); /* -runs 1 asks for no more */
	assert_int_equal(status_of((struct tally){.strict = true, .time_over = true}, "PP"), STATUS_UNKNOWN);
	assert_int_equal(status_of((struct tally){.strict = true, .time_over = true}, "Pp"), STATUS_PASS);
}

static void test_unreached_properties(void **state)
{
	assert_int_equal(status_of((struct tally){.unreached = 1, .total = 2}, "pp"), STATUS_FAIL);
	assert_int_equal(status_of((struct tally){.unreached = 1, .total = 9, .time_over = true}, "pp"), STATUS_FAIL);
	assert_int_equal(status_of((struct tally){.unreached = 1, .total = 9}, "pp"), STATUS_PASS);
	assert_int_equal(status_of((struct tally){.unreached = 1, .total = 2, .partial = true}, "pp"), STATUS_PASS);
	assert_int_equal(status_of((struct tally){.unreached = 1, .total = 2}, "ii"), STATUS_UNKNOWN);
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

static void add_with_gaps(struct tally *tally, const char *fault, const char *node)
{
	struct trial t = {0};

	gap_add(&t.res.gaps, GAP_IDLE_FAULT, fault);
	gap_add(&t.res.gaps, GAP_UNSTARTED_NODE, node);
	tally_add(tally, &t);
	trial_clear(&t);
}

static void test_gaps_of_shards_are_listed_once(void **state)
{
	struct tally tally = {0};
	struct buf gaps = {0};

	gap_add(&gaps, GAP_UNSTARTED_NODE, "n1");
	tally_add_gaps(&tally, &gaps);
	gap_add(&gaps, GAP_UNSTARTED_NODE, "n2");
	tally_add_gaps(&tally, &gaps);
	assert_string_equal(tally.gaps.data, "node n1 was never started\nnode n2 was never started\n");
	buf_clear(&gaps);
	tally_clear(&tally);
}

static void test_gaps_that_all_runs_share(void **state)
{
	struct tally tally = {.strict = true};
	struct buf why = {0};

	add_with_gaps(&tally, "a", "n1");
	add_with_gaps(&tally, "a", "n10");
	assert_true(tally_doubts(&tally, &why));
	assert_string_equal(why.data, "not tested (-strict): -fault a had no effect");
	add_with_gaps(&tally, "b", "n1");
	assert_int_equal(tally_status(&tally), STATUS_PASS);
	gap_add(&tally.gaps, GAP_DISTURBED, "snapshots");
	assert_int_equal(tally_status(&tally), STATUS_UNKNOWN);
	buf_clear(&why);
	tally_clear(&tally);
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

/* One run without a fault, and one whose faults are `faults`. */
static enum exit_status status_with_faults(const char *faults, char letter, bool horizon, bool endless)
{
	struct trial t = trial_of(letter);
	struct tally tally = {0};

	tally_add(&tally, &(struct trial){.res.horizon = endless});
	buf_adds(&t.res.faults, faults);
	t.res.horizon = horizon;
	tally_add(&tally, &t);
	trial_clear(&t);
	return status_of(tally, "");
}

static void test_no_fault_is_survived(void **state)
{
	assert_int_equal(status_with_faults("crash 1 1\n", 'p', false, false), STATUS_PASS);
	assert_int_equal(status_with_faults("crash 1 1\n", 'e', true, false), STATUS_UNKNOWN);
	assert_int_equal(status_with_faults("cut 1 0\ncrash 10 10\n", 'i', false, false), STATUS_UNKNOWN);
	assert_int_equal(status_with_faults("cut 1 0\n", 'i', false, false), STATUS_PASS);
	assert_int_equal(status_with_faults("crash 1 1\n", 'p', true, false), STATUS_UNKNOWN);
	assert_int_equal(status_with_faults("crash 1 1\n", 'p', true, true), STATUS_PASS);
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
		cmocka_unit_test(test_outcomes_survive_json),
		cmocka_unit_test(test_statuses),
		cmocka_unit_test(test_rules),
		cmocka_unit_test(test_unreached_properties),
		cmocka_unit_test(test_wanted_failure),
		cmocka_unit_test(test_gaps_that_all_runs_share),
		cmocka_unit_test(test_gaps_of_shards_are_listed_once),
		cmocka_unit_test(test_thin_runs),
		cmocka_unit_test(test_no_fault_is_survived),
		cmocka_unit_test(test_evidence),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
