#include "tracer/files/collect.h"

#include "kernel/abi/timespec.h"
#include "base/array.h"
#include "base/io.h"
#include "base/mem.h"
#include "base/printable.h"
#include "run/files_request.h"
#include "run/result.h"
#include "tracer/core/sim.h"
#include "tracer/debug/core.h"
#include "tracer/files/budget.h"
#include "tracer/files/pattern.h"
#include "tracer/files/test_reports.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/remount.h"
#include "tracer/vfs/vfs.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { CHUNK = 1 << 18, WARNINGS_PER_PATTERN = 5 };

struct run_files {
	char cwd[PATH_MAX];
	struct pattern *patterns; /* those of -copy-out, then the arguments for -copy-args */
	size_t n;
};

/* The file that an argument may name: all of it, or with `value` the part after "=". NULL: none. */
static const char *named_file(const char *arg, bool value)
{
	const char *equals = strchr(arg, '=');
	const char *name = !value ? arg : equals ? equals + 1 : "";

	return *name && strlen(name) < PATH_MAX ? name : NULL;
}

static void add_pattern(struct run_files *f, const char *text, bool literal)
{
	f->patterns = array_grow(f->patterns, f->n + 1, sizeof *f->patterns);
	pattern_init(&f->patterns[f->n++], text, f->cwd, literal);
}

void files_begin(struct sim *s)
{
	const struct files_request *want = s->cfg->files;
	char *const *argv = s->cfg->argv;
	struct run_files *f;

	/* Of the runs that -check makes, only the first is reported. */
	if (!want || s->cfg->unjudged)
		return;
	f = s->files = xnew(struct run_files);
	if (!view_getcwd(f->cwd, sizeof f->cwd))
		f->cwd[0] = '/';
	for (size_t i = 0; i < want->patterns->n; i++)
		add_pattern(f, want->patterns->v[i], false);
	for (size_t i = 1; want->copy_args && argv && argv[0] && argv[i]; i++)
		for (int value = 0; value < 2; value++)
			if (named_file(argv[i], value))
				add_pattern(f, named_file(argv[i], value), true);
}

void files_dump_cores(struct sim *s)
{
	const uint64_t trace_hash = s->res->trace_hash;

	if (!s->files || s->res->cls != CLASS_CRASH || s->cfg->gdb)
		return;
	for (size_t i = 0; i < s->ndoomed; i++)
		core_dump(s, s->doomed[i]);
	s->res->trace_hash = trace_hash; /* the second run of -check has no line about a core */
}

/* ---- one entry ---- */

static int add_data(struct sim *s, int archive, int fd, const struct file_entry *f)
{
	static char chunk[CHUNK];
	struct stat st;
	struct bigfile *big = view_fstat(fd, &st) < 0 ? NULL : bigfile_of(s, st.st_dev, st.st_ino);

	for (off_t at = (off_t)f->skipped, hole = big ? (off_t)f->size : 0; at < (off_t)f->size;) {
		int64_t n;

		if (at >= hole && ((at = lseek(fd, at, SEEK_DATA)) < 0 || (hole = lseek(fd, at, SEEK_HOLE)) < 0))
			return errno == ENXIO ? 0 : -1;
		n = MIN(hole - at, (off_t)CHUNK);
		n = big ? bigfile_pread(big, fd, chunk, (size_t)n, at) : pread(fd, chunk, (size_t)n, at);
		if (n <= 0)
			errno = EIO;
		if (n <= 0 || file_archive_add_data(archive, (uint64_t)at - f->skipped, chunk, (size_t)n) < 0)
			return -1;
		at += n;
	}
	return 0;
}

/* Adds `f`, with the data of `c` if it is stored. After an error the archive is as before. 0, or -1 with errno. */
static int add_entry(struct sim *s, const struct change *c, const struct file_entry *f)
{
	const int archive = s->cfg->files->archive;
	const off_t start = lseek(archive, 0, SEEK_END);
	const bool has_data = f->stored && S_ISREG(f->mode);
	int fd = has_data ? change_open(c) : -1, rc = has_data && fd < 0 ? -1 : file_archive_add(archive, f);

	if (!rc && has_data)
		rc = add_data(s, archive, fd, f);
	close_keeping_errno(fd);
	if (rc < 0) {
		const int reason = errno;

		if (!ftruncate(archive, start))
			errno = reason;
	}
	return rc;
}

/*
 * Whether a symbolic link stays inside the tree in which its path is `path`. A ".." after a name could follow another
 * link, so only leading ones are accepted.
 */
static bool link_stays_inside(const char *path, const char *target)
{
	if (*target == '/')
		return false;
	for (; !strncmp(target, "../", 3) || !strcmp(target, ".."); target += 2 + strspn(target + 2, "/")) {
		path = strchr(path, '/');
		if (!path++)
			return false;
	}
	for (; *target; target += strcspn(target, "/"), target += strspn(target, "/"))
		if (strcspn(target, "/") == 2 && !strncmp(target, "..", 2))
			return false;
	return true;
}

/* ---- the run directory ---- */

static void add_for_rundir(struct sim *s, struct changes *all)
{
	size_t short_of_room;

	for (struct change *c = all->v; c < all->v + all->n; c++)
		if (*c->entry.target && !link_stays_inside(c->entry.path + 1, c->entry.target))
			c->entry.reason = "the link could lead out of the run directory";
	short_of_room = budget_choose(all, s->cfg->files->max_bytes);
	if (short_of_room)
		buf_addf(&s->res->hints,
			 "%zu of the run's files did not fit whole into the run directory; files.jsonl lists them, and "
			 "replay -copy-out PATH:DIR fetches them\n",
			 short_of_room);
	for (struct change *c = all->v; c < all->v + all->n; c++) {
		struct file_entry f = c->entry;

		f.purpose = FOR_RUNDIR;
		if (!add_entry(s, c, &f))
			continue;
		f.stored = false;
		f.reason = strerror(errno);
		add_entry(s, c, &f);
	}
}

/* ---- -copy-out and -copy-args ---- */

static void warn(struct sim *s, const char *what, const char *path, const char *why)
{
	struct buf *out = &s->res->warnings;

	buf_addf(out, "%s '", what);
	printable_add(out, path, strlen(path));
	buf_addf(out, "': %s\n", why);
}

static const char *relative_if_inside(const struct sim *s, const char *path)
{
	const char *rest = path_within(path, s->files->cwd);

	return rest && *rest ? rest : path;
}

/* `rest`: the path below what the pattern matched. Returns why it is not copied, or NULL. */
static const char *add_copy(struct sim *s, const struct change *c, int purpose, const char *rest)
{
	struct file_entry f = c->entry;

	if (*f.reason)
		return f.reason;
	if (S_ISLNK(f.mode) && !*rest)
		return "it is a symbolic link; name its target";
	if (S_ISLNK(f.mode) && !link_stays_inside(rest, f.target))
		return "the link could lead out of the copied directory";
	f.purpose = purpose;
	f.stored = true;
	f.path = relative_if_inside(s, f.path);
	return add_entry(s, c, &f) < 0 ? strerror(errno) : NULL;
}

static void add_for_pattern(struct sim *s, const struct changes *all, size_t i)
{
	const struct strvec *patterns = s->cfg->files->patterns;
	const bool argument = i >= patterns->n;
	size_t matches = 0, refused = 0;

	for (const struct change *c = all->v; c < all->v + all->n; c++) {
		const char *rest = pattern_match(&s->files->patterns[i], c->entry.path), *why;

		if (!rest || c->entry.change == FILE_DELETED || (argument && (*rest || !S_ISREG(c->entry.mode))))
			continue;
		matches++;
		why = add_copy(s, c, argument ? FOR_COPY_ARGS : (int)i, rest);
		if (why && refused++ < WARNINGS_PER_PATTERN)
			warn(s, "did not copy", relative_if_inside(s, c->entry.path), why);
	}
	if (!argument && refused > WARNINGS_PER_PATTERN)
		warn(s, "-copy-out", patterns->v[i], "more files were not copied");
	if (!argument && !matches)
		warn(s, "-copy-out", patterns->v[i], "it matches no file that the run created or changed");
}

static void add_test_reports(struct sim *s, const struct changes *all)
{
	for (const struct change *c = all->v; c < all->v + all->n; c++)
		if (change_may_be_test_report(c))
			add_copy(s, c, FOR_TEST_REPORT, "");
}

/* ---- discarded results ---- */

static bool was_written(struct sim *s, const char *path)
{
	struct stat st;
	char *target;
	bool own;

	if (view_stat(path, &st) || !S_ISREG(st.st_mode) || !st.st_size || timespec_before(st.st_mtim, s->host_start) ||
	    !inodes_find_times(&s->vfs->inodes, st.st_dev, st.st_ino))
		return false;
	target = view_realpath(path);
	own = target && changes_leave_out(s, target);
	free(target);
	return !own;
}

/* A file that an argument names is most likely the program's result, as with -o FILE or -coverprofile=FILE. */
static void notice_arguments(struct sim *s)
{
	char *const *argv = s->cfg->argv;

	for (size_t i = 1; argv && argv[0] && argv[i]; i++)
		for (int value = 0; value < 2; value++) {
			const char *name = named_file(argv[i], value);
			const struct file_entry f = {.purpose = FOR_NOTICE, .path = name, .target = "", .reason = ""};

			if (name && was_written(s, name)) {
				file_archive_add(s->cfg->files->archive, &f);
				return;
			}
		}
}

static void collect(struct sim *s, bool rundir)
{
	struct changes all = {0};
	struct elevation el;
	struct err e = {0};

	/* Guests may have taken every permission from their own files. */
	if (elevation_begin(&el) < 0) {
		buf_addf(&s->res->warnings, "cannot collect the run's files: %s\n", strerror(errno));
		return;
	}
	if (changes_find(&all, s, s->files->cwd, &e) < 0)
		buf_addf(&s->res->warnings, "cannot collect the run's files: %s\n", e.msg);
	/* Before the size limit gives entries a reason. */
	for (size_t i = 0; i < s->files->n; i++)
		add_for_pattern(s, &all, i);
	if (s->cfg->files->test_reports)
		add_test_reports(s, &all);
	if (rundir)
		add_for_rundir(s, &all);
	changes_clear(&all);
	elevation_end(&el);
}

void files_collect(struct sim *s)
{
	const struct files_request *want = s->cfg->files;
	const struct run_result *res = s->res;
	struct run_files *f = s->files;
	bool kept;

	if (!f)
		return;
	kept = want->when_passing || verdict_status(res->cls) != STATUS_PASS || res->matched_output;
	if (!run_wants_restart(res)) {
		if (f->n || want->test_reports || (kept && want->max_bytes))
			collect(s, kept && want->max_bytes);
		else if (!kept && want->notice_args)
			notice_arguments(s);
	}
	for (size_t i = 0; i < f->n; i++)
		pattern_clear(&f->patterns[i]);
	free(f->patterns);
	free(f);
	s->files = NULL;
}
