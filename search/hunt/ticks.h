/* Repeats a hunt's first run with one tick (run/ticks.h) at a time, if the program reads a clock and has no nodes. */
#ifndef HUNT_TICKS_H
#define HUNT_TICKS_H

#include "search/hunt/strategy.h"

extern const struct strategy tick_strategy;

#endif
