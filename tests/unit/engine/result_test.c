/* Results: how they are packed, written and compared. */
#include "engine/divergence.h"
#include "run/result.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

static void describe(const char *a, const char *b, const char *expected)
{
	struct run_result ra = {0}, rb = {0};
	struct buf out = {0};

	buf_adds(&ra.recorded, a);
	buf_adds(&rb.recorded, b);
	divergence_describe(&out, &ra, &rb, 0, 4096);
	assert_string_equal(out.data, expected);
	buf_clear(&out);
	run_result_clear(&ra);
	run_result_clear(&rb);
}

static void test_describe(void **state)
{
	describe("0\tn\ta()\t1\n1\tn\tb()\t2\n", "0\tn\ta()\t1\n1\tn\tc()\t3\n",
		 "host call 1: n b() vs n c(), after n a()");
	describe("0\tn\ta()\t1\n", "0\tn\tb()\t1\n", "host call 0: n a() vs n b(), after no call");
	describe("0\tn\ta()\t1\n", "0\tn\ta()\t2\n", "host call 0: n a() vs n a() with other bytes, after no call");
	describe("0\tn\ta()\t1\n1\tn\tb()\t2\n", "0\tn\ta()\t1\n",
		 "host call 1: n b() vs no further call, after n a()");
	describe("0\tn\ta()\t1\n", "0\tn\ta()\t1\n1\tn\tb()\t2\n",
		 "host call 1: no further call vs n b(), after n a()");
	describe("", "", "the runs differ in host calls 0 to 4095, but not when these were run again and recorded");
}

static void test_window(void **state)
{
	uint64_t wa[] = {1, 2, 3}, wb[] = {1, 2, 4}, from, to;
	struct run_result a = {.windows = wa, .nwindows = 3}, b = {.windows = wb, .nwindows = 3};

	divergence_window(&a, &b, &from, &to);
	assert_true(from == 2 * 4096 - 1 && to == 3 * 4096);
	b.nwindows = 2;
	divergence_window(&a, &b, &from, &to);
	assert_true(from == 2 * 4096 - 1 && to == 3 * 4096);
	wb[0] = 9;
	divergence_window(&a, &b, &from, &to);
	assert_true(from == 0 && to == 4096);
}

static void test_unpack_refuses(void **state)
{
	struct run_result r = {0}, out;
	struct buf b = {0}, part;

	buf_adds(&r.details, "some output");
	result_pack(&b, &r);
	assert_true(result_complete(&b));
	for (size_t n = 0; n < b.len; n++) {
		part = (struct buf){.data = b.data, .len = n};
		assert_false(result_complete(&part));
		assert_int_equal(result_unpack(&part, &out), -1);
		run_result_clear(&out);
	}
	buf_clear(&b);
	run_result_clear(&r);
}

static void test_json(void **state)
{
	struct run_config cfg = {.sched = SCHED_POLICY_FIFO};
	struct run_result r = {.cls = CLASS_DEADLOCK,
			       .message = "stuck \xff",
			       .virtual_ns = 7,
			       .real_ms = 8,
			       .calls = 9,
			       .hash = 0xab};
	json_t *j;
	char *text;

	buf_adds(&r.warnings, "one\ntwo\n");
	j = result_json(&cfg, UINT64_MAX, &r);
	text = json_dumps(j, JSON_COMPACT | JSON_PRESERVE_ORDER);
	assert_string_equal(
		text,
		"{\"seed\":\"18446744073709551615\",\"verdict\":\"fail\",\"class\":\"deadlock\","
		"\"message\":\"stuck \xef\xbf\xbd\",\"virtual_ns\":7,\"real_ms\":8,"
		"\"cpu_us\":{\"supervisor\":0,\"guests\":0,\"checker\":0},\"host_calls\":9,"
		"\"determinism_hash\":\"00000000000000ab\",\"sched\":\"fifo\",\"epoch_s\":0,\"time_horizon\":false,"
		"\"inconclusive\":false,\"faults\":{},\"faults_without_effect\":[],\"budget\":0,\"warnings\":[\"one\",\"two\"]}");
	free(text);
	json_decref(j);
	run_result_clear(&r);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_describe),
		cmocka_unit_test(test_window),
		cmocka_unit_test(test_unpack_refuses),
		cmocka_unit_test(test_json),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
