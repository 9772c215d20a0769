/*
 * Defers SIGPIPE. A command whose reader has gone, as after Ctrl-C of `simrun hunt | tee log`, must still write its
 * files. So the signal is only recorded. A search treats it as an interrupt, and the command ends with that signal when
 * it is done.
 */
#ifndef TRIAL_CLOSED_PIPE_H
#define TRIAL_CLOSED_PIPE_H

/*
 * Installs a handler that only records SIGPIPE, unless the signal is already ignored. Programs that this process
 * executes get the default action.
 */
void closed_pipe_defer(void);
/* Returns SIGPIPE if a write has raised it since closed_pipe_defer(), and otherwise 0. */
int closed_pipe_signal(void);

#endif
