/* Which times count as gaps between writes, and what passes say about them. */
#include "report/availability.h"
#include "vclock/clock.h"
#include "workload/key_gaps.h"
#include "workload/write_gaps.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

/* Adds a write of one second, and returns the gap in seconds. */
static int64_t add(struct write_gaps *g, size_t target, int64_t sent_s, bool ok)
{
	return write_gaps_add(g, target, sent_s * NS_PER_S, (sent_s + 1) * NS_PER_S, ok) / NS_PER_S;
}

static void a_gap_needs_a_failure_at_every_target(void **state)
{
	struct write_gaps g = {.ntargets = 2, .timeout_ns = NS_PER_S};
	size_t count;

	for (int64_t s = 1; s < 10; s++)
		assert_int_equal(add(&g, 0, s, false), 0);
	assert_int_equal(add(&g, 1, 10, true), 0);
	assert_int_equal(add(&g, 0, 11, false), 0);
	assert_int_equal(add(&g, 1, 12, false), 2);
	assert_int_equal(add(&g, 1, 14, true), 4);
	assert_int_equal(write_gaps_since(&g, 12 * NS_PER_S, &count), 3 * NS_PER_S);
	assert_int_equal(count, 1);
	free(g.v);
}

static void time_without_attempts_is_no_gap(void **state)
{
	struct write_gaps g = {.ntargets = 1, .timeout_ns = NS_PER_S};
	size_t count;

	assert_int_equal(add(&g, 0, 1, false), 1);
	assert_int_equal(add(&g, 0, 60, false), 1);
	assert_int_equal(add(&g, 0, 120, true), 0);
	assert_int_equal(write_gaps_since(&g, 0, &count), 0);
	assert_int_equal(g.busy_since_ns, 120 * NS_PER_S);
	free(g.v);
}

enum { KEYS = 8, BOUND_S = 10 };

/* Makes four writes a second for a minute, to two targets, and returns whether a key breaks the promise. */
static bool has_key_outage(bool (*fails)(int64_t key, size_t target, int64_t second))
{
	struct key_gaps g = {.ntargets = 2, .bound_ns = BOUND_S * NS_PER_S};
	bool has_outage = false;

	for (int64_t i = 0; i < 240; i++) {
		const int64_t key = i % KEYS, sent_ns = NS_PER_S + i * NS_PER_S / 4, now_ns = sent_ns + NS_PER_MS;
		const size_t target = (size_t)(i / KEYS % 2);

		key_gaps_add(&g, key, target, sent_ns, now_ns, !fails(key, target, i / 4));
		has_outage |= key_gaps_outage_ns(&g, key, 0, now_ns) > 0;
	}
	key_gaps_clear(&g);
	return has_outage;
}

static bool one_shard_fails(int64_t key, size_t target, int64_t second)
{
	return key % 2;
}

static bool one_target_fails(int64_t key, size_t target, int64_t second)
{
	return target == 0;
}

static bool fails_over_in_time(int64_t key, size_t target, int64_t second)
{
	return target == 0 || second < BOUND_S - 1;
}

/* Key 0 is unlucky in every write, and the others in every third. */
static bool fails_at_random(int64_t key, size_t target, int64_t second)
{
	return !key || (key + second / 2) % 3 == 0;
}

static void only_a_shard_is_an_outage_of_a_key(void **state)
{
	assert_true(has_key_outage(one_shard_fails));
	assert_false(has_key_outage(one_target_fails));
	assert_false(has_key_outage(fails_over_in_time));
	assert_false(has_key_outage(fails_at_random));
}

/* Adds a passing run, and returns whether the text then suggests the option. */
static bool suggests_option(struct availability_totals *t, const char *json)
{
	struct console_text text = {0};
	struct buf plain = {0};
	bool suggests;

	availability_add_pass(t, &(struct buf){.data = (char *)json, .len = strlen(json)});
	availability_text(t, &text);
	console_plain(&text, &plain);
	suggests = plain.len && strstr(plain.data, "-available 30s");
	console_clear(&text);
	buf_clear(&plain);
	return suggests;
}

#define GAP_AT_N1(is_down) "{\"longest_gap\":{\"ns\":60000000000,\"nodes\":[\"n1\"],\"node_is_down\":" #is_down "}}"

static void only_a_cluster_that_fails_over_gets_the_note(void **state)
{
	struct availability_totals t = {0};

	assert_false(suggests_option(&t, GAP_AT_N1(false)));
	assert_false(suggests_option(&t, "{\"survived\":[\"n2\"]}"));
	assert_true(suggests_option(&t, "{\"survived\":[\"n1\"]}"));
	assert_false(suggests_option(&t, GAP_AT_N1(true)));
	availability_clear(&t);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_gap_needs_a_failure_at_every_target),
		cmocka_unit_test(time_without_attempts_is_no_gap),
		cmocka_unit_test(only_a_shard_is_an_outage_of_a_key),
		cmocka_unit_test(only_a_cluster_that_fails_over_gets_the_note),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
