#include "search/flaky/results/report_files.h"

#include "base/map.h"
#include "base/mem.h"
#include "base/whole_file.h"
#include "image/libarchive.h"
#include "run/observed.h"
#include "search/flaky/results/job_log.h"

#include <dirent.h>
#include <errno.h>
#include <glob.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define NOTHING_FOUND                                                                                                  \
	"'%s' has no JUnit report, and no log with a failed test; expected files named *.xml, *.txt or *.log"

enum { UNPACKED_MAX_MB = 512 };

struct reader {
	struct reported_tests *out;
	const struct runner *runner;
	struct err *e;
	struct map reports; /* the reports already read, keyed by device and inode */
	bool found;         /* the current name has given a report or a failure */
	bool wants_logs;    /* the current name has no JUnit report, so logs are read */
};

static int read_pattern(struct reader *r, const char *pattern);

/* Returns whether a file has the suffix of a JUnit report, or with `wants_logs` that of a log. */
static bool is_wanted(const char *path, bool wants_logs)
{
	return word_in(strrchr(path, '.'), wants_logs ? ".txt .log" : ".xml");
}

/* ---- archives ---- */

static bool is_zip(const struct buf *data)
{
	return data->len >= 4 && !memcmp(data->data, "PK\3\4", 4);
}

static int unpack_member(struct archive *a, struct buf *text, size_t *total, struct err *e)
{
	char chunk[16384];
	la_ssize_t n;

	buf_reset(text);
	while ((n = libarchive.read_data(a, chunk, sizeof chunk)) > 0) {
		*total += (size_t)n;
		if (*total > (size_t)UNPACKED_MAX_MB << 20)
			return err_set(e, 0,
				       "it has more than %d MB of text; unpack it, and name the log of the failed job",
				       UNPACKED_MAX_MB);
		buf_add(text, chunk, (size_t)n);
	}
	return n < 0 ? libarchive_error(a, e) : 0;
}

/*
 * Reads the JUnit reports in a zip archive, or with `wants_logs` its logs. Returns the number of reports or of logs
 * with a failure, or -1 with *e.
 */
static int read_members(struct reader *r, const struct buf *zip, bool wants_logs, struct err *e)
{
	struct archive *a = libarchive.read_new();
	struct archive_entry *entry;
	struct buf text = {0};
	size_t total = 0;
	int status, found = 0;

	ENSURE(a);
	libarchive.read_support_format_zip(a);
	status = libarchive.read_open_memory(a, zip->data, zip->len);
	while (found >= 0 && status >= ARCHIVE_WARN &&
	       (status = libarchive.read_next_header(a, &entry)) != ARCHIVE_EOF) {
		/*
		 * Without a locale, libarchive returns NULL for a non-ASCII name. The logs of CI steps often have one.
		 */
		const char *name = status < ARCHIVE_WARN ? "" : libarchive.entry_pathname(entry) ?: ".txt";
		struct err why = {0};

		if (!is_wanted(name, wants_logs) || starts_with(name, "__MACOSX/"))
			continue;
		if (unpack_member(a, &text, &total, e) < 0)
			found = -1;
		else if (wants_logs)
			found += job_log_parse(r->out, r->runner, text.data, text.len) > 0;
		else if (junit_report_parse(r->out, text.data, text.len, &why) == 0)
			found++;
		else if (!r->out->last_was_other_xml)
			found = err_set(e, 0, "%s: %s", name, why.msg);
	}
	if (status < ARCHIVE_WARN)
		found = libarchive_error(a, e);
	libarchive.read_free(a);
	buf_clear(&text);
	return found;
}

static int read_zip(struct reader *r, const char *path, const struct buf *zip, struct err *e)
{
	const int found = libarchive_load(e) ?: read_members(r, zip, false, e) ?: read_members(r, zip, true, e);

	if (found < 0)
		return err_wrap(e, "cannot read '%s'", path);
	return found ? 0 : err_set(e, 0, NOTHING_FOUND, path);
}

/* ---- files ---- */

/*
 * Reads a file that the user has named, as a zip archive, a JUnit report or a log. Returns 0, or -1 with *e. The file
 * is read only once, because it may be a pipe.
 */
static int read_named(struct reader *r, const char *path, struct err *e)
{
	struct buf text = {0};
	int rc = 0;

	if (whole_file_read(AT_FDCWD, path, &text, INT_MAX) < 0)
		rc = err_set(e, errno, "cannot read '%s'", path);
	else if (is_zip(&text))
		rc = read_zip(r, path, &text, e);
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

/*
 * Reads a log that a directory or a pattern contains. Returns 0, or -1 with r->e if it is unreadable. A log without a
 * failure is not an error, because most logs of a workflow have none.
 */
static int read_log(struct reader *r, const char *path)
{
	struct buf text = {0};
	const int rc = whole_file_read(AT_FDCWD, path, &text, INT_MAX) < 0
			       ? err_set(r->e, errno, "cannot read '%s'", path)
			       : 0;

	r->found |= !rc && job_log_parse(r->out, r->runner, text.data, text.len);
	buf_clear(&text);
	return rc;
}

static const char *wanted_files(const struct reader *r)
{
	return r->wants_logs ? "*.{txt,log}" : "*.xml";
}

static int is_visible(const struct dirent *entry)
{
	return *entry->d_name != '.';
}

/*
 * Reads the files that match `pattern` in `dir` and in each directory below it. Returns 0, or -1 with r->e. It does not
 * follow links to directories, which could form a cycle.
 */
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

/* Returns the pattern's first ** component, or NULL if there is none before the last component. */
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
		const bool has_suffix = is_wanted(path, r->wants_logs);
		struct stat st;

		if (stat(path, &st) < 0)
			rc = has_suffix ? err_set(r->e, errno, "cannot read '%s'", path) : 0;
		else if (S_ISDIR(st.st_mode) && (stars || !has_suffix))
			rc = read_tree(r, path, stars ? stars + strlen("**/") : wanted_files(r));
		else if (S_ISREG(st.st_mode) && has_suffix && !stars)
			rc = r->wants_logs ? read_log(r, path) : read_file(r, path, &st, false);
	}
	globfree(&matches);
	free(head);
	return rc;
}

static int read_matches(struct reader *r, const char *name, bool wants_logs)
{
	struct stat st;

	r->wants_logs = wants_logs;
	if (!stat(name, &st))
		return S_ISDIR(st.st_mode) ? read_tree(r, name, wanted_files(r)) : read_file(r, name, &st, true);
	return strpbrk(name, "*?[{") ? read_pattern(r, name) : err_set(r->e, errno, "cannot read '%s'", name);
}

/*
 * Reads the JUnit reports that one argument names, or its logs if it has no report, since Surefire writes both. Returns
 * 0, or -1 with r->e.
 */
static int read_name(struct reader *r, const char *name)
{
	r->found = false;
	if (read_matches(r, name, false) < 0 || (!r->found && read_matches(r, name, true) < 0))
		return -1;
	return r->found ? 0 : err_set(r->e, 0, NOTHING_FOUND, name);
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
