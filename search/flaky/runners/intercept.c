#include "search/flaky/runners/intercept.h"

#include "base/mem.h"
#include "base/whole_file.h"

#include <dirent.h>
#include <stdlib.h>
#include <string.h>

static int is_record(const struct dirent *entry)
{
	return starts_with(entry->d_name, "start-");
}

/*
 * Parses a record of intercept.sh: the directory, argc, the arguments and the environment, separated by NULs. The
 * result's `dir` points into the record.
 */
static struct test_program parse(const struct buf *record)
{
	struct test_program program = {.dir = record->data};
	size_t words = 0, argc = 0;

	for (size_t at = 0; at < record->len; at += strlen(record->data + at) + 1, words++) {
		if (words == 1)
			argc = strtoul(record->data + at, NULL, 10);
		else if (words > 1)
			strvec_add(program.argv.n < argc ? &program.argv : &program.env, record->data + at);
	}
	return program;
}

void intercept_programs(struct listing *l, struct native_command command,
			void (*visit)(struct listing *l, const struct test_program *program))
{
	struct dirent **names = NULL;
	int n;

	listing_run(l, command);
	n = scandir(l->scratch, &names, is_record, NULL);
	for (int i = 0; i < n; i++) {
		char *path = xasprintf("%s/%s", l->scratch, names[i]->d_name);
		struct buf record = {0};
		struct test_program program;

		whole_file_read(AT_FDCWD, path, &record, SIZE_MAX);
		program = parse(&record);
		if (program.argv.n)
			visit(l, &program);
		else
			buf_addf(&l->output, "%s is incomplete\n", path);
		strvec_clear(&program.argv);
		strvec_clear(&program.env);
		buf_clear(&record);
		free(path);
		free(names[i]);
	}
	free(names);
}
