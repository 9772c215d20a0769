/* `simrun replay`: repeats a stored run, and compares the result with the recorded one. */
#ifndef ENGINE_REPLAY_REPLAY_H
#define ENGINE_REPLAY_REPLAY_H

#include "trial/settings.h"

/*
 * Replays the stored run `word`, which is seed-N or a path, and returns the command's exit status. Does not return if a
 * signal ended the run.
 */
int replay_run(const char *word, struct run_options *o);

#endif
