#include "binary/memo.h"

#include <stdatomic.h>
#include <stdbool.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
#include <xxhash.h>

enum { CHAINS = 1 << 12, WORDS = 8 << 20 /* 64 MiB, of which only what is used costs memory */ };

/* Never changed once it is in its chain. Every process has the memory at the same address. */
struct entry {
	const struct entry *next;
	struct memo_key key;
	size_t len;
	uint64_t data[];
};

typedef _Atomic(const struct entry *) chain;

static struct {
	chain chains[CHAINS];
	struct timespec opened;
	atomic_size_t used;
	uint64_t words[WORDS];
} *memo;

void memo_open(void)
{
	void *m;

	if (memo)
		return;
	m = mmap(NULL, sizeof *memo, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	memo = m == MAP_FAILED ? NULL : m;
	if (memo)
		syscall(SYS_clock_gettime, CLOCK_REALTIME, &memo->opened);
}

void memo_withhold(void)
{
	if (memo)
		madvise(memo, sizeof *memo, MADV_DONTFORK);
}

void memo_bequeath(void)
{
	if (memo)
		madvise(memo, sizeof *memo, MADV_DOFORK);
}

struct memo_digest memo_digest(const void *data, size_t len)
{
	const XXH128_hash_t h = XXH3_128bits(data, memo ? len : 0);

	return (struct memo_digest){h.low64, h.high64};
}

/*
 * Every change of a file sets its ctime (inode(7)). What runs have written is never known so: two of them may give different files
 * the same name, number and time. The device is that of each run's own overlay, and says nothing.
 */
static bool key_of_old_file(const char *path, const struct stat *st, size_t len, struct memo_key *key)
{
	enum { COARSEST_S = 2 }; /* of the times that file systems keep */
	const struct timespec times[] = {st->st_ctim, st->st_mtim};

	*key = (struct memo_key){memo_digest(path, strlen(path)), MEMO_DIGEST,
				 {st->st_ino, XXH3_64bits_withSeed(times, sizeof times, len)}};
	return memo && st->st_ctim.tv_sec < memo->opened.tv_sec - COARSEST_S;
}

struct memo_digest memo_identify_file(const char *path, const struct stat *st, const void *data, size_t len)
{
	struct memo_key key;

	return key_of_old_file(path, st, len, &key) ? memo_digest(&key, sizeof key) : memo_digest(data, len);
}

struct memo_digest memo_digest_file(const char *path, const struct stat *st, const void *data, size_t len)
{
	const struct memo_digest *known;
	struct memo_digest d;
	struct memo_key key;

	if (!key_of_old_file(path, st, len, &key))
		return memo_digest(data, len);
	known = memo_get(&key, &(size_t){0});
	if (known)
		return *known;
	d = memo_digest(data, len);
	memo_put(&key, &d, sizeof d);
	return d;
}

static chain *chain_of(const struct memo_key *key)
{
	return &memo->chains[XXH3_64bits(key, sizeof *key) % CHAINS];
}

const void *memo_get(const struct memo_key *key, size_t *len)
{
	for (const struct entry *e = memo ? atomic_load(chain_of(key)) : NULL; e; e = e->next)
		if (!memcmp(&e->key, key, sizeof *key)) {
			*len = e->len;
			return e->data;
		}
	return NULL;
}

/* Two runs may put the same at once: then it is there twice. */
void memo_put(const struct memo_key *key, const void *data, size_t len)
{
	const size_t words = (sizeof(struct entry) + len + sizeof(uint64_t) - 1) / sizeof(uint64_t);
	struct entry *e;
	size_t at;

	if (!memo || words > WORDS || (at = atomic_fetch_add(&memo->used, words)) > WORDS - words)
		return;
	e = (void *)(memo->words + at);
	*e = (struct entry){.key = *key, .len = len};
	if (len)
		memcpy(e->data, data, len);
	while (!atomic_compare_exchange_weak(chain_of(key), &e->next, e))
		;
}

void memo_each(enum memo_kind kind, void (*fn)(void *ctx, const void *data), void *ctx)
{
	for (size_t i = 0; memo && i < CHAINS; i++)
		for (const struct entry *e = atomic_load(&memo->chains[i]); e; e = e->next)
			if (e->key.kind == kind)
				fn(ctx, e->data);
}

bool memo_is_full(void)
{
	return memo && atomic_load(&memo->used) > WORDS;
}
