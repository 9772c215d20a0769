/* The record of a find in JSON, and the source files from which its page may quote. */
#include "base/remove_tree.h"
#include "base/whole_file.h"
#include "report/find/record.h"
#include "report/sources/sources.h"

#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

/* As the journal of release 0.4.0 has it. */
static void a_record_survives_json(void **state)
{
	json_t *stored = json_loads(
		"{\"class\": \"exit\", \"node\": \"db\", \"text\": {\"hex\": \"61ff\"}, \"symptom\": {\"key\": \"k\"},"
		"\"causes\": [], \"needs\": \"  needs 2 faults:\\n    db crashes\\n      twice\\n\", \"shrunk\": true,"
		"\"cut_short\": true, \"lacks_retry\": true, \"dir\": \"hunt-1-2\"}",
		0, NULL);
	struct find_record record = {0};
	json_t *again;

	assert_true(find_record_from_json(&record, stored));
	assert_int_equal(record.notes.n, 3);
	assert_true(!record.notes.v[0].is_deep && record.notes.v[1].is_deep);
	again = find_record_json(&record);
	assert_true(json_equal(stored, again));
	find_record_clear(&record);
	json_object_del(stored, "text");
	assert_false(find_record_from_json(&record, stored));
	find_record_clear(&record);
	json_decref(stored);
	json_decref(again);
}

static void only_own_files_are_found(void **state)
{
	static const char *const dirs[] = {"a", "b", "vendor", ".git"};
	static const char *const files[] = {"a/db.c",       "a/twice.c", "b/twice.c", "vendor/lib.c",
					    ".git/hook.sh", "key.pem",   "private.c"};
	static const char *const refused[] = {"twice.c", "lib.c",     "hook.sh",
					      "key.pem", "private.c", "link.c",
					      "b.c",     "../a/db.c", "/usr/include/stdio.h"};
	static const char text[] = "one\r\ntwo\nthree";
	char root[] = "/tmp/find_test.XXXXXX";
	struct sources sources = {0};
	struct strvec lines = {0};

	umask(022);
	assert_true(mkdtemp(root) && !chmod(root, 0755) && !chdir(root));
	for (size_t i = 0; i < sizeof dirs / sizeof *dirs; i++)
		assert_int_equal(mkdir(dirs[i], 0755), 0);
	for (size_t i = 0; i < sizeof files / sizeof *files; i++)
		assert_int_equal(whole_file_write(AT_FDCWD, files[i], O_CREAT, 0644, text, strlen(text)), 0);
	assert_true(!chmod("private.c", 0600) && !symlink("a/db.c", "link.c"));
	assert_string_equal(sources_find(&sources, "db.c"), "a/db.c");
	assert_string_equal(sources_find(&sources, "b/twice.c"), "b/twice.c");
	for (size_t i = 0; i < sizeof refused / sizeof *refused; i++)
		assert_null(sources_find(&sources, refused[i]));
	sources_read("a/db.c", 1, 9, &lines);
	assert_int_equal(lines.n, 3);
	assert_string_equal(lines.v[0], "one");
	assert_string_equal(lines.v[2], "three");
	strvec_clear(&lines);
	sources_clear(&sources);
	assert_int_equal(chdir("/"), 0);
	remove_tree_at(AT_FDCWD, root);
}

static void excerpts_are_removed(void **state)
{
	struct buf page = {0};

	buf_adds(&page,
		 "a" SOURCES_BEGIN "1" SOURCES_END "b" SOURCES_BEGIN "2" SOURCES_END "c" SOURCES_BEGIN "cut off");
	assert_true(sources_remove(&page));
	assert_string_equal(page.data, "abc");
	assert_false(sources_remove(&page));
	buf_clear(&page);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_record_survives_json),
		cmocka_unit_test(only_own_files_are_found),
		cmocka_unit_test(excerpts_are_removed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
