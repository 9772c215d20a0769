/*
 * Compares a find's conversation with that of its control, which is the same run without its faults, and puts what
 * differs into the excerpt. Both are arrays of all events (conversation.h).
 */
#ifndef CONVERSATION_COMPARE_H
#define CONVERSATION_COMPARE_H

#include "run/result/conversation/conversation.h"

/* The time of the failure; 0 if no fault precedes it, or if the excerpt has no messages or is already compared. */
int64_t conversation_compared_until(const json_t *events);
/* The control must not have been stopped before that time. */
void conversation_compare(json_t *events, const json_t *control);
/* Copies the comparison from an earlier recording of the same run. Returns false if that has none. */
bool conversation_keep_comparison(json_t *events, const json_t *earlier);

#endif
