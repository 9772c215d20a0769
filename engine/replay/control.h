/*
 * Makes a control run, which has no faults, and compares a find's messages with it (run/result/conversation/compare.h).
 */
#ifndef ENGINE_REPLAY_CONTROL_H
#define ENGINE_REPLAY_CONTROL_H

#include "engine/engine.h"

/*
 * Runs the engine's configuration without the faults of `plan`, at least up to `until_ns`. Returns a new reference to
 * the events of its conversation, or NULL if the run was cut short or recorded none.
 */
json_t *control_conversation(struct engine *en, const struct plan *plan, int64_t until_ns);
/*
 * Moves the conversation of a passing run with run_config.records_control into `known`, the cache of control runs that
 * all finds share.
 */
void control_remember(json_t *known, struct trial *t);
/*
 * Returns whether the run in `dir` has faults, and messages that have not yet been compared with those of a run without
 * faults (a control run).
 */
bool control_is_needed(const char *dir);
/*
 * Compares the messages of the run in `dir` with those of a run without faults (a control run), and stores the result
 * there. `known` caches control runs. The current directory, `deadline_ms` and the return value are as for
 * replay_add_conversation().
 */
int control_compare_dir(const char *dir, int64_t timeout_s, int64_t deadline_ms, json_t *known);

#endif
