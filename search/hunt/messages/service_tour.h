/*
 * The tour of a service (docs/design/hunt.md): five faults at each request that changes data, one in each run. Its
 * *cells* are ordinary pairs of a class and a move, so the tour only decides which pairs come first.
 */
#ifndef HUNT_MESSAGES_SERVICE_TOUR_H
#define HUNT_MESSAGES_SERVICE_TOUR_H

#include "search/hunt/messages/moves.h"

/* If the test is that of a service, finds the writes of the run without faults at which the tour aims. */
void tour_find_writes(struct mover *mv);
/* Returns the message at which the tour tries `move` in this class, or NULL if that pair is no cell. */
const struct sent_message *tour_message(const struct message_class *cls, enum move move);
/* Stores the next untried cell in *cls, an index of mv->classes, and *move. Returns false if there is none. */
bool tour_next_cell(const struct mover *mv, size_t *cls, enum move *move);
/* Returns whether a write of the tour still lacks a fault that loses, cuts or refuses it, or that crashes a node. */
bool tour_has_untried_write(const struct mover *mv);
/* Returns whether the options allow a move that only the tour's writes get, from MOVE_LONG_OUTAGE on. */
bool tour_allows(const struct mover *mv, const struct message_class *cls, enum move move);
/* Returns the fault of such a move at the request `m`. */
struct fault_spec tour_fault(struct mover *mv, const struct message_class *cls, const struct sent_message *m,
			     enum move move);
/*
 * Adapts the tour to the result of a run with `fault`, which was aimed at a request of the class `cls`. It repeats a
 * power loss that has discarded nothing, shortens an outage in which the test has given up, and gives no further power
 * loss to a dependency that has not recovered from one.
 */
void tour_learn(struct mover *mv, struct message_class *cls, const struct plan_entry *fault,
		const struct run_result *res);
/* Adds to the summary the outages and losses that the test has not allowed. */
void tour_describe(const struct mover *mv, struct hunt_scope *scope);

#endif
