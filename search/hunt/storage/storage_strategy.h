/* The strategy for the crash states of search/crash/: a run has one of them, or a second one in its recovery. */
#ifndef HUNT_STORAGE_STORAGE_STRATEGY_H
#define HUNT_STORAGE_STORAGE_STRATEGY_H

#include "search/hunt/strategy.h"

extern const struct strategy storage_strategy;

#endif
