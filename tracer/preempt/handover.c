#include "tracer/preempt/handover.h"

#include "tracer/core/gmem.h"

#include <xxhash.h>

void handover_add_read(struct map *words, uint64_t address, uint64_t bytes)
{
	static char present;

	for (uint64_t word = address / 8; word < (address + bytes + 7) / 8; word++)
		map_put(words, word, &present);
}

/* A sum, because the order of the words depends on where the watchdog stopped the loop. */
static uint64_t digest_of(const struct map *words, pid_t tid)
{
	uint64_t sum = 0, value;

	map_each(words, i)
		if (!gm_read(tid, &value, words->keys[i] * 8, sizeof value))
			sum += XXH3_64bits_withSeed(&value, sizeof value, words->keys[i]);
	return sum;
}

bool handover_wait_begins(struct handover *h, pid_t tid, struct map *words)
{
	const bool taken = h->offered && digest_of(&h->words, tid) != h->digest;

	map_clear(&h->words);
	*h = (struct handover){.words = *words, .digest = digest_of(words, tid)};
	*words = (struct map){0};
	return taken;
}

void handover_wait_ends(struct handover *h, pid_t tid)
{
	const uint64_t before = h->digest;

	h->digest = digest_of(&h->words, tid);
	h->offered = h->digest != before;
}
