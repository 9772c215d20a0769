/* What earlier hunts of the same programs have tried at each class of messages. */
#ifndef HUNT_MESSAGES_RECALL_H
#define HUNT_MESSAGES_RECALL_H

#include "search/hunt/messages/moves.h"

/* Restores what earlier hunts have tried at the classes that are new since the last call. */
void recall_classes(struct mover *mv);
/* Notes the state of a class and a move in the corpus, for later hunts. Call it after the move's result. */
void recall_note(const struct mover *mv, const struct message_class *cls, enum move move);

#endif
