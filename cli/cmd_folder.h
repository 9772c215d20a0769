/* Commands that take a run folder: `simrun replay` and `simrun shrink`. */
#ifndef TRACER_CMD_FOLDER_H
#define TRACER_CMD_FOLDER_H

#include "store/pack/folder.h"

struct folder_command {
	unsigned flag;            /* FOR_REPLAY, for example */
	const struct option *own; /* for run_option_table() */
	const char *help;         /* up to the options */
	const char *main_options; /* those that -h shows */
	int (*run)(const char *word, struct run_options *o); /* word: seed-N or a path. The exit status */
};

/* `o` is room for the options. It may begin a larger struct, into which those of `own` are stored. */
int folder_command(const struct folder_command *cmd, struct run_options *o, int argc, char **argv);

#endif
