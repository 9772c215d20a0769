/* The sandbox's view of a mount table, and the verification that precedes the first guest. */
#include "base/mem.h"
#include "tracer/sandbox/mount_table.h"
#include "tracer/sandbox/mounts/verify.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>
#include <sys/sysmacros.h>

#include <cmocka.h>

static void finds_the_visible_mount(void **state)
{
	static const char text[] = "1 9 8:1 / / rw - ext4 /dev/a rw\n"
				   "2 1 0:2 / /a/covered rw - tmpfs  rw\n"
				   "3 1 0:3 / /a rw master:1 - tmpfs t rw\n"
				   "4 3 0:4 / /a/also-covered rw - tmpfs t rw\n"
				   "5 3 0:5 / /a ro,noexec - tmpfs t rw\n"
				   "6 5 0:6 / /a/b\\040-\\040c rw - fuse.x t ro,user_id=0\n"
				   "7 1 0:7 / /ab rw - autofs t rw\n"
				   "8 1 0:8 / / rw - tmpfs over-the-root rw\n";
	struct mount_table t;
	struct err e = {0};

	(void)state;
	assert_int_equal(mount_table_parse(&t, xstrdup(text), &e), 0);
	mount_table_link(&t, 1);
	assert_int_equal(mount_table_find(&t, "/x")->id, 1);
	assert_int_equal(mount_table_find(&t, "/a/covered")->id, 5);
	assert_int_equal(mount_table_find(&t, "/a/also-covered")->id, 5);
	assert_int_equal(mount_table_find(&t, "/a")->above->id, 1);
	assert_int_equal(mount_table_find(&t, "/a/b - c/d")->id, 6);
	assert_true(t.entry[4].read_only && t.entry[4].no_exec && t.entry[5].read_only && !t.entry[0].read_only);
	assert_true(mount_has_server(&t.entry[5]) && mount_is_pseudo(&t.entry[6]) && !mount_is_pseudo(&t.entry[1]));
	assert_true(mount_table_any_below(&t, "/a"));
	assert_false(mount_table_any_below(&t, "/ab"));
	mount_table_clear(&t);
}

static void rejects_what_it_cannot_parse(void **state)
{
	static const char *const bad[] = {"", "1 1 0:1 / / rw\n", "1 1 0:1 / / rw - tmpfs\n",
					  "x 1 0:1 / / rw - a b rw\n", "1 1 01 / / rw - a b rw\n"};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(bad); i++) {
		struct mount_table t;
		struct err e = {0};

		assert_int_equal(mount_table_parse(&t, xstrdup(bad[i]), &e), -1);
		mount_table_clear(&t);
	}
}

static void verifies_every_mount(void **state)
{
	static const struct {
		const char *line, *complaint;
	} cases[] = {
		{"2 1 8:1 / /x ro,nodev - ext4 a rw", NULL},
		{"2 1 8:1 / /x rw,nodev - ext4 a rw,errors=remount-ro", "at /x is writable"},
		{"2 1 0:2 / /x rw,nodev - tmpfs a rw", "at /x is writable"},
		{"2 1 0:2 / / rw,nodev - overlay a rw", "at / is writable"},
		{"2 1 0:5 / /x ro - devtmpfs a rw", "devices"},
		{"2 1 8:1 / /x ro,nodev shared:4 - ext4 a rw", "propagates"},
	};
	struct map own = {0};

	(void)state;
	map_put(&own, makedev(0, 1), &own);
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct mount_table t;
		struct err e = {0};

		assert_int_equal(
			mount_table_parse(&t, xasprintf("1 0 0:1 / / rw - overlay o rw\n%s\n", cases[i].line), &e), 0);
		assert_int_equal(verify_mounts(&t, &own, &e), cases[i].complaint ? -1 : 0);
		if (cases[i].complaint)
			assert_non_null(strstr(e.msg, cases[i].complaint));
		mount_table_clear(&t);
	}
	map_clear(&own);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(finds_the_visible_mount),
		cmocka_unit_test(rejects_what_it_cannot_parse),
		cmocka_unit_test(verifies_every_mount),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
