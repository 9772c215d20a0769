/*
 * Timing noise, above all for hunts of tests. In a plain run the monotonic clock has one phase, and computation takes
 * no time, so the runs of all seeds are more alike than native ones. Noise consists of ordinary switches that need no
 * profile. A noisy run is therefore a cheap branch, and shrinking reduces it to the delays that the failure needs.
 */
#ifndef HUNT_NOISE_NOISE_H
#define HUNT_NOISE_NOISE_H

#include "search/hunt/hunt.h"

struct recipe;

bool recipe_has_noise(const struct recipe *t);

/* New lists of switches, which the late runs of a loop of `simrun flaky` take in turn. There may be none. */
json_t *noise_for_loop(const struct hunt_options *o);

enum { SEEDS_BEFORE_NOISE = 9 }; /* under which a test must fail before it gets noise_for_passing() */

/*
 * For a test that has failed under every seed: new switches for its n-th run with other timing, from 0. NULL if there
 * is no such run. These runs look for a pass, so their delays have no limit.
 */
json_t *noise_for_passing(const struct hunt_options *o, unsigned n);

#endif
