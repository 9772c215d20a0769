/* Commands that take a run folder: `simrun replay` and `simrun shrink`. */
#ifndef TRACER_CMD_FOLDER_H
#define TRACER_CMD_FOLDER_H

#include "sweep/rundir.h"

struct folder_command {
	unsigned flag;            /* enum option_flags: which options of run it takes, */
	const struct option *own; /* besides these */
	const char *help;         /* up to the options */
	int (*run)(const char *word, struct run_options *o); /* word: seed-N or a path. The exit status */
};

int folder_command(const struct folder_command *cmd, int argc, char **argv);
/* The path by which the user knows a run directory: its archive, or `dir` itself. */
const char *folder_origin(const char *dir);
/*
 * Changes to the run's checkout, wherever that is now, and adapts o->cfg so that guests see the recorded paths, user and
 * files. Returns 0, or an exit status after printing why the run cannot be made here.
 */
int folder_enter(const char *dir, struct run_options *o, const struct rundir_record *rec);
/* Appends "simrun replay DIR". */
void folder_replay_command(struct buf *out, const char *dir);

#endif
