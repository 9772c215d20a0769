/* What runs keep for each other. */
#include "binary/memo.h"

#include <setjmp.h>
#include <stdarg.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <cmocka.h>

static struct memo_key key_of(const char contents[4], uint64_t part)
{
	return (struct memo_key){memo_digest(contents, 4), MEMO_POINTS, {part}};
}

static void runs_share_it(void **state)
{
	enum { RUNS = 4, ALL = 20000 };
	struct memo_key key;
	size_t len;

	for (uint64_t run = 0; run < RUNS; run++)
		if (!fork()) {
			for (uint64_t i = run; i < ALL; i += RUNS) {
				key = key_of("one", i);
				memo_put(&key, &i, sizeof i);
			}
			_exit(0);
		}
	while (wait(NULL) > 0)
		;
	for (uint64_t i = 0; i < ALL; i++) {
		key = key_of("one", i);
		assert_non_null(memo_get(&key, &len));
		assert_int_equal(len, sizeof i);
		assert_memory_equal(memo_get(&key, &len), &i, sizeof i);
		key.kind = MEMO_FUNCTIONS;
		assert_null(memo_get(&key, &len));
		key = key_of("two", i);
		assert_null(memo_get(&key, &len));
	}
}

static void only_old_files_are_known_by_name(void **state)
{
	const uint64_t one = memo_digest("one", 4).lo, two = memo_digest("two", 4).lo;
	struct stat st = {.st_ctim.tv_sec = time(NULL)};

	assert_int_equal(memo_digest_file("/a", &st, "one", 4).lo, one);
	assert_int_equal(memo_digest_file("/a", &st, "two", 4).lo, two);
	st.st_ctim.tv_sec -= 3600;
	assert_int_equal(memo_digest_file("/a", &st, "one", 4).lo, one);
	assert_int_equal(memo_digest_file("/a", &st, NULL, 4).lo, one);
	assert_int_equal(memo_digest_file("/b", &st, "two", 4).lo, two);
	st.st_ctim.tv_nsec++;
	assert_int_equal(memo_digest_file("/a", &st, "two", 4).lo, two);
}

static void an_old_file_is_identified_unread(void **state)
{
	struct stat st = {.st_ctim.tv_sec = time(NULL)};
	uint64_t old;

	assert_int_equal(memo_identify_file("/c", &st, "one", 4).lo, memo_digest("one", 4).lo);
	st.st_ctim.tv_sec -= 3600;
	old = memo_identify_file("/c", &st, NULL, 4).lo;
	assert_int_equal(memo_identify_file("/c", &st, NULL, 4).lo, old);
	assert_int_not_equal(memo_identify_file("/d", &st, NULL, 4).lo, old);
	assert_int_not_equal(memo_identify_file("/c", &st, NULL, 5).lo, old);
	st.st_ctim.tv_nsec++;
	assert_int_not_equal(memo_identify_file("/c", &st, NULL, 4).lo, old);
}

static void guests_do_not_inherit_it(void **state)
{
	const struct memo_key key = key_of("nil", 0);
	void *page;
	size_t len;
	int status;

	memo_put(&key, NULL, 0);
	page = (void *)((uintptr_t)memo_get(&key, &len) & ~(uintptr_t)4095);
	assert_int_equal(msync(page, 1, MS_ASYNC), 0);
	memo_withhold();
	if (!fork())
		_exit(msync(page, 1, MS_ASYNC) == 0);
	wait(&status);
	assert_int_equal(status, 0);
}

static void full_it_keeps_what_it_has(void **state)
{
	static char big[1 << 20];
	struct memo_key key;
	size_t len;

	for (uint64_t i = 0; i < 64; i++) {
		key = key_of("big", i);
		memo_put(&key, big, sizeof big);
	}
	assert_null(memo_get(&key, &len));
	key = key_of("big", 0);
	assert_non_null(memo_get(&key, &len));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(runs_share_it),
		cmocka_unit_test(only_old_files_are_known_by_name),
		cmocka_unit_test(an_old_file_is_identified_unread),
		cmocka_unit_test(guests_do_not_inherit_it),
		cmocka_unit_test(full_it_keeps_what_it_has),
	};

	memo_open();
	return cmocka_run_group_tests(tests, NULL, NULL);
}
