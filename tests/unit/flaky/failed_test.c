/* What -failed reads from logs and from JUnit XML, and which failures match that. */
#include "base/mem.h"
#include "search/flaky/results/job_log.h"
#include "search/explain/likely/report.h"
#include "symptom/former.h"
#include "symptom/symptom.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

/* `expected` has "FILE|TEST|MESSAGE (SOURCE:LINE)" and a newline for each failure. */
static const struct log {
	const struct runner *runner;
	const char *text, *expected;
} logs[] = {
	{&go_runner, "--- FAIL: TestPut (0.01s)\n    queue_test.go:31: got 2 items\nFAIL\nFAIL\texample.com/q\t0.1s\n",
	 "example.com/q|TestPut|got 2 items (queue_test.go:31)\n"},
	{&go_runner,
	 "--- FAIL: TestPut (0.01s)\n    --- FAIL: TestPut/full (0.00s)\n        queue_test.go:40: \n"
	 "            \tError Trace:\t/ci/q/queue_test.go:40\n            \tError:      \tShould be true\n",
	 "|TestPut/full|Should be true (queue_test.go:40)\n"},
	{&go_runner,
	 "{\"Action\":\"output\",\"Output\":\"=== RUN   TestPut\\n\"}\n"
	 "{\"Action\":\"output\",\"Output\":\"    queue_test.go:31: got 2 items\\n\"}\n"
	 "{\"Action\":\"output\",\"Output\":\"--- FAIL: TestPut (0.01s)\\n\"}\n{\"Action\":\"fail\"}\n",
	 "|TestPut|got 2 items (queue_test.go:31)\n"},
	{&go_runner, "=== FAIL: q TestPut (0.01s)\n    queue_test.go:31: got 2 items\n\nDONE 3 tests, 1 failure\n",
	 "q|TestPut|got 2 items (queue_test.go:31)\n"},
	{&go_runner, "panic: test timed out after 10m0s\n\trunning tests:\n\t\tTestPut (9m59s)\n\ngoroutine 7\n",
	 "|TestPut|\n"},
	{&go_runner,
	 "{\"Action\":\"output\",\"Test\":\"TestA\",\"Output\":\"=== CONT  TestA\\n\"}\n"
	 "{\"Action\":\"output\",\"Test\":\"TestB\",\"Output\":\"=== CONT  TestB\\n\"}\n"
	 "{\"Action\":\"output\",\"Test\":\"TestA\",\"Output\":\"    q_test.go:31: got 2\\n\"}\n"
	 "{\"Action\":\"output\",\"Test\":\"TestA\",\"Output\":\"--- FAIL: TestA (0.01s)\\n\"}\n"
	 "{\"Action\":\"output\",\"Test\":\"TestB\",\"Output\":\"    q_test.go:50: all is well\\n\"}\n",
	 "|TestA|got 2 (q_test.go:31)\n"},
	{&go_runner, "--- FAIL: TestPut (0.01s)\nError:     q_test.go:31: got 2\n", "|TestPut|got 2 (q_test.go:31)\n"},
	{&go_runner,
	 "=== RUN   TestA\n=== RUN   TestB\n    TestA: q_test.go:31: got 2\n    TestB: q_test.go:50: all is well\n"
	 "--- FAIL: TestA (0.01s)\n",
	 "|TestA|got 2 (q_test.go:31)\n"},
	{&go_runner, "=== RUN   TestA\n=== RUN   TestA/full\n    q_test.go:31: got 2\n--- FAIL: TestA (0.01s)\n",
	 "|TestA|got 2 (q_test.go:31)\n"},
	{&go_runner,
	 "=== RUN   TestA/ok\n    q_test.go:9: all is well\n--- FAIL: TestA (0.01s)\n    --- PASS: TestA/ok (0.00s)\n",
	 "|TestA|\n"},
	{&go_runner,
	 "=== RUN   TestA\n--- PASS: TestA (0.00s)\n=== RUN   TestB\n=== PAUSE TestB\n=== RUN   TestC\n=== RUN   TestC/x\n"
	 "panic: no item\n\ngoroutine 9 [running]:\nexample.com/q.get()\n\t/ci/q.go:30 +0x27\nFAIL\texample.com/q\t1s\n",
	 "example.com/q|TestC|panic: no item (q.go:30)\n"},
	{&go_runner,
	 "panic: no item\n\ngoroutine 9 [running]:\nexample.com/q.get()\n\t/ci/q.go:30 +0x27\n"
	 "created by example.com/q.TestGet in goroutine 6\n\t/ci/q_test.go:8 +0x1\n",
	 "|TestGet|panic: no item (q.go:30)\n"},
	{&go_runner,
	 "=== RUN   TestA\npanic: of a child\n\ngoroutine 1 [running]:\nmain.main()\n\t/ci/m.go:3\n--- PASS: TestA (0.00s)\n",
	 ""},
	{&pytest_runner,
	 "___ test_a ___\nE   assert 2 == 1\nt.py:12: AssertionError\n_ test_long _\nE   assert 0\nt.py:20: AssertionError\n"
	 "=== short test summary info ===\nFAILED t.py::test_a\nFAILED t.py::test_long\n",
	 "|t.py::test_a|assert 2 == 1 (t.py:12)\n|t.py::test_long|assert 0 (t.py:20)\n"},
	{&cargo_runner,
	 "---- queue::put stdout ----\nthread 'queue::put' panicked at src/queue.rs:57:5:\nno item left\n\n"
	 "failures:\n    queue::put\n\ntest result: FAILED. 0 passed; 1 failed\n",
	 "|queue::put|no item left (queue.rs:57)\n"},
	{&pytest_runner,
	 "=== FAILURES ===\n___ test_put ___\n>       assert size == 1\nE       assert 2 == 1\n\n"
	 "/ci/tests/test_queue.py:12: AssertionError\n=== short test summary info ===\n"
	 "FAILED tests/test_queue.py::test_put - assert 2...\n",
	 "|tests/test_queue.py::test_put|assert 2 == 1 (test_queue.py:12)\n"},
	{&pytest_runner,
	 "=== FAILURES ===\n___ Queue.test_put ___\ntests/test_queue.py:12: in test_put\ntests/helper.py:3: in check\n"
	 "/venv/lib/python3.11/site-packages/x.py:9: in equal\nE   assert 2 == 1\n=== 1 failed in 0.1s ===\n",
	 "|Queue.test_put|assert 2 == 1 (helper.py:3)\n"},
	{&pytest_runner,
	 "___ test_a ___\nTraceback (most recent call last):\n  File \"/ci/t.py\", line 12, in test_a\n    assert a == 1\n"
	 "AssertionError: a is too large\n=== short test summary info ===\nFAILED t.py::test_a - AssertionError: a i...\n",
	 "|t.py::test_a|AssertionError: a is too large (t.py:12)\n"},
	{&mocha_runner,
	 "  1 failing\n\n  1) queue\n       puts:\n\n      AssertionError [ERR_ASSERTION]: Values differ:\n\n2 !== 1\n\n"
	 "      at Context.<anonymous> (q.test.js:4:10)\n\nnpm error at other.js:1\n",
	 "|queue puts|AssertionError [ERR_ASSERTION]: Values differ: (q.test.js:4)\n"},
	{&ctest_runner,
	 "2: other.c:9: fine\n1: /ci/t.c:4: Assertion `a' failed.\n1/2 Test #1: q ....***Failed    0.00 sec\n",
	 "|q|Assertion `a' failed. (t.c:4)\n"},
	{&django_runner,
	 "==========\nFAIL: test_put (t.Queue.test_put)\n----------\nTraceback (most recent call last):\n"
	 "  File \"/ci/t.py\", line 7, in test_put\n    self.assertEqual(size, 1)\nAssertionError: 2 != 1\n",
	 "|t.Queue.test_put|AssertionError: 2 != 1 (t.py:7)\n"},
	{&maven_runner,
	 "Error:  q.QueueTest.put -- Time elapsed: 0.1 s <<< FAILURE!\njava.lang.AssertionError: expected:<1>\n"
	 "\tat org.junit.Assert.fail(Assert.java:89)\n\tat q.QueueTest.put(QueueTest.java:21)\n",
	 "|q.QueueTest.put|java.lang.AssertionError: expected:<1> (QueueTest.java:21)\n"},
	{&googletest_runner,
	 "[ RUN      ] Queue.Put\n/ci/queue_test.cc:9: Failure\nValue of: empty\n\n[  FAILED  ] Queue.Put (1 ms)\n",
	 "|Queue.Put|Value of: empty (queue_test.cc:9)\n"},
	{&ctest_runner,
	 "1/2 Test #1: put one ....Subprocess aborted***Exception:   0.1 sec\nt: /ci/t.c:16: main: Assertion `a' failed.\n"
	 "    Start 2: get\n2/2 Test #2: get ........***Failed    0.1 sec\n0% tests passed\n",
	 "|put one|Assertion `a' failed. (t.c:16)\n|get|\n"},
	{&node_runner,
	 "\u2716 put (7.1ms)\n\u2716 failing tests:\n\ntest at q.test.js:3:3\n\u2716 put (7.1ms)\n  Error: no item\n"
	 "      at run (node:internal/test.js:796:25)\n      at TestContext.<anonymous> (/ci/q.test.js:4:13)\n",
	 "|put|Error: no item (q.test.js:4)\n"},
	{&node_runner, "not ok 1 - put\n  ---\n  error: 'no item'\n  stack: |-\n    f (/ci/q.test.js:4:13)\n  ...\n",
	 "|put|no item (q.test.js:4)\n"},
	{&jest_runner,
	 "FAIL test/q.test.js (5.1 s)\n  \u25cf Console\n\n  \u25cf queue \u203a put\n\n    expect(a).toBe(b) // equal\n\n"
	 "      at check (node_modules/x/y.js:1:2)\n      at Object.toBe (test/q.test.js:4:15)\n",
	 "test/q.test.js|queue     put|expect(a).toBe(b) // equal (q.test.js:4)\n"},
	{&vitest_runner, " FAIL  q.test.ts > queue > put\nAssertionError: expected 1\n \u276f q.test.ts:4:15\n",
	 "q.test.ts|queue > put|AssertionError: expected 1 (q.test.ts:4)\n"},
	{&mocha_runner,
	 "  1) put\n  1 failing\n\n  1) queue\n       put:\n\n      Uncaught Error: no item\n"
	 "      at Context.<anonymous> (C:\\ci\\q.js:4:13)\n",
	 "|queue put|Error: no item (q.js:4)\n"},
	{&playwright_runner,
	 "  1) [chromium] \u203a q.spec.js:3:3 \u203a put \u2500\u2500\n\n    Error: no item\n        at /ci/q.spec.js:4:15\n",
	 "q.spec.js|put|Error: no item (q.spec.js:4)\n"},
	{&pytest_runner,
	 "___ test_a[x] - y] ___\nE   assert 2 == 1\nt.py:12: AssertionError\n=== short test summary info ===\n"
	 "FAILED t.py::test_a[x] - y] - assert 2...\nFAILED t.py::test_b[1 - 2]\nFAILED t.py::test_c - assert v[0] - 1\n",
	 "|t.py::test_a[x] - y]|assert 2 == 1 (t.py:12)\n|t.py::test_b[1 - 2]|\n|t.py::test_c|assert v[0] - 1\n"},
	{&pytest_runner,
	 "It fails on main:\n\n    ___ test_a ___\n    >   assert a == 1\n    E   assert 2 == 1\n\n    t.py:12: AssertionError\n"
	 "    === short test summary info ===\n    FAILED t.py::test_a\n\nAny idea?\n",
	 "|t.py::test_a|assert 2 == 1 (t.py:12)\n"},
#define LATE(name)                                                                                                     \
	"Error: Test \"" name                                                                                          \
	"\" at q.js:1:2 generated asynchronous activity after the test ended. This activity created the error \"Error: closed twice\" and would have caused the test to fail\n"
	{&node_runner,
	 "ok 1 - put \\#1\n# " LATE(
		 "put \\#1") "# Subtest: /ci/q.js\nnot ok 1 - /ci/q.js\n  ---\n  error: 'test failed'\n  ...\n",
	 "|put #1|after the test ended: Error: closed twice\n"},
	{&node_runner, "\u2139 " LATE("put") "\u2716 failing tests:\n\n\u2716 /ci/q.js (7.1ms)\n  'test failed'\n",
	 "|put|after the test ended: Error: closed twice\n"},
	{&any_runner, "--- FAIL: TestPut (0.01s)\n", "|TestPut|\n"},
	{&pytest_runner, "--- FAIL: TestPut (0.01s)\n", ""},
	{&go_runner, "ok  \texample.com/q\t0.1s\n", ""},
};

/* What goes before and after each line, and before the log. */
static const char *const savers[][3] = {
	{"", "\n"},
	{"2026-01-02T03:04:05.1234567Z \033[31m", "\033[0m\r\n"},
	{"test (3.12)\tRun tests\t2026-01-02T03:04:05.1234567Z ", "\n"},
	{"2026-01-02T03:04:05.123456Z 01O ", "\n"},
	{"[2026-01-02T03:04:05.123Z] ", "\n"},
	{"03:04:05  ", "\n"},
	{"[  283s] ", "\n"},
	{"\033_bk;t=1767323045123\a", "\n"},
	{"#12 3.456 ", "\n"},
	{"tests-1  | ", "\ndb-1     | checkpoint complete\n"},
	{"2026-01-02T03:04:05.1234567Z \033[36mtests_1 |\033[0m 2026-01-02T03:04:05.123456789Z ", "\n"},
	{"    ", "\n"},
	{"    ", "\n", "This fails now and then:\n\n"},
	{"\u00a0 ", "\n"},
	{"", "   \n"},
	{"", "\r"},
	{"\t", "\n"},
	{"> ", "\n"},
	{"  2026-01-02T03:04:05.1234567Z ", "\n"},
};

/* Clears the list. */
static void expect_failures(struct reported_tests *tests, const char *expected)
{
	struct buf got = {0};

	for (size_t i = 0; i < tests->n; i++) {
		struct failure_report report = {0};

		failure_report_add(&report, tests->v[i].message, tests->v[i].details);
		buf_addf(&got, "%s|%s|", tests->v[i].file, tests->v[i].name);
		failure_report_describe(&report, &got);
		buf_addc(&got, '\n');
		failure_report_clear(&report);
	}
	assert_string_equal(got.len ? got.data : "", expected);
	reported_tests_clear(tests);
	buf_clear(&got);
}

static void saved_logs(void **state)
{
	for (const struct log *log = logs; log < logs + ARRAY_LEN(logs); log++)
		for (size_t i = 0; i < ARRAY_LEN(savers); i++) {
			struct reported_tests tests = {0};
			struct buf text = {0};

			buf_adds(&text, savers[i][2] ?: "");
			for (const char *line = log->text; *line; line = strchr(line, '\n') + 1)
				buf_addf(&text, "%s%.*s%s", savers[i][0], (int)strcspn(line, "\n"), line, savers[i][1]);
			job_log_parse(&tests, log->runner, text.data, text.len);
			expect_failures(&tests, log->expected);
			buf_clear(&text);
		}
}

static void paths(void **state)
{
	static const char log[] =
		"---- put stdout ----\nthread 'put' panicked at src/queue/mod.rs:57:5:\nno item left\n\n"
		"failures:\n    put\n\ntest result: FAILED. 0 passed; 1 failed\n";
	struct reported_tests tests = {0};
	struct failure_report report = {0};

	assert_int_equal(job_log_parse(&tests, &cargo_runner, log, strlen(log)), 1);
	failure_report_add(&report, tests.v->message, tests.v->details);
	assert_string_equal(report.path, "src/queue/mod.rs");
	failure_report_clear(&report);
	reported_tests_clear(&tests);
}

static void utf16(void **state)
{
	static const uint16_t log[] = u"\ufeffFAILED t.py::test_a[\u00e4\U0001f600] - no item\r\n";
	struct reported_tests tests = {0};

	job_log_parse(&tests, &pytest_runner, (const char *)log, sizeof log - sizeof *log);
	expect_failures(&tests, "|t.py::test_a[\u00e4\U0001f600]|no item\n");
}

static void pinned_name_that_was_cut(void **state)
{
	json_t *j = symptom_json(&(struct symptom){SYMPTOM_TEST, "pytest", .test = "t.py::test_a[x - y]"}, NULL);

	assert_true(symptom_has_stored_key(j, "test: t.py::test_a[x"));
	assert_false(symptom_has_stored_key(j, "test: t.py::test_a"));
	json_decref(j);
}

static void cut_logs(void **state)
{
	for (const struct log *log = logs; log < logs + ARRAY_LEN(logs); log++)
		for (size_t len = 0; len < strlen(log->text); len += 3) {
			struct reported_tests tests = {0};
			const size_t n = job_log_parse(&tests, log->runner, log->text, len);

			assert_int_equal(n, tests.n);
			reported_tests_clear(&tests);
		}
}

static void junit_failures(void **state)
{
	static const char *const rows[][2] = {
		{"<failure message='Failed'>  q_test.go:9: started\n  q_test.go:31: got 2</failure>", "q_test.go:31"},
		{"<failure message='expected 1'>at org.junit.Assert.fail(Assert.java:89)\n"
		 "at java.base/java.util.List.of(List.java:5)\nat q.T.check(T.java:30)\nat q.T.put(T.java:21)</failure>",
		 "expected 1 (T.java:30)"},
		{"<flakyFailure message='expected 1'><stackTrace>at q.T.put(T.java:21)</stackTrace></flakyFailure>",
		 "expected 1 (T.java:21)"},
		{"<failure message=''/><system-out>t: t.c:16: main: Assertion `a' failed.</system-out>", "t.c:16"},
		{"<failure>no item\nat q.js:4:1</failure><system-out>log.js:9: hello</system-out>", "no item (q.js:4)"},
		{"<failure/>", ""},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		char *xml = xasprintf("<testsuite><testcase name='a'>%s</testcase></testsuite>", rows[i][0]);
		char *expected = xasprintf("|a|%s\n", rows[i][1]);
		struct reported_tests tests = {0};

		assert_int_equal(junit_report_parse(&tests, xml, strlen(xml), &(struct err){0}), 0);
		expect_failures(&tests, expected);
		free(expected);
		free(xml);
	}
}

static void matches(void **state)
{
	static const struct {
		const char *reported, *details; /* of the report */
		const char *message, *file, *line;
		enum report_match expected;
	} rows[] = {
		{"got 2 items", "/ci/q_test.go:31", "got none", "q_test.go", "31", REPORT_SAME},
		{"got 2 items", "q_test.go:31", "got 3 items", "q_test.go", "35", REPORT_MOVED},
		{"got 2 items", "q_test.go:31", "got 3 items", "r_test.go", "31", REPORT_MOVED},
		{"got 2 items", "q_test.go:31", "too slow", "q_test.go", "3", REPORT_OTHER},
		{"got 2 items", "q_test.go:31", "Error: got 3 items", "", "", REPORT_SAME},
		{"AssertionError [ERR_ASSERTION]: got 2 items", "", "got 3 items", "q.js", "4", REPORT_SAME},
		{"KeyError: 3", "t.py:12", "3 threads are left", "", "", REPORT_OTHER},
		{"KeyError: 3", "", "KeyError: 4", "t.py", "12", REPORT_SAME},
		{"got 2 ite...", "", "got 3 items", "q_test.go", "35", REPORT_SAME},
		{"got 2 items", "", "got 3 apples", "q_test.go", "35", REPORT_OTHER},
		{"timed out", "q_test.go:31", "the login has timed out", "q_test.go", "35", REPORT_OTHER},
		{"timed out", "", "the login has timed out", "q_test.go", "35", REPORT_OTHER},
		{"timed out", "", "timed out at the login", "", "", REPORT_OTHER},
		{"race detected", "testing.go:1465: x", "race detected", "testing.go", "1712", REPORT_SAME},
		{"", "/ci/t.c:16: check failed", "src/t.c:16: check failed", "", "", REPORT_SAME},
		{"", "/ci/t.c:16: check failed", "src/t.c:17: check failed", "", "", REPORT_OTHER},
		{"Failed", "", "anything", "q_test.go", "35", REPORT_SAME},
		{"Timeout of 2000ms exceeded", "", "deadlock", "", "", REPORT_SAME},
		{"got 2 items", "", "deadlock", "", "", REPORT_OTHER},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct symptom s = {.source = SYMPTOM_TEST, .test = "TestPut"};
		struct failure_report report = {0};
		struct failure failure = {.cls = strcmp(rows[i].message, "deadlock") != 0 ? CLASS_EXIT
											  : CLASS_DEADLOCK};

		SYMPTOM_SET(s.message, rows[i].message);
		symptom_set_frame(&s, "", rows[i].file, rows[i].line);
		failure.symptom = symptom_json(&s, NULL);
		failure.text = xstrdup(json_string_value(json_object_get(failure.symptom, "text")));
		failure_report_add(&report, rows[i].reported, rows[i].details);
		if (failure_report_match(&report, &failure) != rows[i].expected)
			fail_msg("row %zu gives %d", i, failure_report_match(&report, &failure));
		assert_int_equal(failure_report_match(NULL, &failure), REPORT_ABSENT);
		failure_report_clear(&report);
		failure_clear(&failure);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(saved_logs),
					   cmocka_unit_test(cut_logs),
					   cmocka_unit_test(paths),
					   cmocka_unit_test(utf16),
					   cmocka_unit_test(pinned_name_that_was_cut),
					   cmocka_unit_test(junit_failures),
					   cmocka_unit_test(matches)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
