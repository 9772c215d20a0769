#include "tracer/tls/key_search.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "tracer/core/gmem.h"
#include "tracer/core/maps.h"
#include "tracer/limits/pagemap.h"

#include <stdlib.h>
#include <string.h>

enum { CHUNK = 256 << 10, SCHEDULE_MAX = 240 };

static const uint64_t mapping_max = 64ULL << 30; /* a larger one is a sanitizer's shadow */

bool key_cache_try(const struct key_cache *cache, const struct key_test *test)
{
	for (size_t age = 1; age <= MIN(cache->added, (size_t)KEYS_KEPT); age++) {
		const struct aes_key *key = &cache->v[(cache->added - age) % KEYS_KEPT];

		if (key->size == test->key_size && test->fits(test->ctx, key))
			return true;
	}
	return false;
}

/* Every fourth word passes through the S-box, and so differs from the word that is a key's length before it. */
static bool is_schedule(const uint32_t *w, size_t key_words, size_t length)
{
	for (size_t i = key_words; i < length; i++)
		if (i % 4 ? w[i] != (w[i - key_words] ^ w[i - 1]) : w[i] == w[i - key_words])
			return false;
	return true;
}

static void remember(struct key_cache *cache, const struct aes_key *key)
{
	for (size_t i = 0; i < KEYS_KEPT; i++)
		if (!memcmp(&cache->v[i], key, sizeof *key))
			return;
	cache->v[cache->added++ % KEYS_KEPT] = *key;
}

/* Java has the other byte order. */
static bool try_schedule(struct key_cache *cache, const uint32_t *w, const struct key_test *test, bool is_found)
{
	for (int is_swapped = 0; is_swapped < 2; is_swapped++) {
		struct aes_key key = {.size = test->key_size};

		for (size_t i = 0; i < key.size / 4; i++)
			memcpy(key.bytes + 4 * i, &(uint32_t){is_swapped ? __builtin_bswap32(w[i]) : w[i]}, 4);
		remember(cache, &key);
		is_found = is_found || test->fits(test->ctx, &key);
	}
	return is_found;
}

/* It goes on after the right key, because that of the other direction is usually near. */
static bool search_words(struct key_cache *cache, const uint32_t *words, size_t n, const struct key_test *test)
{
	const size_t k = test->key_size / 4, length = 4 * (k + 7);
	bool is_found = false;

	for (const uint32_t *w = words; length <= n && w <= words + n - length; w++)
		if (w[k + 1] == (w[1] ^ w[k]) && w[k] != w[0] && is_schedule(w, k, length))
			is_found = try_schedule(cache, w, test, is_found);
	return is_found;
}

struct search {
	struct key_cache *cache;
	const struct key_test *test;
	pid_t tid;
	struct pagemap pagemap;
	uint32_t *words;
	uint64_t found_in; /* the address of a chunk; UINT64_MAX: none yet */
};

/* The pages of one chunk are searched or left out together, wherever the host's kernel has split their mapping. */
static bool is_over(const struct search *s, uint64_t address)
{
	return address / CHUNK * CHUNK > s->found_in;
}

static bool may_be_written(struct search *s, uint64_t address, uint64_t end)
{
	const enum page_state state = pagemap_state(&s->pagemap, address, end);

	return state == PAGE_PRIVATE || state == PAGE_UNKNOWN;
}

/* A schedule may go on in the next page, if there is one. */
static bool search_pages(struct search *s, uint64_t at, size_t size)
{
	if (!gm_read_raw(s->tid, s->words, at, size + SCHEDULE_MAX))
		size += SCHEDULE_MAX;
	else if (gm_read_raw(s->tid, s->words, at, size))
		return false;
	return search_words(s->cache, s->words, size / 4, s->test);
}

static void search_mapping(struct search *s, uint64_t at, uint64_t end)
{
	while (at < end && !is_over(s, at)) {
		const uint64_t most = MIN(end - at, CHUNK - at % CHUNK);
		size_t size = 0;

		while (size < most && may_be_written(s, at + size, end))
			size += ARCH_PAGE;
		if (size && search_pages(s, at, size))
			s->found_in = at / CHUNK * CHUNK;
		at += MAX(size, (size_t)ARCH_PAGE);
	}
}

static void search_range(struct search *s, int proc, uint64_t from, uint64_t to)
{
	struct maps it;

	for (maps_open(&it, proc, s->tid); maps_next(&it) && it.m.lo < to && !is_over(s, it.m.lo);)
		if (it.m.perm[1] == 'w' && it.m.perm[3] == 'p' && it.m.hi - it.m.lo <= mapping_max)
			search_mapping(s, MAX(it.m.lo, from), MIN(it.m.hi, to));
	maps_close(&it);
}

bool key_search_process(struct key_cache *cache, int proc, pid_t tid, uint64_t *hint, const struct key_test *test)
{
	struct search s = {cache, test, tid, .words = xmalloc(CHUNK + SCHEDULE_MAX), .found_in = UINT64_MAX};

	pagemap_open(&s.pagemap, proc, tid);
	search_range(&s, proc, *hint, UINT64_MAX);
	if (s.found_in == UINT64_MAX && *hint)
		search_range(&s, proc, 0, *hint);
	pagemap_close(&s.pagemap);
	free(s.words);
	if (s.found_in != UINT64_MAX)
		*hint = s.found_in;
	return s.found_in != UINT64_MAX;
}
