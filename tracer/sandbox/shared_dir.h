/*
 * Directories of the host to which every program writes. What others put there comes and goes, so a listing of them has only what
 * the run made itself, and what leads to where it takes place; by its name everything is found. A run that takes place in one of
 * them, or whose program lies there, sees all of it.
 */
#ifndef TRACER_SHARED_DIR_H
#define TRACER_SHARED_DIR_H

#include "tracer/sandbox/vdir.h"

#include <stdbool.h>
#include <sys/types.h>

enum { SHARED_DIRS = 2 };
enum { SHARED_DIR_WHOLE = -2 }; /* a value of `made`: this one is shown like others */
extern const char *const shared_dir_path[SHARED_DIRS];

struct shared_dirs {
	struct shared_dir {
		int made; /* the directory of the run's own entries; -1: nothing is left out */
		bool rebuilt; /* `made` is the directory itself, with all that the host has there */
		dev_t dev;
		ino_t ino;
		struct vdir ways; /* made before the run, as ways to what is hidden; `ino` is way_state() */
	} dir[SHARED_DIRS];
};

/* Before the view is entered: which of them are to be shown like others. `at`: where the run is said to take place, or NULL;
 * `program`: the driver's, as it was given, or NULL. */
void shared_dirs_init(struct shared_dirs *d, const char *at, const char *program);
/* In the view, which has opened the directories of what the run makes. */
void shared_dirs_find(struct shared_dirs *d);
/* Leaves out of `list`, the sorted entries of this directory, what others put there. */
void shared_dirs_filter(const struct shared_dirs *d, dev_t dev, ino_t ino, struct vdir *list);

#endif
