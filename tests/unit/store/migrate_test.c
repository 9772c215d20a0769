/* The conversions of migrate() that the files in tests/compat/files/ do not need. */
#include "store/migrate/migrate.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "run/result.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

/* Parses JSON in which ` stands for a double quote. */
static json_t *parse(const char *text)
{
	char *copy = xstrdup(text);
	json_t *j;

	for (char *c = copy; (c = strchr(c, '`'));)
		*c = '"';
	j = json_loads(copy, 0, NULL);
	assert_non_null(j);
	free(copy);
	return j;
}

static void assert_json(const json_t *got, const char *expected)
{
	json_t *wanted = parse(expected);

	if (!json_equal(got, wanted))
		fail_msg("got %s", json_dumps(got, 0));
	json_decref(wanted);
}

/* Also checks that a second conversion changes nothing. `expected` is NULL if the first must not either. */
static void expect(enum stored_kind kind, const char *stored, const char *expected)
{
	json_t *j = parse(stored);

	for (int i = 0; i < 2; i++) {
		assert_int_equal(migrate(kind, j, &(struct err){0}), 0);
		assert_json(j, expected ?: stored);
	}
	json_decref(j);
}

static void expect_line(const char *header, const char *stored, const char *expected)
{
	json_t *first = parse(header), *line = parse(stored), *last = parse("{`finds`: {`d`: `a crash`}}");

	for (int i = 0; i < 2; i++) {
		migrate_journal_line(line, first, last);
		assert_json(line, expected ?: stored);
	}
	json_decref(first);
	json_decref(last);
	json_decref(line);
}

static void results_get_facts_from_their_sentences(void **state)
{
	expect(STORED_RESULT, "{`class`: `timeout`, `message`: `expired while running db: process 7`}",
	       "{`class`: `timeout`, `message`: `expired while running db: process 7`, `format`: 10,"
	       "`wall_clock_limit`: true, `busiest_node`: `db`}");
	expect(STORED_RESULT, "{`class`: `timeout`, `message`: `the run cannot end: x`}",
	       "{`class`: `timeout`, `message`: `the run cannot end: x`, `format`: 10, `wall_clock_limit`: false}");
	expect(STORED_RESULT, "{`hints`: [`other`, `the driver gave up at its first error reply`]}",
	       "{`hints`: [`other`, `the driver gave up at its first error reply`], `format`: 10, `gave_up`: `at_error`}");
}

static void assertions_get_their_parts(void **state)
{
	json_t *pin = parse("{`failure`: {`symptom`: `test: t`, `assertion`: `t: 1 != 2 (a.go:5)`}}");

	assert_int_equal(migrate(STORED_PIN, pin, &(struct err){0}), 0);
	assert_json(json_object_get(pin, "failure"),
		    "{`symptom`: `test: t`, `assertion`: {`message`: `1 != 2`, `location`: `a.go:5`}}");
	json_decref(pin);
	expect(STORED_RESULT, "{`symptoms`: [{`test`: `t`, `text`: `t: odd (a.go:5)`, `former_key`: `k`}]}",
	       "{`symptoms`: [{`test`: `t`, `text`: `t: odd (a.go:5)`, `message`: `odd`}], `format`: 10}");
}

static void violations_get_their_time(void **state)
{
	expect(STORED_RESULT, "{`message`: `m`, `history_fails_ns`: 7}",
	       "{`message`: `m`, `history_fails_ns`: 7, `format`: 10,"
	       "`violation`: {`message`: `m`, `at_ns`: 7, `operations`: []}}");
}

static void later_formats_are_refused(void **state)
{
	json_t *j = parse("{`format`: 11}");

	assert_int_equal(migrate(STORED_INPUTS, j, &(struct err){0}), -1);
	assert_int_equal(migrate(STORED_TESTS, j, &(struct err){0}), -1);
	json_decref(j);
}

static void only_simruns_own_failures_are_reworded(void **state)
{
	expect(STORED_RESULT, "{`class`: `output`, `message`: `db printed what \\`a*$1\\` forbids: $2`}",
	       "{`class`: `output`, `message`: `db printed a forbidden line (it matches \\`a*$1\\`): $2`, `format`: 10}");
	expect(STORED_RESULT, "{`class`: `linearizability`, `message`: `24's get (line 5), B's put (line 3)`}",
	       "{`class`: `linearizability`, `message`: `process 24's get (line 5), B's put (line 3)`, `format`: 10}");
	expect(STORED_RESULT, "{`class`: `assert`, `message`: `24's get (line 5)`}",
	       "{`class`: `assert`, `message`: `24's get (line 5)`, `format`: 10}");
	expect(STORED_RESULT, "{`format`: 10, `class`: `timeout`, `details`: [`24's get (line 5)`]}", NULL);
}

static void causes_get_places_and_preemptions(void **state)
{
	expect(STORED_CAUSES, "[{`key`: `durable write:a b`, `remedy`: {`durable`: [`write:a b`, `create:c`]}}]",
	       "[{`key`: `durable write:a b`, `remedy`: {`durable`: [`write:a b`, `create:c`]}, `places`: [`write:a b`]}]");
	expect(STORED_CAUSES,
	       "[{`sentences`: [`  the stall follows call 1 of read there`, `main is preempted`,"
	       "`  the stall follows call 12 of read there`]}]",
	       "[{`sentences`: [`  the delay begins after the first read syscall at that location`, `main is preempted`,"
	       "`  the delay begins after 12 read syscalls at that location`], `preemptions`: [1]}]");
}

static void events_get_facts_from_their_notes(void **state)
{
	expect(STORED_EVENT, "{`kind`: `data`, `note`: `never arrives, as on #12`}",
	       "{`kind`: `data`, `note`: `never arrives, same request as on connection #12`, `lost`: true, `repeats`: 12,"
	       "`records`: [{`role`: `request`}]}");
	expect(STORED_EVENT, "{`kind`: `data`, `note`: `the last POP of w`}",
	       "{`kind`: `data`, `note`: `w never sends POP again`, `abandoned`: true, `records`: [{`role`: `request`}]}");
	expect(STORED_EVENT, "{`difference`: `overtaken by the request of 3.000012s`}",
	       "{`difference`: `without faults, it precedes the request at 3.000012s`, `overtaken_by_ns`: 3000012000}");
	expect(STORED_EVENT, "{`difference`: `sent 12 times, 11 without faults`}",
	       "{`difference`: `sent 12 times; without faults, 11 times`}");
	expect(STORED_EVENT, "{`difference`: `without faults: new`}",
	       "{`difference`: `without faults, the reply is new`}");
	expect(STORED_EVENT, "{`difference`: `newer`, `note`: ``}", NULL);
}

static void writes_are_guessed_from_texts(void **state)
{
	static const char *const texts[] = {"Prepare INSERT INTO t", "Execute INSERT INTO t",
					    "POST /a.B/List (gRPC)", "POST /List/Add (gRPC)",
					    "Query SELECT 1",        "Parse a; Bind (UPDATE t)"};

	for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
		json_t *event = json_pack("{s:s, s:s}", "kind", "data", "text", texts[i]);

		assert_int_equal(migrate(STORED_EVENT, event, &(struct err){0}), 0);
		assert_int_equal(json_flag_at(json_array_get(json_object_get(event, "records"), 0), "writes"), i % 2);
		json_decref(event);
	}
}

static void corpus_events_keep_their_ids(void **state)
{
	expect(STORED_CORPUS_RECORD, "{`events`: [[5, `n`, 1, ``, ``, 4, 77], [6, `n`, 1, `fsync`, `log`, 4]]}",
	       "{`events`: [[5, `n`, 77], [6, `n`]], `format`: 10}");
}

static void journal_lines_follow_their_header(void **state)
{
	static const char run[] = "{`index`: 0, `result`: {}, `res.node`: `db`, `output`: [[1, `x`, false]]}";

	expect_line("{`format`: 1, `sweep`: {`hunt`: {}}}", run,
		    "{`index`: 0, `result`: {}, `res.node`: `db`, `output`: [[1, `x`, false, `db`]], `control`: true}");
	expect_line("{`format`: 10, `sweep`: {`hunt`: {}}}", run, NULL);
	expect_line("{`format`: 1}", "{`test`: {`result`: `not-reached`, `undecided`: true}}",
		    "{`test`: {`result`: `undecided`, `undecided`: true}}");
	expect_line("{`format`: 1}", "{`test`: {`result`: `not-reached`, `undecided`: false}}", NULL);
	expect_line("{`format`: 1}", "{`find_list`: [{`needs`: `  a\\n  main is preempted\\n`}]}",
		    "{`find_list`: [{`needs`: `  a\\n  main is preempted\\n`, `kept_needs`: [1]}]}");
}

static void journals_get_gaps_and_needs(void **state)
{
	expect_line("{}", "{`gaps`: `-fault a.1 had no effect\\nodd\\n`}",
		    "{`gaps`: `idle-fault\\ta.1\\nother\\todd\\n`}");
	expect_line("{}", "{`test`: {`result`: `passed`, `reason`: `every test was skipped`}}",
		    "{`test`: {`result`: `passed`, `reason`: `every test was skipped`,"
		    "`doubts`: {`gaps`: `all-skipped\\t\\n`, `passed`: 2}}}");
	expect_line("{}", "{`dir`: `d`}", "{`dir`: `d`, `needs`: `a crash`}");
}

static void giving_up_is_no_failure(void **state)
{
	json_t *line = parse("{`out_of_retries`: true, `res.last_line`: `x`, `find_list`: [{`gave_up`: true}],"
			     "`result`: {`verdict`: `fail`, `class`: `exit`, `message`: `m`, `last_line`: `x`}}");
	struct run_result res = {0};

	migrate_journal_line(line, NULL, NULL);
	assert_true(result_verdict_from_json(json_object_get(line, "result"), &res));
	assert_true(res.cls == CLASS_INCONCLUSIVE && res.out_of_retries);
	assert_non_null(strstr(json_text_at(line, "res.message"), "m: x"));
	assert_null(json_object_get(line, "res.last_line"));
	assert_json(json_object_get(line, "find_list"), "[]");
	json_decref(line);
}

/* 0.9.0 stored "tolerated_giving_up" in result.json and in journals, whose format number has not changed since. */
static void giving_up_gets_its_present_key(void **state)
{
	json_t *header = parse("{`format`: 10}");
	json_t *line = parse("{`result`: {`verdict`: `inconclusive`, `class`: `inconclusive`,"
			     "`tolerated_giving_up`: true}}");
	struct run_result res = {};

	expect(STORED_RESULT, "{`format`: 10, `tolerated_giving_up`: true}", "{`format`: 10, `out_of_retries`: true}");
	migrate_journal_line(line, header, nullptr);
	assert_json(line, "{`result`: {`verdict`: `inconclusive`, `class`: `inconclusive`, `out_of_retries`: true}}");
	assert_true(result_verdict_from_json(json_object_get(line, "result"), &res));
	assert_true(res.out_of_retries);
	json_decref(header);
	json_decref(line);
}

static void any_json_is_accepted(void **state)
{
	json_t *odd = parse("[1, {`config`: 1, `causes`: [2], `events`: [3], `sentences`: [4], `key`: 5, `note`: 6}]");

	for (enum stored_kind kind = 0; kind <= STORED_EVENT; kind++) {
		json_t *item = json_deep_copy(json_array_get(odd, 1));

		assert_int_equal(migrate(kind, NULL, &(struct err){0}), 0);
		assert_int_equal(migrate(kind, odd, &(struct err){0}), 0);
		assert_int_equal(migrate(kind, item, &(struct err){0}), 0);
		json_decref(item);
	}
	json_decref(odd);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(results_get_facts_from_their_sentences),
		cmocka_unit_test(assertions_get_their_parts),
		cmocka_unit_test(violations_get_their_time),
		cmocka_unit_test(later_formats_are_refused),
		cmocka_unit_test(only_simruns_own_failures_are_reworded),
		cmocka_unit_test(causes_get_places_and_preemptions),
		cmocka_unit_test(events_get_facts_from_their_notes),
		cmocka_unit_test(writes_are_guessed_from_texts),
		cmocka_unit_test(corpus_events_keep_their_ids),
		cmocka_unit_test(journal_lines_follow_their_header),
		cmocka_unit_test(journals_get_gaps_and_needs),
		cmocka_unit_test(giving_up_is_no_failure),
		cmocka_unit_test(giving_up_gets_its_present_key),
		cmocka_unit_test(any_json_is_accepted),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
