/* The run directories in RUNDIR_PARENT of the current directory. */
#ifndef SWEEP_RUN_LIST_H
#define SWEEP_RUN_LIST_H

#include "base/err.h"

#include <stddef.h>
#include <time.h>

struct listed_run {
	char *path;
	struct timespec made; /* when its result was written */
};

struct run_list {
	struct listed_run *v; /* the newest is last */
	size_t n;
};

/* Returns 0, also if there is no such directory, or -1 with *e. */
int run_list_read(struct run_list *list, struct err *e);
void run_list_clear(struct run_list *list);
/* For a command that names no run: announces the newest and returns its path, which stays valid. NULL with *e. */
const char *run_list_newest(struct err *e);
/* Removes a run directory, whole or not at all. Returns 0, or -1 with *e. */
int run_list_remove(const struct listed_run *run, struct err *e);

/* For passing runs with an exception. Scripts take the directories in RUNDIR_PARENT itself for failures. */
#define UNNOTICED_DIR RUNDIR_PARENT "/unnoticed"
/* Removes all but the newest of those, as far as it can. */
void run_list_trim_unnoticed(size_t kept);

#endif
