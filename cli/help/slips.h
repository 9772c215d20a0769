/* Command lines that are valid, but probably not what the user meant. */
#ifndef CLI_HELP_SLIPS_H
#define CLI_HELP_SLIPS_H

#include "trial/settings.h"

/*
 * Checks that the program of a parsed command line can be started, as check_program() does. It also names a command
 * that is mistyped or misplaced, simrun's options after the program, and a simrun.json that is not read. `argv` is the
 * command's own.
 */
int check_command_line(const struct run_options *o, char *const *argv, int *status);
/* Only names simrun's options that follow a test runner. */
void note_runner_options(const struct run_options *o, char *const *argv);

#endif
