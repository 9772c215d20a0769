#include "checker/model/persist.h"

#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

enum {
	FAN_BITS = 3,
	FAN = 1 << FAN_BITS,
	FLAT = 24,            /* elements of a sequence that is kept as it is */
	MIDDLE = 1u << 30,    /* where sequences begin */
	CHUNK = 28            /* bytes of a rope */
};
#define TREE (1u << 31) /* in a sequence's first word, its place */

/* A tree of this many levels, whose leaves are words. */
static unsigned levels_for(uint32_t size)
{
	unsigned levels = 1;

	while (levels * FAN_BITS < 32 && size > 1u << levels * FAN_BITS)
		levels++;
	return levels;
}

static uint32_t digit(uint32_t i, unsigned level)
{
	return i >> level * FAN_BITS & (FAN - 1);
}

/* Of n words with ascending indices, all of which have the same digits above the tree's. */
static state_t tree_of(struct states *st, unsigned levels, const uint32_t *at, const uint32_t *words, uint32_t n)
{
	uint32_t w[FAN];

	memset(w, 0xff, sizeof w);
	levels--;
	for (uint32_t i = 0, k; i < n; i = k) {
		uint32_t d = digit(at[i], levels);
		for (k = i + 1; k < n && levels && digit(at[k], levels) == d; k++)
			;
		w[d] = levels ? tree_of(st, levels, at + i, words + i, k - i) : words[i];
	}
	return states_intern(st, w, FAN);
}

static uint32_t tree_get(const struct states *st, state_t tree, unsigned levels, uint32_t i)
{
	while (levels-- > 0 && tree != NEVER)
		tree = states_words(st, tree)[digit(i, levels)];
	return tree;
}

static state_t tree_set(struct states *st, state_t tree, unsigned levels, uint32_t i, uint32_t word)
{
	uint32_t w[FAN];
	bool none = true;

	if (tree == NEVER)
		memset(w, 0xff, sizeof w);
	else
		memcpy(w, states_words(st, tree), sizeof w);
	levels--;
	if (levels && (w[digit(i, levels)] != NEVER || word != NEVER)) {
		word = tree_set(st, w[digit(i, levels)], levels, i, word);
		for (uint32_t k = 0; k < FAN && none; k++) /* a part without words is none */
			none = states_words(st, word)[k] == NEVER;
		if (none)
			word = NEVER;
	}
	w[digit(i, levels)] = word;
	return states_intern(st, w, FAN);
}

static uint32_t tree_next(const struct states *st, state_t tree, unsigned levels, uint32_t i)
{
	const uint32_t *w = states_words(st, tree);

	levels--;
	for (uint32_t k = digit(i, levels); k < FAN; k++) {
		uint32_t from = k << levels * FAN_BITS, at;
		if (w[k] == NEVER)
			continue;
		if (!levels)
			return k;
		at = tree_next(st, w[k], levels, k == digit(i, levels) ? i : 0);
		if (at != NEVER)
			return from | at;
	}
	return NEVER;
}

/* A small array is its words, a large one a tree. One of no words has one, so that it is not the state without words. */
state_t array_empty(struct states *st, uint32_t size)
{
	return array_from(st, size, NULL, NULL, 0);
}

state_t array_from(struct states *st, uint32_t size, const uint32_t *at, const uint32_t *words, uint32_t n)
{
	uint32_t w[FAN];

	if (size > FAN)
		return tree_of(st, levels_for(size), at, words, n);
	memset(w, 0xff, sizeof w);
	for (uint32_t i = 0; i < n; i++)
		w[at[i]] = words[i];
	return states_intern(st, w, MAX(size, 1));
}

uint32_t array_get(const struct states *st, state_t array, uint32_t size, uint32_t i)
{
	return size > FAN ? tree_get(st, array, levels_for(size), i) : states_words(st, array)[i];
}

state_t array_set(struct states *st, state_t array, uint32_t size, uint32_t i, uint32_t word)
{
	uint32_t w[FAN];

	if (size > FAN)
		return tree_set(st, array, levels_for(size), i, word);
	memcpy(w, states_words(st, array), size * sizeof *w);
	w[i] = word;
	return states_intern(st, w, size);
}

uint32_t array_next(const struct states *st, state_t array, uint32_t size, uint32_t i)
{
	if (size > FAN)
		return tree_next(st, array, levels_for(size), i);
	while (i < size && states_words(st, array)[i] == NEVER)
		i++;
	return i < size ? i : NEVER;
}

/*
 * A short sequence is its place and its elements; a long one its place with TREE, its length, and an array by place, of
 * as few levels as hold it.
 */
static unsigned tree_levels(uint32_t place, uint32_t n)
{
	uint32_t differ = place ^ (place + n - 1);
	unsigned levels = 1;

	while (levels * FAN_BITS < 32 && differ >> levels * FAN_BITS)
		levels++;
	return levels;
}

uint32_t seq_len(const struct states *st, state_t seq)
{
	const uint32_t *w = states_words(st, seq);

	return w[0] & TREE ? w[1] : states_len(st, seq) - 1;
}

uint32_t seq_get(const struct states *st, state_t seq, uint32_t i)
{
	const uint32_t *w = states_words(st, seq);
	uint32_t place = w[0] & ~TREE;

	return w[0] & TREE ? tree_get(st, w[2], tree_levels(place, w[1]), place + i) : w[1 + i];
}

static state_t flat(struct states *st, uint32_t place, const uint32_t *elements, uint32_t n)
{
	uint32_t w[FLAT + 1] = {place};

	if (n)
		memcpy(w + 1, elements, n * sizeof *w);
	return states_intern(st, w, n + 1);
}

static state_t tree(struct states *st, uint32_t place, state_t array, uint32_t n)
{
	return states_intern(st, (uint32_t[3]){place | TREE, n, array}, 3);
}

static state_t tree_from(struct states *st, uint32_t place, const uint32_t *elements, uint32_t n)
{
	uint32_t *at = xnewn(uint32_t, n);
	state_t array;

	for (uint32_t i = 0; i < n; i++)
		at[i] = place + i;
	array = tree_of(st, tree_levels(place, n), at, elements, n);
	free(at);
	return tree(st, place, array, n);
}

state_t seq_from(struct states *st, const uint32_t *elements, uint32_t n)
{
	return n <= FLAT ? flat(st, MIDDLE, elements, n) : tree_from(st, MIDDLE, elements, n);
}

/* The array with more levels above, or without those above that have one part. */
static state_t relevel(struct states *st, state_t array, unsigned old, unsigned levels, uint32_t place)
{
	for (; old < levels; old++) {
		uint32_t w[FAN];
		memset(w, 0xff, sizeof w);
		w[digit(place, old)] = array;
		array = states_intern(st, w, FAN);
	}
	while (old > levels)
		array = states_words(st, array)[digit(place, --old)];
	return array;
}

static void copy_out(const struct states *st, state_t seq, uint32_t *elements)
{
	for (uint32_t i = 0, n = seq_len(st, seq); i < n; i++)
		elements[i] = seq_get(st, seq, i);
}

state_t seq_put(struct states *st, state_t seq, uint32_t element, bool front)
{
	uint32_t n = seq_len(st, seq), place = states_words(st, seq)[0] & ~TREE, all[FLAT + 1], array;
	unsigned old, levels;

	if (n <= FLAT) {
		copy_out(st, seq, all + front);
		all[front ? 0 : n] = element;
		return n < FLAT ? flat(st, place - front, all, n + 1) : tree_from(st, place - front, all, n + 1);
	}
	old = tree_levels(place, n);
	levels = tree_levels(place - front, n + 1);
	array = relevel(st, states_words(st, seq)[2], old, levels, place);
	array = tree_set(st, array, levels, front ? place - 1 : place + n, element);
	return tree(st, place - front, array, n + 1);
}

state_t seq_take(struct states *st, state_t seq, bool front)
{
	uint32_t n = seq_len(st, seq), place = states_words(st, seq)[0] & ~TREE, all[FLAT + 1], array;
	unsigned old, levels;

	if (n <= FLAT + 1) {
		copy_out(st, seq, all);
		return flat(st, place + front, all + front, n - 1);
	}
	old = tree_levels(place, n);
	levels = tree_levels(place + front, n - 1);
	array = tree_set(st, states_words(st, seq)[2], old, front ? place : place + n - 1, NEVER);
	return tree(st, place + front, relevel(st, array, old, levels, place + front), n - 1);
}

/* A rope is its last chunk: the chunk before (NEVER: none), how many bytes, and the bytes; all but the last are full. */
struct chunk {
	uint32_t before, n;
	char bytes[CHUNK];
};

static state_t chunk_intern(struct states *st, const struct chunk *c)
{
	return states_intern(st, (const uint32_t *)(const void *)c, sizeof *c / sizeof(uint32_t));
}

state_t rope_from(struct states *st, const char *bytes, uint32_t n)
{
	return rope_add(st, chunk_intern(st, &(struct chunk){.before = NEVER}), bytes, n);
}

state_t rope_add(struct states *st, state_t rope, const char *bytes, uint32_t n)
{
	struct chunk c;

	memcpy(&c, states_words(st, rope), sizeof c);
	while (n) {
		uint32_t more;
		if (c.n == CHUNK)
			c = (struct chunk){.before = rope};
		more = MIN(n, CHUNK - c.n);
		memcpy(c.bytes + c.n, bytes, more);
		c.n += more;
		bytes += more;
		n -= more;
		rope = chunk_intern(st, &c);
	}
	return rope;
}

void rope_head(const struct states *st, state_t rope, struct buf *b, uint32_t most)
{
	uint32_t chunks = 0, wanted = most / CHUNK + 1, n = 0;
	state_t *first = xnewn(state_t, wanted + 1);

	for (state_t s = rope; s != NEVER; s = states_words(st, s)[0])
		chunks++;
	for (state_t s = rope; s != NEVER; s = states_words(st, s)[0])
		if (--chunks < wanted)
			first[chunks] = s, n++;
	for (uint32_t i = 0; i < n && most; i++) {
		struct chunk c;
		memcpy(&c, states_words(st, first[i]), sizeof c);
		buf_add(b, c.bytes, MIN(c.n, most));
		most -= MIN(c.n, most);
	}
	free(first);
}
