#include "search/flaky/results/report_files.h"

#include "base/map.h"
#include "base/mem.h"
#include "base/whole_file.h"
#include "run/observed.h"
#include "search/flaky/results/job_log.h"

#include <dirent.h>
#include <errno.h>
#include <glob.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

struct reader {
	struct reported_tests *out;
	const struct runner *runner;
	struct err *e;
	struct map reports; /* that were read, by device and inode */
	bool found;         /* for the current name */
};

static int read_pattern(struct reader *r, const char *pattern);

/* It is read once, as it may be a pipe. */
static int read_named(struct reader *r, const char *path, struct err *e)
{
	struct buf text = {0};
	int rc = 0;

	if (whole_file_read(AT_FDCWD, path, &text, INT_MAX) < 0)
		rc = err_set(e, errno, "cannot read '%s'", path);
	else if (word_in(strrchr(path, '.'), ".xml") ||
		 (text.len && text.data[strspn(text.data, "\xef\xbb\xbf \t\r\n")] == '<'))
		rc = junit_report_parse(r->out, text.data, text.len, e) < 0 ? err_wrap(e, "%s", path) : 0;
	else if (!job_log_parse(r->out, r->runner, text.data, text.len))
		rc = err_set(e, 0, "'%s' names no failed test; expected JUnit XML, or the whole output of %s", path,
			     r->runner == &any_runner ? "a test runner" : r->runner->name);
	buf_clear(&text);
	return rc;
}

static int read_file(struct reader *r, const char *path, const struct stat *st, bool is_named)
{
	const uint64_t key = mix_word(mix_word(0, st->st_dev), st->st_ino);
	struct err e = {0};

	if (!map_get(&r->reports, key) &&
	    (is_named ? read_named(r, path, &e) : junit_report_read(r->out, path, &e)) < 0)
		return r->out->last_was_other_xml && !is_named ? 0 : err_set(r->e, 0, "%s", e.msg);
	map_put(&r->reports, key, r);
	r->found = true;
	return 0;
}

static int is_visible(const struct dirent *entry)
{
	return *entry->d_name != '.';
}

/* Applies a pattern in a directory, and in each below it. It follows no link, which could lead in a circle. */
static int read_tree(struct reader *r, const char *dir, const char *pattern)
{
	struct dirent **names = NULL;
	const int n = scandir(dir, &names, is_visible, alphasort);
	const char *slash = dir[strlen(dir) - 1] == '/' ? "" : "/";
	struct buf here = {0};
	int rc;

	if (n < 0)
		return err_set(r->e, errno, "cannot read '%s'", dir);
	for (const char *at = dir; *at; at++)
		buf_addf(&here, "%s%c", strchr("\\*?[]{}", *at) ? "\\" : "", *at);
	buf_addf(&here, "%s%s", slash, pattern);
	rc = read_pattern(r, here.data);
	for (int i = 0; i < n; i++) {
		char *path = xasprintf("%s%s%s", dir, slash, names[i]->d_name);
		struct stat st;

		if (!rc && !lstat(path, &st) && S_ISDIR(st.st_mode))
			rc = read_tree(r, path, pattern);
		free(path);
		free(names[i]);
	}
	free(names);
	buf_clear(&here);
	return rc;
}

/* The first component that is **, unless that is the last; or NULL. */
static const char *find_globstar(const char *pattern)
{
	const char *inner = strstr(pattern, "/**/");

	return starts_with(pattern, "**/") ? pattern : inner ? inner + 1 : NULL;
}

static int read_pattern(struct reader *r, const char *pattern)
{
	const char *stars = find_globstar(pattern);
	char *head = stars == pattern ? xstrdup(".")
		     : stars          ? xstrndup(pattern, (size_t)(stars - pattern))
				      : xstrdup(pattern);
	glob_t matches = {0};
	int rc = 0;

	glob(head, GLOB_BRACE, NULL, &matches);
	for (size_t i = 0; !rc && i < matches.gl_pathc; i++) {
		const char *path = matches.gl_pathv[i];
		const bool is_xml = word_in(strrchr(path, '.'), ".xml");
		struct stat st;

		if (stat(path, &st) < 0)
			rc = is_xml ? err_set(r->e, errno, "cannot read '%s'", path) : 0;
		else if (S_ISDIR(st.st_mode) && (stars || !is_xml))
			rc = read_tree(r, path, stars ? stars + strlen("**/") : "*.xml");
		else if (S_ISREG(st.st_mode) && is_xml && !stars)
			rc = read_file(r, path, &st, false);
	}
	globfree(&matches);
	free(head);
	return rc;
}

static int read_name(struct reader *r, const char *name)
{
	struct stat st;
	int rc;

	r->found = false;
	if (!stat(name, &st))
		rc = S_ISDIR(st.st_mode) ? read_tree(r, name, "*.xml") : read_file(r, name, &st, true);
	else
		rc = strpbrk(name, "*?[{") ? read_pattern(r, name) : err_set(r->e, errno, "cannot read '%s'", name);
	return rc || r->found ? rc : err_set(r->e, 0, "'%s' has no JUnit report; expected files named *.xml", name);
}

int report_files_read(struct reported_tests *out, const struct strvec *names, const struct runner *runner,
		      struct err *e)
{
	struct reader r = {.out = out, .runner = runner, .e = e};
	int rc = 0;

	for (size_t i = 0; !rc && i < names->n; i++)
		rc = read_name(&r, names->v[i]);
	reported_tests_find_retries(out);
	map_clear(&r.reports);
	return rc;
}
