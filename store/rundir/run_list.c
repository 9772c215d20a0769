#include "store/rundir/run_list.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/printable.h"
#include "base/remove_tree.h"
#include "kernel/abi/timespec.h"
#include "run/config/paths.h"
#include "store/rundir/unfinished.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static bool file_time(const char *dir, const char *name, struct timespec *time)
{
	char *path = xasprintf("%s/%s", dir, name);
	struct stat st;
	const bool found = !lstat(path, &st) && S_ISREG(st.st_mode);

	if (found)
		*time = st.st_mtim;
	free(path);
	return found;
}

/*
 * Adds parent/name to the list if it is a directory with a run.json. result.json is optional, because a run that was
 * killed under -keep has none.
 */
static void add_if_run(struct run_list *list, const char *parent, const char *name)
{
	struct listed_run run = {.path = xasprintf("%s/%s", parent, name)};
	struct stat st;
	const bool is_directory = *name != '.' && !lstat(run.path, &st) && S_ISDIR(st.st_mode);

	if (!is_directory || !file_time(run.path, "run.json", &run.made)) {
		if (is_directory && access(run.path, X_OK) < 0 && errno == EACCES)
			strvec_addf(&list->unreadable, "cannot read %s: %s", run.path, strerror(errno));
		free(run.path);
		return;
	}
	file_time(run.path, "result.json", &run.made);
	ARRAY_APPEND(list->v, list->n, run);
}

static int oldest_first(const void *x, const void *y)
{
	const struct listed_run *a = x, *b = y;
	const int order = timespec_before(b->made, a->made) - timespec_before(a->made, b->made);

	return order ? order : strverscmp(a->path, b->path);
}

/* Adds the run directories in `parent` to the list, and sorts it. */
static int add_runs_in(const char *parent, struct run_list *list, struct err *e)
{
	DIR *dir = opendir(parent);

	if (!dir)
		return errno == ENOENT ? 0 : err_set(e, errno, "cannot read %s", parent);
	strvec_add(&list->parents, parent);
	for (const struct dirent *entry; (entry = readdir(dir));)
		add_if_run(list, parent, entry->d_name);
	closedir(dir);
	if (list->n)
		qsort(list->v, list->n, sizeof *list->v, oldest_first);
	return 0;
}

int run_list_read(struct run_list *list, struct err *e)
{
	*list = (struct run_list){0};
	return add_runs_in(RUNDIR_PARENT, list, e);
}

int run_list_read_tree(struct run_list *list, struct err *e)
{
	FTS *tree = fts_open((char *[]){".", NULL}, FTS_PHYSICAL | FTS_NOCHDIR, NULL);

	*list = (struct run_list){0};
	if (!tree)
		return err_set(e, errno, "cannot read the current directory");
	for (FTSENT *entry; (entry = fts_read(tree));) {
		const bool is_parent = !strcmp(entry->fts_name, RUNDIR_PARENT);
		struct err failure = {};

		if (is_parent && (entry->fts_info == FTS_D || entry->fts_info == FTS_SL) &&
		    add_runs_in(entry->fts_path + strlen("./"), list, &failure) < 0)
			strvec_add(&list->unreadable, failure.msg);
		if (is_parent || !strcmp(entry->fts_name, ".git"))
			fts_set(tree, entry, FTS_SKIP);
	}
	fts_close(tree);
	return 0;
}

bool run_list_report_unreadable(const struct run_list *list)
{
	for (size_t i = 0; i < list->unreadable.n; i++)
		printable_error(list->unreadable.v[i]);
	return list->unreadable.n;
}

void run_list_clear(struct run_list *list)
{
	for (size_t i = 0; i < list->n; i++)
		free(list->v[i].path);
	free(list->v);
	strvec_clear(&list->parents);
	strvec_clear(&list->unreadable);
	*list = (struct run_list){0};
}

const char *run_list_newest(struct err *e)
{
	static struct run_list list;
	char *note;

	if (run_list_read(&list, e) < 0)
		return NULL;
	if (!list.n) {
		err_set(e, 0, "no run directory given, and " RUNDIR_PARENT " has none; expected seed-N, or a path");
		return NULL;
	}
	note = xasprintf("the newest run is %s", list.v[list.n - 1].path);
	printable_error(note);
	free(note);
	return list.v[list.n - 1].path;
}

int run_list_check_writable(struct err *e)
{
	const bool exists = !access(RUNDIR_PARENT, F_OK);

	if (!access(exists ? RUNDIR_PARENT : ".", W_OK | X_OK))
		return 0;
	return err_set(e, 0, "simrun stores its finds in " RUNDIR_PARENT ", but cannot %s it (%s); %s",
		       exists ? "write to" : "create", strerror(errno),
		       exists ? "remove or chown it" : "start it in a writable directory");
}

int run_list_remove(const struct listed_run *run, struct err *e)
{
	/* Rename the directory first. If this process is killed, the next command removes what has that name. */
	char *doomed = unfinished_name(run->path);
	char *parent = xstrndup(run->path, (size_t)(strrchr(run->path, '/') - run->path));
	int rc = 0;

	unfinished_remove_stale(parent);
	free(parent);
	if (rename(run->path, doomed) < 0)
		rc = err_set(e, errno, "cannot remove %s", run->path);
	else if (remove_tree_at(AT_FDCWD, doomed) < 0)
		rc = err_set(e, errno, "cannot remove all of %s; the rest is in %s", run->path, doomed);
	free(doomed);
	return rc;
}

void run_list_trim_unnoticed(size_t kept)
{
	struct run_list list = {0};

	unfinished_remove_stale(UNNOTICED_DIR);
	add_runs_in(UNNOTICED_DIR, &list, &(struct err){0});
	for (size_t i = 0; i + kept < list.n; i++)
		run_list_remove(&list.v[i], &(struct err){0});
	run_list_clear(&list);
	if (!kept)
		rmdir(UNNOTICED_DIR);
}
