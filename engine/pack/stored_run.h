/* A run directory or an archive, and the place of its inputs on this machine. */
#ifndef CLI_PACK_STORED_RUN_H
#define CLI_PACK_STORED_RUN_H

#include "engine/pack/temp_dir.h"
#include "engine/rundir/inputs.h"

struct stored_run {
	char *dir;     /* the run directory, absolute */
	char *archive; /* as it was given; NULL: the run is a directory */
	struct temp_dir temp;
	bool has_inputs;
	bool has_store; /* inputs.store is open */
	bool restored;  /* by stored_run_restore() */
	struct inputs inputs;
	struct inputs_state state; /* after relocate() */
	struct buf notes;          /* a line for each thing that the archive lacks */
};

/* Whether a word of the command line names an archive and not a run directory. */
bool stored_run_is_archive(const char *word);
/* Reads inputs.json, and the archive if there is one. Close the run in either case. */
int stored_run_open(struct stored_run *r, const char *dir_or_archive, struct err *e);
void stored_run_close(struct stored_run *r);

/* The directory that holds the run's .simrun, if the run is in one. Heap, or NULL. */
char *stored_run_project(const struct stored_run *r);
/* Finds the checkout, and compares the inputs that no archive provides with the host's files. */
void stored_run_compare(struct stored_run *r);
/* How many of the first changes mean that the recorded content is not available. */
size_t stored_run_missing(const struct stored_run *r);
/* The first of those that the input store cannot undo, or NULL. */
const struct input_change *stored_run_first_lost(const struct stored_run *r);
/* Returns the root whose image has the name `path`, or that holds this file. NULL if there is none. */
const struct input_root *stored_run_image_of(const struct stored_run *r, const char *path);
/* Copies the changed contents from the input store into inputs.store. Afterwards nothing is missing. */
int stored_run_restore(struct stored_run *r, struct err *e);
/* Copies the unchanged contents from the host into inputs.store. */
int stored_run_collect(struct stored_run *r, struct err *e);

#endif
