/* `simrun replay`: a source of one trial, which repeats a stored run and is compared with it. */
#ifndef SEARCH_REPLAY_REPLAY_H
#define SEARCH_REPLAY_REPLAY_H

#include "engine/trial/settings.h"

/* `word` is seed-N or a path. Returns the command's exit status. Does not return if a signal ended the run. */
int replay_run(const char *word, struct run_options *o);

#endif
