/* Translates classes and moves into the user's terms: the rows and columns of engine/report/pass/requests.h. */
#ifndef HUNT_MESSAGES_REQUESTS_H
#define HUNT_MESSAGES_REQUESTS_H

#include "search/hunt/messages/moves.h"

/* Counts in the table of requests that the move had an effect on the class in run number mv->results. */
void requests_count(struct mover *mv, const struct message_class *cls, enum move move, bool passed);
/* Fills an empty table with the counts of passed and failed runs, and marks every cell that could be tried. */
void requests_describe(const struct mover *mv, struct request_table *out);
/* Appends what tells the classes apart, such as "SQL statement (12), first words (3)". */
void requests_add_criteria(const struct mover *mv, struct buf *out);

#endif
