/* The small tools of base/: durations, arrays, whole files, trees, the environment and UTF-8. */
#include "base/array.h"
#include "base/duration.h"
#include "base/env.h"
#include "base/mem.h"
#include "base/remove_tree.h"
#include "base/rng.h"
#include "base/tmpdir.h"
#include "base/parse/utf8.h"
#include "base/whole_file.h"

#include <errno.h>
#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#define SECOND INT64_C(1000000000)

static void durations_share_one_grammar(void **state)
{
	static const struct {
		const char *text;
		int64_t ms;
	} valid[] = {{"90", 90000},  {"1m30", 90000}, {"1m30s", 90000},  {"1.5m", 90000},
		     {"2.1s", 2100}, {"0.1s", 100},   {"1e3ms", 1000},   {"1d", 86400000},
		     {"2000us", 2},  {"0", 0},        {"-1m30s", -90000}};
	static const char *const invalid[] = {"",    "-",   "s",   ".s",    "1x",  "1 s",     "1s ",   "+1s",
					      "1ss", "inf", "nan", "1m-1s", "--1", "1e9999s", "54000d"};
	struct err e = {0};
	int64_t n = 0;

	for (size_t i = 0; i < ARRAY_LEN(valid); i++) {
		assert_int_equal(duration_parse_signed(valid[i].text, &n, &e), 0);
		assert_int_equal(n, valid[i].ms * 1000000);
		assert_int_equal(duration_parse_or_zero(valid[i].text, &n, &e), valid[i].ms >= 0 ? 0 : -1);
		assert_int_equal(duration_parse(valid[i].text, &n, &e), valid[i].ms > 0 ? 0 : -1);
	}
	for (size_t i = 0; i < ARRAY_LEN(invalid); i++)
		assert_int_equal(duration_parse_signed(invalid[i], &n, &e), -1);
	assert_int_equal(duration_parse_seconds("1001ms", &n, &e), 0);
	assert_int_equal(n, 2);
}

/* Plans store times as decimal seconds, and a replay needs the same nanosecond. */
static void durations_are_exact(void **state)
{
	struct err e = {0};
	struct rng r;

	rng_init(&r, 1, "durations");
	for (int i = 0; i < 100000; i++) {
		const int64_t ns = i ? rng_range(&r, 0, DURATION_MAX) >> i % 2 * (i % 60) : DURATION_MAX;
		char text[40];
		int64_t back = -1;

		snprintf(text, sizeof text, "%" PRId64 ".%09" PRId64 "s", ns / SECOND, ns % SECOND);
		assert_int_equal(duration_parse_or_zero(text, &back, &e), 0);
		assert_int_equal(back, ns);
	}
}

static void arrays_grow(void **state)
{
	size_t *v = xnewn(size_t, 3), n = 3, cap = 0;

	while (n < 1000)
		ARRAY_APPEND(v, n, v[n - 1] + 1);
	assert_int_equal(v[999], 997);
	ARRAY_RESERVE(v, cap, 1025);
	assert_int_equal(cap, 2048);
	ARRAY_RESERVE(v, cap, 2048);
	assert_int_equal(cap, 2048);
	free(v);
}

static void files_are_written_read_and_removed(void **state)
{
	char *top = tmpdir_create("simrun-test-");
	const int dir = open(top, O_RDONLY | O_DIRECTORY);
	struct buf text = {0};

	assert_int_equal(mkdirat(dir, "a", 0700) | mkdirat(dir, "a/b", 0700) | symlinkat("..", dir, "a/up"), 0);
	assert_int_equal(whole_file_write(dir, "kept", O_CREAT | O_EXCL, 0600, "old text", 8), 0);
	assert_int_equal(whole_file_write(dir, "kept", O_CREAT | O_EXCL, 0600, "", 0), -1);
	assert_int_equal(whole_file_replace(dir, "kept", "new", 3) | whole_file_replace(dir, "a/b/c", "", 0), 0);
	assert_int_equal(whole_file_replace(dir, "a/b", "", 0), -1);
	assert_int_equal(errno, EISDIR);
	assert_int_equal(remove_tree_at(dir, "a"), 0);
	assert_int_equal(remove_tree_at(dir, "a"), 0);
	assert_int_equal(whole_file_read(dir, "a/b/c", &text, SIZE_MAX), -1);
	assert_int_equal(errno, ENOENT);
	assert_string_equal(text.data, "");
	assert_int_equal(whole_file_read(dir, "kept", &text, 3), 0);
	assert_string_equal(text.data, "new");
	assert_int_equal(whole_file_read(dir, "/dev/zero", &text, 100000), -1);
	assert_int_equal(errno, EFBIG);
	assert_int_equal(remove_tree_at(AT_FDCWD, top), 0);
	assert_int_equal(access(top, F_OK), -1);
	buf_clear(&text);
	close(dir);
	free(top);
}

static int probe(void *context, const char *file)
{
	return !strcmp(file, context) ? 0 : !strncmp(file, "/denied/", 8) ? EACCES : ENOENT;
}

static void expect_found(const char *path, const char *program, char *file)
{
	char *found = path_search(path, program, probe, file);

	assert_string_equal(found, file);
	free(found);
}

static void variables_and_programs_are_found(void **state)
{
	struct strvec env = {0};

	env_put(&env, "AB=1");
	env_put(&env, "A=2");
	env_put(&env, "A=3");
	assert_int_equal(env.n, 2);
	assert_string_equal(env_get(env.v, "A"), "3");
	assert_null(env_get(env.v, "B"));
	strvec_clear(&env);
	expect_found("/denied:/bin", "x", "/bin/x");
	expect_found("/bin:", "x", "x");
	expect_found(NULL, "a/x", "a/x");
	assert_null(path_search("/denied:/bin", "x", probe, "x"));
	assert_int_equal(errno, EACCES);
	assert_null(path_search(NULL, "x", probe, "x"));
	assert_int_equal(errno, ENOENT);
}

static void utf8_is_strict(void **state)
{
	static const char *const invalid[] = {"\x80", "\xc1\xbf", "\xe0\x9f\xbf", "\xe2\x82", "\xf4\x90\x80\x80"};
	struct buf b = {0};

	for (uint32_t code = 0; code <= 0x10ffff; code++) {
		uint32_t back = code;

		buf_reset(&b);
		utf8_add(&b, code);
		assert_int_equal(utf8_decode(b.data, b.len, &back), code >= 0xd800 && code <= 0xdfff ? 0 : b.len);
		assert_int_equal(back, code);
	}
	for (size_t i = 0; i < ARRAY_LEN(invalid); i++)
		assert_int_equal(utf8_decode(invalid[i], strlen(invalid[i]), NULL), 0);
	buf_reset(&b);
	utf8_add_repaired(&b, "\xff\xc3\xa9\xc3z", 5);
	assert_int_equal(b.len, 9);
	assert_memory_equal(b.data, "\xef\xbf\xbd\xc3\xa9\xef\xbf\xbdz", 9);
	buf_clear(&b);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(durations_share_one_grammar),
		cmocka_unit_test(durations_are_exact),
		cmocka_unit_test(arrays_grow),
		cmocka_unit_test(files_are_written_read_and_removed),
		cmocka_unit_test(variables_and_programs_are_found),
		cmocka_unit_test(utf8_is_strict),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
