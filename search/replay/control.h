/* Makes the run without faults with which a find's messages are compared (run/result/conversation/compare.h). */
#ifndef REPLAY_CONTROL_H
#define REPLAY_CONTROL_H

#include "engine/engine.h"

/*
 * Returns a new reference to the events of the engine's configuration without its faults, at least up to `until_ns`;
 * NULL if the run broke off.
 */
json_t *control_conversation(struct engine *en, const struct plan *plan, int64_t until_ns);
/* Moves the conversation of a run with run_config.records_control into `known`, which finds share. */
void control_remember(json_t *known, struct trial *t);
/* Whether the run directory has faults, and shows messages that are not compared. */
bool control_is_needed(const char *dir);
/* Compares the conversation of such a directory. As replay_add_conversation() otherwise. */
int control_compare_dir(const char *dir, int64_t timeout_s, int64_t deadline_ms, json_t *known);

#endif
