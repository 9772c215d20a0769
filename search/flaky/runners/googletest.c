/* A program that is linked with GoogleTest. */
#include "base/mem.h"
#include "base/whole_file.h"
#include "run/host_files/program_search.h"
#include "search/flaky/runners/runner.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static bool contains(const struct buf *content, const char *text)
{
	return content->len && memmem(content->data, content->len, text, strlen(text));
}

/* Any other program would run natively if it were asked for its tests. The symbol is for a shared GoogleTest. */
static bool recognizes(char *const *command)
{
	char *path = find_program(command[0], environ);
	struct buf content = {0};
	bool found;

	if (path)
		whole_file_read(AT_FDCWD, path, &content, SIZE_MAX);
	found = contains(&content, "written using Google Test") || contains(&content, "MakeAndRegisterTestInfo");
	buf_clear(&content);
	free(path);
	return found;
}

static void add_test(struct listing *l, const char *suite, const char *name)
{
	char *full = xasprintf("%s%s", suite, name);
	struct listed_test *test = listing_add(l, NULL, NULL, full);

	words_add(&test->argv, l->command);
	words_addf(&test->argv, "--gtest_filter=%s", full);
	words_add(&test->suite, l->command);
	strvec_add(&test->suite, "--gtest_filter=*");
	test->may_be_left_out = starts_with(name, "DISABLED_") || strstr(suite, "DISABLED_");
	test->passed = regex_around("\\[       OK \\] ", full, "( |$)");
	free(full);
}

/* A line "Suite." is followed by its indented tests. Each may end with a comment on its parameter. */
static int list(struct listing *l, struct err *e)
{
	struct strvec argv = {0};
	struct buf lines = {0};
	const char *suite = NULL;
	char *rest = NULL;

	words_add(&argv, l->command);
	strvec_add(&argv, "--gtest_list_tests");
	listing_run(l, (struct native_command){.argv = &argv, .out = &lines});
	for (char *line = strtok_r(lines.data, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest)) {
		char *comment = strstr(line, "  # ");

		if (comment)
			*comment = 0;
		if (*line != ' ')
			suite = *line && !strchr(line, ' ') && line[strlen(line) - 1] == '.' ? line : NULL;
		else if (suite && starts_with(line, "  "))
			add_test(l, suite, line + 2);
	}
	buf_clear(&lines);
	strvec_clear(&argv);
	return 0;
}

const struct runner googletest_runner = {"a GoogleTest program", false, "LD_LIBRARY_PATH", recognizes, list, NULL};
