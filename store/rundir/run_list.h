/* The run directories in RUNDIR_PARENT of the current directory. */
#ifndef STORE_RUNDIR_RUN_LIST_H
#define STORE_RUNDIR_RUN_LIST_H

#include "base/err.h"
#include "base/strvec.h"

#include <stddef.h>
#include <time.h>

struct listed_run {
	char *path;
	struct timespec made; /* when its result was written */
};

struct run_list {
	struct listed_run *v; /* the newest is last */
	size_t n;
	struct strvec parents;    /* each .simrun that was read */
	struct strvec unreadable; /* an error message for each directory in or of those that could not be read */
};

/* Fills *list with the run directories in .simrun. Returns 0, also if there is no .simrun, or -1 with *e. */
int run_list_read(struct run_list *list, struct err *e);
/*
 * The same for every .simrun at or below the current directory, because simrun flaky stores a find beside its test.
 * A directory that cannot be read is no error, but is added to list->unreadable. The caller clears *list, also after an
 * error.
 */
int run_list_read_tree(struct run_list *list, struct err *e);
/* Prints the messages in list->unreadable as errors, and returns whether there are any. */
bool run_list_report_unreadable(const struct run_list *list);
void run_list_clear(struct run_list *list);
/*
 * Returns the path of the newest run directory, and prints a note that names it; this is for commands that were given
 * no run. The path stays valid. Returns NULL with *e if there is none.
 */
const char *run_list_newest(struct err *e);
/*
 * Checks that the user may write to .simrun, or may create it if it is missing. Returns 0, or -1 with *e. A hunt calls
 * this before its first run, so that it does not search and then fail to store a find.
 */
int run_list_check_writable(struct err *e);
/* Removes a run directory, whole or not at all. Returns 0, or -1 with *e. */
int run_list_remove(const struct listed_run *run, struct err *e);

/*
 * The directory for passing runs that had an exception. They are kept apart, because scripts take every directory in
 * RUNDIR_PARENT itself for a failure.
 */
#define UNNOTICED_DIR RUNDIR_PARENT "/unnoticed"
/* Removes all but the `kept` newest run directories in UNNOTICED_DIR, and ignores errors. */
void run_list_trim_unnoticed(size_t kept);

#endif
