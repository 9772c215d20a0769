/* -switch auto: the engine first takes thread profiles, and each trial then chooses its switches from them. */
#ifndef ENGINE_SWITCH_AUTO_H
#define ENGINE_SWITCH_AUTO_H

#include "engine/engine.h"

/*
 * Runs the program to take thread profiles, unless that has been done. Those runs use fixed seeds, so a seed chooses
 * the same switches in any sweep.
 */
void switch_auto_profile(struct engine *en);
/* Returns a new JSON list of the switches for this seed, chosen at random from the profiles. */
json_t *switch_auto_choose(struct engine *en, uint64_t seed, unsigned cpus);

#endif
