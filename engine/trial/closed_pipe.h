/*
 * A command whose reader has gone, as after Ctrl-C of `simrun hunt | tee log`, must still write its files. So SIGPIPE
 * is only noted. A search takes it as an interrupt, and the command ends with that signal when it is done.
 */
#ifndef ENGINE_TRIAL_CLOSED_PIPE_H
#define ENGINE_TRIAL_CLOSED_PIPE_H

/* Does nothing if the parent has ignored SIGPIPE. Programs that this process executes get the default action. */
void closed_pipe_defer(void);
/* SIGPIPE if a write has raised it since, otherwise 0. */
int closed_pipe_signal(void);

#endif
