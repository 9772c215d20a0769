/* Turns a move at a message into entries of a plan, as far as the options allow. */
#ifndef HUNT_MESSAGES_MOVES_H
#define HUNT_MESSAGES_MOVES_H

#include "search/hunt/messages/classes.h"
#include "search/hunt/generator.h"

/* The state of the generator of faults at single messages. */
struct mover {
	const struct hunt_context *h;
	struct message_classes classes;
	struct rng rng; /* a separate stream, so that messages do not change what the other generators choose */
	uint64_t runs, results;
	size_t recalled; /* the number of classes that recall_classes() has seen */
	struct request_table requests;
	int64_t silence_ns;
	bool has_tiers;              /* different programs under test exchange messages */
	bool has_form[MOVES];        /* for each move, whether the options allow a fault that lasts so long */
	double spent, spent_lasting; /* the cost of all its runs, and of those with a lasting move */
	double usual_cost;           /* the cost of a run after start-up, in syscalls */
	bool has_tour;               /* the hunt has the tour of a service */
	struct toured_node {
		int64_t outage_ns,
			endured_ns;     /* if the test gave up: the next outage, and for how long it had waited */
		bool has_not_recovered; /* from the loss of its unsynced data */
		unsigned empty_losses;  /* its power losses that were repeated, because nothing was unsynced */
	} toured[OBSERVED_NODES_MAX];
};

/*
 * The longest silence of a connection, about as long as TCP retransmits. A test whose deadline is later does not fail,
 * and the run does not end as an unexplained hang.
 */
#define LONGEST_SILENCE_NS (900 * NS_PER_S)

/*
 * Returns whether the message's link is between replicas, or only carries the test's requests. Most bugs at messages
 * are on the other links.
 */
bool is_side_link(const struct profile *p, const struct message_place *m);
void moves_begin(struct mover *mv);
enum lasts move_lasts(enum move move);
/* Returns whether the options allow a fault of this kind at a message to hit the node. */
bool move_may_hit_node(const struct mover *mv, const char *kind, unsigned node);
/* Returns the mildest fault that is possible at this class of messages, or MOVES if there is none. */
enum move move_mildest(const struct mover *mv, const struct message_class *cls);
bool move_is_possible(const struct mover *mv, const struct message_class *cls, enum move move);
/*
 * Returns whether `move` is a plain delay (MOVE_HOLD) and the class consists of replies. Such a fault has its trigger
 * at the request, because the words of a reply are mostly data.
 */
bool move_holds_reply(const struct message_class *cls, enum move move);
/*
 * Returns whether two faults at single messages may be tried in one run. They must be of one kind, or the harsher would
 * hide what the milder shows. A silence, a fault that also hits retries, and the tour's restarts go with no other.
 */
bool moves_go_together(enum move a, enum move b);
/*
 * Appends to the plan the fault `move`, which the message `m` triggers, and perhaps a stall of its client. The fault
 * acts on the message or its connection, or it crashes or pauses a node. It has fixed settings on its first try at this
 * class of messages; later tries of most moves have random ones.
 */
void move_add(struct mover *mv, const struct message_class *cls, const struct sent_message *m, enum move move,
	      struct plan *plan);
/* Appends a short stall of the message's client, at the start or the end of the plan's last fault. */
void move_add_stall(struct mover *mv, const struct sent_message *m, struct plan *plan);
/*
 * Adds to the summary's list of what was not tested the faults at single messages that an option or a link's protocol
 * has ruled out.
 */
void moves_describe_unused(const struct mover *mv, struct hunt_scope *scope);
/*
 * Returns whether the next try of the fault `move` at this class of messages uses the class's first message and fixed
 * settings, and not random ones. That holds for the first try. MOVE_TIE, in which a timeout and the reply both fall
 * into a stall of the client, has two such tries: the client is paused in the first, and slow in the second.
 */
bool move_has_fixed_try(const struct message_class *cls, enum move move);

#endif
