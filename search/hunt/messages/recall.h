/* What earlier hunts of the same programs have tried at each class of messages. */
#ifndef HUNT_MESSAGES_RECALL_H
#define HUNT_MESSAGES_RECALL_H

#include "search/hunt/messages/moves.h"

/* Gives the classes that are new since the last call the state in which those hunts left them. */
void recall_classes(struct mover *mv);
/* After the result of a move. */
void recall_note(const struct mover *mv, const struct message_class *cls, enum move move);

#endif
