/* A shrunk run gets its conversation from the shrinker's last run. Other finds may need a replay for it. */
#ifndef REPLAY_ADD_CONVERSATION_H
#define REPLAY_ADD_CONVERSATION_H

#include <stdbool.h>
#include <stdint.h>

/*
 * Adds the conversation to a run directory without printing anything, if a replay has the recorded hash. The current
 * directory must be the one in which the run was made. Returns the signal that ended the replay, or 0.
 * `deadline_ms` is as in struct trial.
 */
int replay_add_conversation(const char *dir, bool is_stuck, int64_t deadline_ms);
/* The same for a run that reached the wall-clock limit, if its driver was stuck. The replay stops within that wait. */
int replay_add_last_messages(const char *dir, int64_t deadline_ms);
/* False if the trace of the run directory shows only the driver. */
bool replay_may_have_nodes(const char *dir);

#endif
