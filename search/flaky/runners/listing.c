#include "search/flaky/runners/listing.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/whole_file.h"
#include "run/config/paths.h"

#include <errno.h>
#include <jansson.h>
#include <libgen.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

/* ---- words ---- */

void words_add(struct strvec *to, char *const *words)
{
	for (; words && *words; words++)
		strvec_add(to, *words);
}

void words_addf(struct strvec *to, const char *fmt, ...)
{
	struct buf word = {0};
	va_list ap;

	va_start(ap, fmt);
	buf_vaddf(&word, fmt, ap);
	va_end(ap);
	strvec_add(to, word.len ? word.data : "");
	buf_clear(&word);
}

bool starts_with(const char *text, const char *prefix)
{
	return !strncmp(text, prefix, strlen(prefix));
}

char *regex_around(const char *before, const char *text, const char *after)
{
	struct buf regex = {0};

	buf_adds(&regex, before);
	for (; *text; text++)
		buf_addf(&regex, "%s%c", strchr("\\.[]()*+?{}|^$", *text) ? "\\" : "", *text);
	buf_adds(&regex, after);
	return regex.data;
}

/* ---- the list ---- */

const char *listing_relative(const char *dir)
{
	char cwd[PATH_MAX];
	const char *rest = getcwd(cwd, sizeof cwd) && starts_with(dir, cwd) ? dir + strlen(cwd) : NULL;

	return rest && (!*rest || *rest == '/') ? rest + (*rest == '/') : dir;
}

struct listed_test *listing_add(struct listing *l, const char *dir, const char *group, const char *name)
{
	struct listed_test *test = xnew(struct listed_test);

	test->name = group && *group ? xasprintf("%s %s", group, name) : xstrdup(name);
	test->dir = xstrdup(dir ? listing_relative(dir) : "");
	ARRAY_APPEND(l->v, l->n, test);
	return test;
}

void listing_add_problem(struct listing *l, const char *name, const char *problem)
{
	listing_add(l, NULL, NULL, name)->problem = xstrdup(problem);
}

static void test_free(struct listed_test *test)
{
	free(test->name);
	free(test->dir);
	strvec_clear(&test->argv);
	strvec_clear(&test->env);
	strvec_clear(&test->suite);
	free(test->passed);
	free(test->loads);
	free(test->problem);
	free(test);
}

static int by_name(const void *a, const void *b)
{
	return strcmp((*(struct listed_test *const *)a)->name, (*(struct listed_test *const *)b)->name);
}

/* Runners list in parallel, and all shards must agree on the order. */
void listing_finish(struct listing *l)
{
	if (l->n)
		qsort(l->v, l->n, sizeof(struct listed_test *), by_name);
	for (size_t i = 1, first = 0; i < l->n; i++) {
		char *name = l->v[i]->name;

		if (strcmp(name, l->v[first]->name) != 0) {
			first = i;
			continue;
		}
		l->v[i]->name = xasprintf("%s #%zu", name, i - first + 1);
		free(name);
	}
}

void listing_clear(struct listing *l)
{
	for (size_t i = 0; i < l->n; i++)
		test_free(l->v[i]);
	free(l->v);
	buf_clear(&l->output);
}

/* ---- native commands ---- */

char *listing_write(const struct listing *l, const char *name, const char *text, struct err *e)
{
	char *path = xasprintf("%s/%s", l->scratch, name), *copy = xstrdup(path);

	make_directories(dirname(copy));
	free(copy);
	if (whole_file_write(AT_FDCWD, path, O_CREAT | O_TRUNC, 0700, text, strlen(text)) == 0)
		return path;
	err_set(e, errno, "cannot write '%s'", path);
	free(path);
	return NULL;
}

_Noreturn static void execute(const struct listing *l, const struct native_command *c, int out, int err)
{
	prctl(PR_SET_PDEATHSIG, SIGTERM);
	dup2(open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
	dup2(out, STDOUT_FILENO);
	dup2(err, STDERR_FILENO);
	setenv("SIMRUN_LISTING", l->scratch, 1);
	for (size_t i = 0; c->env && i < c->env->n; i++)
		putenv(c->env->v[i]);
	if (!c->dir || !chdir(c->dir))
		execvp(c->argv->v[0], c->argv->v);
	dprintf(STDERR_FILENO, "cannot execute %s: %s\n", c->argv->v[0], strerror(errno));
	_exit(127);
}

static void append_file(struct buf *to, int fd)
{
	if (lseek(fd, 0, SEEK_SET) == 0)
		whole_file_read_fd(fd, to, SIZE_MAX);
}

/* The output goes to files, because a build may leave a daemon behind that would keep a pipe open. */
bool listing_run(struct listing *l, struct native_command command)
{
	const int out = memfd_create("stdout", MFD_CLOEXEC), err = memfd_create("stderr", MFD_CLOEXEC);
	const pid_t pid = out < 0 || err < 0 ? -1 : fork();
	int status = -1;

	if (pid == 0)
		execute(l, &command, out, err);
	if (pid < 0 || waitpid(pid, &status, 0) < 0)
		buf_addf(&l->output, "cannot run %s: %s\n", command.argv->v[0], strerror(errno));
	if (command.out) {
		buf_adds(command.out, "");
		append_file(command.out, out);
	}
	if (status) {
		append_file(&l->output, out);
		append_file(&l->output, err);
	}
	close(out);
	close(err);
	return !status;
}

static void read_words(struct strvec *to, const json_t *array)
{
	for (size_t i = 0; i < json_array_size(array); i++)
		if (json_is_string(json_array_get(array, i)))
			strvec_add(to, json_string_value(json_array_get(array, i)));
}

static void read_test(struct listing *l, const json_t *j)
{
	const char *name = json_string_value(json_object_get(j, "name"));
	const char *passed = json_string_value(json_object_get(j, "passed"));
	const char *loads = json_string_value(json_object_get(j, "loads"));
	const char *problem = json_string_value(json_object_get(j, "problem"));
	struct listed_test *test =
		listing_add(l, json_string_value(json_object_get(j, "dir")), NULL, name ? name : "a test");

	read_words(&test->argv, json_object_get(j, "argv"));
	read_words(&test->env, json_object_get(j, "env"));
	read_words(&test->suite, json_object_get(j, "suite"));
	test->may_be_left_out = json_is_true(json_object_get(j, "may_be_left_out"));
	test->loads = loads ? xstrdup(loads) : NULL;
	test->passed = passed ? xstrdup(passed) : NULL;
	if (problem || !test->argv.n)
		test->problem = xstrdup(problem ? problem : "its entry in the listing is not valid JSON text");
}

void listing_read(struct listing *l)
{
	char *path = xasprintf("%s/tests", l->scratch), *line = NULL;
	FILE *f = fopen(path, "re");
	size_t size = 0;

	while (f && getline(&line, &size, f) > 0) {
		json_t *j = json_loads(line, 0, NULL);

		read_test(l, j);
		json_decref(j);
	}
	if (f)
		fclose(f);
	free(line);
	free(path);
}
