/*
 * Finds the AES key of a record in the memory of a guest that uses it. Libraries keep a key with its schedule (FIPS
 * 197, section 5.2), in which three of four words are the sum of two earlier ones. Two XORs thus reject almost any
 * position.
 *
 * The search reads the private pages that a process has written, in swap too. The guest alone decides what those hold,
 * so the result does not depend on the host. There is no budget of time or of pages for the same reason.
 */
#ifndef TRACER_TLS_KEY_SEARCH_H
#define TRACER_TLS_KEY_SEARCH_H

#include "tracer/tls/gcm.h"

#include <sys/types.h>

enum { KEYS_KEPT = 64 };

struct key_test {
	size_t key_size;
	bool (*fits)(void *ctx, const struct aes_key *key);
	void *ctx;
};

/* The latest keys that searches have passed. One end has the keys of both directions. All zero is empty. */
struct key_cache {
	struct aes_key v[KEYS_KEPT];
	size_t added;
};

/* Each of these returns whether a key has passed the test. */
bool key_cache_try(const struct key_cache *cache, const struct key_test *test);
/* `proc` is the host's /proc. It begins at the address *hint, and sets that to where it has found the key. */
bool key_search_process(struct key_cache *cache, int proc, pid_t tid, uint64_t *hint, const struct key_test *test);

#endif
