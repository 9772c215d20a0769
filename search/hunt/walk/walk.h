/*
 * The strategy that is late once at each place of a finite list (walk_list.h). Like stalls, it repeats the first run,
 * and it draws no random number. The corpus has the places that were tried, so the next hunt of a test goes on from
 * there.
 */
#ifndef HUNT_WALK_WALK_H
#define HUNT_WALK_WALK_H

#include "search/hunt/strategy.h"
#include "search/hunt/walk/walk_list.h"

extern const struct strategy walk_strategy;

#endif
