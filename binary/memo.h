/*
 * What was worked out from the contents of a file, kept for all runs of one command: in memory that they inherit, so nothing is
 * left behind and nothing comes from another version of simrun.
 *
 * Whether something is found depends on which runs came first. So only what follows from its key alone may be kept, and who finds
 * nothing works out the same. Nobody waits for anybody, and a run that is killed leaves nothing half written to be found.
 */
#ifndef TRACER_MEMO_H
#define TRACER_MEMO_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct stat;

enum memo_kind {
	MEMO_DIGEST,    /* of a file of the host */
	MEMO_FAR_TARGETS, /* code_scan.c: the targets of long branches */
	MEMO_FUNCTIONS, /* points_scan.c: where they begin in a segment */
	MEMO_POINTS,    /* and the places in one of them */
	MEMO_PATCHES,   /* hwrand.c: the places that are replaced */
	MEMO_EXECUTED,  /* digest.c: the digest that run folders have */
	MEMO_CPUID,     /* cpuid_patch.c: the patch for one table of results */
	MEMO_LINES,     /* run/line_store.c: a file's lines, with marks that runs change */
	MEMO_FRAMES,    /* debug_frames.c: what a debug file says about an address */
};

struct memo_digest {
	uint64_t lo, hi;
};

struct memo_key {
	struct memo_digest of;
	uint64_t kind;
	uint64_t part[2]; /* what else it depends on, as the kind likes */
};

/* In the command, before it starts runs. Without this, or without memory, nothing is kept. */
void memo_open(void);
/* In a run: the processes that it makes do not inherit it. */
void memo_withhold(void);
/* Undoes that, for a process whose further children are supervisors. */
void memo_bequeath(void);

/* The contents are not read where nothing is kept: it is good for keys only. */
struct memo_digest memo_digest(const void *data, size_t len);
/*
 * The same of a file that is mapped as a whole; *st was taken before. Reading it takes as long as most that is kept, so one that is
 * older than the command is read once, and then known by its path, inode and times.
 */
struct memo_digest memo_digest_file(const char *path, const struct stat *st, const void *data, size_t len);
/* The same, but an old file is never read. Equal files under two paths then have different results. */
struct memo_digest memo_identify_file(const char *path, const struct stat *st, const void *data, size_t len);
/* The bytes, aligned for uint64_t and valid for ever; NULL: none are kept. */
const void *memo_get(const struct memo_key *key, size_t *len);
/* Keeps a copy, if there is room. */
void memo_put(const struct memo_key *key, const void *data, size_t len);
/* Calls `fn` with the bytes of each entry of a kind. */
void memo_each(enum memo_kind kind, void (*fn)(void *ctx, const void *data), void *ctx);
/* Whether memo_put() has lacked room. */
bool memo_is_full(void);

#endif
