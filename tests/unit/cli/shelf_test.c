/* Which snapshots a lane keeps. The sockets are absent, so nothing here has a process. */
#include "engine/snapshots/shelf.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

enum { MIB = 1 << 20 };

static void begin_family(struct shelf *s)
{
	s->busy = NULL;
	s->busy = shelf_free_slot(s);
	*s->busy = (struct kept_family){.key = 1, .link = {.channel = -1, .run_channel = -1}, .pidfd = -1};
}

static void add(struct shelf *s, uint64_t syscalls, uint64_t mib)
{
	shelf_add(s, (struct snapshot){.socket = -1, .syscalls = syscalls, .bytes = mib * MIB});
}

static void test_least_gain_goes_first(void **state)
{
	struct shelf s = {.max_bytes = UINT64_C(35) * MIB, .max_snapshots = SHELF_SNAPSHOTS_MAX};

	begin_family(&s);
	add(&s, 5000, 10);
	add(&s, 9000, 10);
	add(&s, 5010, 10);
	add(&s, 20000, 10);
	assert_int_equal(s.n, 3);
	assert_true(shelf_bytes(&s) <= s.max_bytes);
	assert_int_equal(s.kept[0].snapshot.syscalls, 20000);
	assert_int_equal(s.kept[1].snapshot.syscalls, 9000);
	assert_int_equal(s.kept[2].snapshot.syscalls, 5000);
}

static void test_used_snapshot_stays(void **state)
{
	struct shelf s = {.max_bytes = UINT64_MAX, .max_snapshots = SHELF_SNAPSHOTS_MAX};

	begin_family(&s);
	add(&s, 1000, 1);
	for (unsigned i = 0; i < 3 * SHELF_FAMILIES_MAX; i++) {
		s.kept[s.n - 1].uses++;
		s.kept[s.n - 1].last_run = ++s.runs;
		begin_family(&s);
		add(&s, 2000, 1);
	}
	assert_int_equal(s.n, SHELF_FAMILIES_MAX);
	assert_int_equal(s.kept[s.n - 1].snapshot.syscalls, 1000);
}

static void test_running_family_outlives_its_snapshots(void **state)
{
	struct shelf s = {.max_bytes = MIB, .max_snapshots = 1};

	begin_family(&s);
	add(&s, 1000, 2);
	assert_int_equal(s.n, 0);
	assert_non_null(s.busy);
	assert_int_equal(s.busy->key, 1);
}

static void test_idle_snapshot_expires(void **state)
{
	struct shelf s = {.max_bytes = UINT64_MAX, .max_snapshots = SHELF_SNAPSHOTS_MAX};

	for (uint64_t syscalls = 3; syscalls; syscalls--) {
		begin_family(&s);
		add(&s, syscalls, 1);
	}
	s.busy = NULL;
	s.kept[0].last_run = 1;
	s.kept[2].snapshot.any_test = true;
	for (unsigned i = 0; i <= SHELF_IDLE_RUNS; i++)
		shelf_begin_run(&s);
	assert_int_equal(s.n, 2);
	assert_int_equal(s.kept[0].snapshot.syscalls, 3);
	assert_int_equal(s.kept[1].snapshot.syscalls, 1);
	assert_int_equal(s.family[1].key, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_least_gain_goes_first),
		cmocka_unit_test(test_used_snapshot_stays),
		cmocka_unit_test(test_running_family_outlives_its_snapshots),
		cmocka_unit_test(test_idle_snapshot_expires),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
