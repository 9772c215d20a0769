/* replay -exec: runs a shell command in a simulation that has stopped or ended. */
#ifndef TRACER_FILES_EXEC_COMMAND_H
#define TRACER_FILES_EXEC_COMMAND_H

#include "base/err.h"

struct sim;

/*
 * Call it after the result has been filled in, while the guests are still alive. `loop` resumes the simulation. Of the
 * result it changes only the warnings and the command's status. 0, also without a command, or -1 with *e.
 */
int exec_command(struct sim *s, void (*loop)(struct sim *s), struct err *e);

#endif
