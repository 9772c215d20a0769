/* Translates classes and moves into the user's terms: the rows and columns of report/pass/requests.h. */
#ifndef HUNT_MESSAGES_REQUESTS_H
#define HUNT_MESSAGES_REQUESTS_H

#include "search/hunt/messages/moves.h"

/*
 * Counts a passed or failed run, number mv->results, in which the fault `move` had an effect at this class of messages.
 * The count goes into the report's table of requests and faults, and into the corpus.
 */
void requests_count(struct mover *mv, const struct message_class *cls, enum move move, bool passed);
/*
 * Fills *out, an empty table of requests and faults for the report, with the numbers of passed and failed runs. It also
 * marks each pair of a request and a fault that could be tried.
 */
void requests_describe(const struct mover *mv, struct request_table *out);
/*
 * Appends the criteria by which messages were sorted into classes, each with its number of classes, such as "SQL
 * statement (12), first words (3)".
 */
void requests_add_criteria(const struct mover *mv, struct buf *out);

#endif
