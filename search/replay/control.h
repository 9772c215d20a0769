/* Makes the run without faults with which a find's messages are compared (run/result/conversation/compare.h). */
#ifndef REPLAY_CONTROL_H
#define REPLAY_CONTROL_H

#include "engine/engine.h"

/*
 * Returns a new reference to the events of the engine's configuration without its faults, at least up to `until_ns`;
 * NULL if the run broke off. `known` is an object in which finds share their controls, or NULL.
 */
json_t *control_conversation(struct engine *en, const struct plan *plan, int64_t until_ns, json_t *known);
/* Compares the conversation of a run directory, if it shows messages. As replay_add_conversation() otherwise. */
int control_compare_dir(const char *dir, json_t *known);

#endif
