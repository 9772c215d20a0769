/* What earlier hunts of the same programs have tried at each class of messages. */
#ifndef HUNT_MESSAGES_RECALL_H
#define HUNT_MESSAGES_RECALL_H

#include "search/hunt/messages/moves.h"

/*
 * Restores from the corpus which faults earlier hunts have tried at each class of messages that is new since the last
 * call, and the timeouts that they have measured.
 */
void recall_classes(struct mover *mv);
/*
 * Stores in the corpus, for later hunts, how often the fault `move` was tried at this class of messages and what came
 * of it. Call it after a run with that fault.
 */
void recall_note(const struct mover *mv, const struct message_class *cls, enum move move);

#endif
