/* The subcommands that scripts call in a simulation: see run/tool.h. */
#ifndef CLI_TOOL_COMMANDS_H
#define CLI_TOOL_COMMANDS_H

#include "run/tool.h"

/* Whether `name` is one of these subcommands. NULL is allowed. */
bool tool_has_command(const char *name);
/* Runs one step. argv[0] names the subcommand. */
void tool_step(struct tool *t, int argc, char **argv);
/* Frees what the step has set. */
void tool_clear(struct tool *t);

/* Prints what a guest gets for -h in place of the help of the subcommand `name`. Returns false if it gets the help. */
bool tool_fixed_help(const struct tool *t, const char *name);

/* The step functions return 0, or -1 with *e for a bad command line. */
int start_step(struct tool *t, int argc, char **argv, struct err *e);
int exec_step(struct tool *t, int argc, char **argv, struct err *e);
int restart_step(struct tool *t, int argc, char **argv, struct err *e); /* also for stop */
int sdk_step(struct tool *t, int argc, char **argv, struct err *e);
bool sdk_has_command(const char *name);
int workload_command_step(struct tool *t, int argc, char **argv, struct err *e);

/* Performs TOOL_WORKLOAD in this process, and returns its exit status. */
int workload_run_natively(const struct tool *t);

#endif
