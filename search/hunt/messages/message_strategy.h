/* Faults at single messages between clients and servers (docs/design/hunt.md). */
#ifndef HUNT_MESSAGES_MESSAGE_STRATEGY_H
#define HUNT_MESSAGES_MESSAGE_STRATEGY_H

#include "search/hunt/strategy.h"

extern const struct strategy message_strategy;

#endif
