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

/*
 * Returns a new array of lists of switches that make threads wake up late; it may be empty. When `simrun flaky` repeats
 * a test, the later repetitions take one list each, in turn.
 */
json_t *noise_for_loop(const struct hunt_options *o);

enum { SEEDS_BEFORE_NOISE = 9 }; /* a test gets noise_for_passing() after failing under so many seeds */

/*
 * Returns new switches for the n-th attempt, from 0, to make a test pass that has failed under every seed. Returns NULL
 * if there is no such attempt. These runs look for a pass, so -max-stall does not limit their delays.
 */
json_t *noise_for_passing(const struct hunt_options *o, unsigned n);

#endif
