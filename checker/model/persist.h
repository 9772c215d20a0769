/*
 * States that share what they have in common: a step of a large one makes a few new words, not a copy of all.
 *
 * Everything is interned in a struct states, part by part, so that equal contents still have equal numbers.
 */
#ifndef CHECKER_PERSIST_H
#define CHECKER_PERSIST_H

#include "checker/model/spec.h"

/* Arrays with indices below a size, which is to be said each time; NEVER where there is no word. */
state_t array_empty(struct states *st, uint32_t size);
state_t array_from(struct states *st, uint32_t size, const uint32_t *at, const uint32_t *words, uint32_t n); /* ascending indices */
uint32_t array_get(const struct states *st, state_t array, uint32_t size, uint32_t i);
state_t array_set(struct states *st, state_t array, uint32_t size, uint32_t i, uint32_t word);
/* The first index from i on with a word; NEVER: none. */
uint32_t array_next(const struct states *st, state_t array, uint32_t size, uint32_t i);

/*
 * Sequences that grow and shrink at both ends. Equal numbers mean equal elements and an equal place: how many were put at
 * the back less those taken there, which the operations that took effect determine, but for unknown ones of deques.
 */
state_t seq_from(struct states *st, const uint32_t *elements, uint32_t n);
uint32_t seq_len(const struct states *st, state_t seq);
uint32_t seq_get(const struct states *st, state_t seq, uint32_t i);
state_t seq_put(struct states *st, state_t seq, uint32_t element, bool front);
state_t seq_take(struct states *st, state_t seq, bool front); /* of one that is not empty */

/* Strings that grow at their end. */
state_t rope_from(struct states *st, const char *bytes, uint32_t n);
state_t rope_add(struct states *st, state_t rope, const char *bytes, uint32_t n);
void rope_head(const struct states *st, state_t rope, struct buf *b, uint32_t most); /* the first bytes of it */

#endif
