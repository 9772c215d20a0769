#include "search/hunt/messages/recall.h"

#include "base/mem.h"

#include <limits.h>

enum fact { TRIES, HIT, GROUP_HIT, STAYS_ALONE, REVEALS, SPENT, TIMEOUT, RETRY };

/* Stored corpora have this number in their keys, so it must not follow the number of moves. */
static const enum move whole_class = (enum move)25;

/*
 * Returns the key under which the corpus stores a fact, such as the number of tries, about the fault `move`. `id`
 * identifies a class of messages, or a sender and receiver. With `whole_class`, the fact is about the class and no
 * single fault.
 */
static uint64_t key_of(uint64_t id, enum move move, enum fact fact)
{
	return mix_word(mix_word(id, move), fact);
}

/*
 * Restores from the corpus how often earlier hunts have tried the fault `move` at this class of messages, and whether
 * it had an effect. A fault that has led to further classes stays untried, because this hunt learns those classes only
 * by repeating it.
 */
static void recall_move(const struct corpus *c, struct message_class *cls, enum move move)
{
	const unsigned bit = 1U << move;

	cls->hits |= corpus_recall(c, key_of(cls->id, move, HIT)) ? bit : 0;
	cls->group_hits |= corpus_recall(c, key_of(cls->id, move, GROUP_HIT)) ? bit : 0;
	if (corpus_recall(c, key_of(cls->id, move, REVEALS))) {
		cls->stays_alone |= bit;
		return;
	}
	cls->tries[move] = corpus_recall(c, key_of(cls->id, move, TRIES)) % INT_MAX;
	cls->stays_alone |= corpus_recall(c, key_of(cls->id, move, STAYS_ALONE)) ? bit : 0;
	cls->grouped |= (cls->hits | cls->group_hits) & bit;
}

void recall_classes(struct mover *mv)
{
	const struct corpus *c = mv->h->corpus;

	for (; mv->recalled < mv->classes.n; mv->recalled++) {
		struct message_class *cls = &mv->classes.v[mv->recalled];
		struct route *route = &mv->classes.routes[cls->route];

		cls->timeout_ns = (int64_t)corpus_recall(c, key_of(cls->id, whole_class, TIMEOUT));
		cls->retry_ns = (int64_t)corpus_recall(c, key_of(cls->id, whole_class, RETRY));
		route->timeout_ns = route->timeout_ns ?: cls->timeout_ns;
		for (enum move move = 0; move < MOVES; move++) {
			recall_move(c, cls, move);
			route->spent[move] =
				MAX(route->spent[move], (double)corpus_recall(c, key_of(route->id, move, SPENT)));
		}
	}
}

void recall_note(const struct mover *mv, const struct message_class *cls, enum move move)
{
	const struct route *route = &mv->classes.routes[cls->route];
	struct corpus *c = mv->h->corpus;

	corpus_note(c, key_of(cls->id, move, TRIES), cls->tries[move]);
	corpus_note(c, key_of(cls->id, move, HIT), cls->hits >> move & 1);
	corpus_note(c, key_of(cls->id, move, GROUP_HIT), cls->group_hits >> move & 1);
	corpus_note(c, key_of(cls->id, move, STAYS_ALONE), cls->stays_alone >> move & 1);
	corpus_note(c, key_of(cls->id, move, REVEALS), cls->reveals >> move & 1);
	corpus_note(c, key_of(cls->id, whole_class, TIMEOUT), (uint64_t)cls->timeout_ns);
	corpus_note(c, key_of(cls->id, whole_class, RETRY), (uint64_t)cls->retry_ns);
	corpus_note(c, key_of(route->id, move, SPENT), (uint64_t)MAX(route->spent[move], 0.0));
}
