#include "run/code_coverage.h"

#include "base/mem.h"
#include "run/covered.h"
#include "run/run.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

enum { NODE_NAME = 64, UNUSED_FILES_KEPT = 16 };

/* run_result.covered is a sequence of these, each followed by its data. Both sides are one binary. */
struct record {
	struct record_key {
		struct memo_digest digest;
		enum { RECORD_BLOCKS, RECORD_HITS } kind; /* the data: struct block, or uint32_t offsets */
		uint32_t zero;                            /* instead of padding, for memcmp() */
		int64_t time_ns;
		char node[NODE_NAME];
	} key;
	uint64_t bytes;
};

struct code_coverage *code_coverage_new(bool with_driver)
{
	struct code_coverage *c = xnew(struct code_coverage);

	memo_open(); /* without it, memo_digest() does not read the contents */
	c->with_driver = with_driver;
	return c;
}

void code_coverage_free(struct code_coverage *c)
{
	while (c && c->files) {
		struct covered_file *f = c->files;

		c->files = f->next;
		free(f->blocks);
		free(f->hits);
		free(f);
	}
	free(c);
}

const struct covered_file *covered_find(const struct code_coverage *c, struct memo_digest digest)
{
	for (const struct covered_file *f = c->files; f; f = f->next)
		if (!memcmp(&f->digest, &digest, sizeof digest))
			return f;
	return NULL;
}

static struct covered_file *find_or_add(struct code_coverage *c, struct memo_digest digest)
{
	struct covered_file **at = &c->files;

	while (*at && memcmp(&(*at)->digest, &digest, sizeof digest) != 0)
		at = &(*at)->next;
	if (!*at) {
		*at = xnew(struct covered_file);
		(*at)->digest = digest;
	}
	return *at;
}

static int by_offset(const void *a, const void *b)
{
	const uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;

	return (x > y) - (x < y);
}

/* Adds `n` offsets, in any order. */
static void add_hits(struct covered_file *f, const uint32_t *offsets, size_t n)
{
	const size_t all = f->nhits + n;

	if (!n)
		return;
	f->hits = xrealloc(f->hits, all * sizeof *f->hits);
	memcpy(f->hits + f->nhits, offsets, n * sizeof *offsets);
	qsort(f->hits, all, sizeof *f->hits, by_offset);
	f->nhits = 1;
	for (size_t i = 1; i < all; i++)
		if (f->hits[i] != f->hits[f->nhits - 1])
			f->hits[f->nhits++] = f->hits[i];
}

/* ---- the result of a run ---- */

void covered_write_blocks(struct buf *out, struct memo_digest digest, const struct block *blocks, size_t n)
{
	const struct record r = {.key = {.digest = digest, .kind = RECORD_BLOCKS}, .bytes = n * sizeof *blocks};

	buf_add(out, &r, sizeof r);
	if (n)
		buf_add(out, blocks, r.bytes);
}

void covered_write_hit(struct buf *out, size_t *last, struct memo_digest digest, const char *node, int64_t time_ns,
		       uint32_t offset)
{
	struct record r = {.key = {.digest = digest, .kind = RECORD_HITS, .time_ns = time_ns}}, previous = {0};

	snprintf(r.key.node, sizeof r.key.node, "%s", node);
	if (out->len)
		memcpy(&previous, out->data + *last, sizeof previous);
	if (!memcmp(&previous.key, &r.key, sizeof r.key) && *last + sizeof r + previous.bytes == out->len) {
		r.bytes = previous.bytes;
	} else {
		*last = out->len;
		buf_add(out, &r, sizeof r);
	}
	r.bytes += sizeof offset;
	memcpy(out->data + *last, &r, sizeof r);
	buf_add(out, &offset, sizeof offset);
}

/* Returns the data of the record at *at and advances *at, or returns NULL at the end. */
static const void *next_record(const struct buf *in, size_t *at, struct record *r)
{
	if (in->len - *at < sizeof *r)
		return NULL;
	memcpy(r, in->data + *at, sizeof *r);
	if (r->bytes > in->len - *at - sizeof *r)
		return NULL;
	*at += sizeof *r + r->bytes;
	return in->data + *at - r->bytes;
}

static void add_blocks(struct covered_file *f, const struct block *blocks, size_t n)
{
	if (f->scanned)
		return;
	f->scanned = true;
	f->blocks = n ? xmemdup(blocks, n * sizeof *blocks) : NULL;
	f->nblocks = n;
}

size_t code_coverage_add(struct code_coverage *c, const struct run_result *r, code_hit_fn *each_new, void *ctx)
{
	struct map fresh = {0}; /* struct covered_file -> struct buf of offsets; a run reports no block twice */
	struct record record;
	const void *data;
	size_t count = 0;

	for (size_t at = 0; (data = next_record(&r->covered, &at, &record));) {
		struct covered_file *f = find_or_add(c, record.key.digest);
		const uint32_t *offsets = data;

		if (record.key.kind == RECORD_BLOCKS) {
			add_blocks(f, data, record.bytes / sizeof(struct block));
			continue;
		}
		if (!map_get(&fresh, (uintptr_t)f))
			map_put(&fresh, (uintptr_t)f, xnew(struct buf));
		for (size_t i = 0; i < record.bytes / sizeof *offsets; i++) {
			if (f->nhits && bsearch(&offsets[i], f->hits, f->nhits, sizeof *f->hits, by_offset))
				continue; /* a concurrent run was first */
			buf_add(map_get(&fresh, (uintptr_t)f), &offsets[i], sizeof *offsets);
			count++;
			if (each_new)
				each_new(ctx, record.key.node, record.key.time_ns);
		}
	}
	for (struct covered_file *f = c->files; f; f = f->next) {
		struct buf *offsets = map_get(&fresh, (uintptr_t)f);

		if (!offsets)
			continue;
		add_hits(f, (const void *)offsets->data, offsets->len / sizeof(uint32_t));
		buf_clear(offsets);
		free(offsets);
	}
	map_clear(&fresh);
	return count;
}

size_t code_coverage_count(const struct code_coverage *c)
{
	size_t count = 0;

	for (const struct covered_file *f = c->files; f; f = f->next)
		count += f->scanned ? f->nhits : 0;
	return count;
}

/* ---- JSON: {"DIGEST": "CHECKSUM DISTANCE DISTANCE ..."}, in hexadecimal, each distance from the previous hit ---- */

static uint64_t checksum(struct memo_digest digest, const uint32_t *offsets, size_t n)
{
	return XXH3_64bits_withSeed(offsets, n * sizeof *offsets, digest.lo ^ digest.hi);
}

static void store_file(json_t *stored, const struct covered_file *f)
{
	struct buf text = {0};
	char key[33];

	snprintf(key, sizeof key, "%016" PRIx64 "%016" PRIx64, f->digest.hi, f->digest.lo);
	buf_addf(&text, "%" PRIx64, checksum(f->digest, f->hits, f->nhits));
	for (size_t i = 0; i < f->nhits; i++)
		buf_addf(&text, " %" PRIx32, f->hits[i] - (i ? f->hits[i - 1] : 0));
	json_object_set_new(stored, key, json_string(text.data));
	buf_clear(&text);
}

/* Files in use come first. So the entries of old builds move to the end, and are dropped there. */
json_t *code_coverage_json(const struct code_coverage *c)
{
	json_t *stored = json_object();
	unsigned unused = 0;

	for (const struct covered_file *f = c->files; f; f = f->next)
		if (f->nhits && f->scanned)
			store_file(stored, f);
	for (const struct covered_file *f = c->files; f; f = f->next)
		if (f->nhits && !f->scanned && unused++ < UNUSED_FILES_KEPT)
			store_file(stored, f);
	return stored;
}

static bool parse_digest(const char *key, struct memo_digest *digest)
{
	enum { DIGITS = 16 };
	char half[DIGITS + 1] = "";

	if (strlen(key) != 2 * DIGITS || strspn(key, "0123456789abcdef") != 2 * DIGITS)
		return false;
	memcpy(half, key, DIGITS);
	digest->hi = strtoull(half, NULL, 16);
	digest->lo = strtoull(key + DIGITS, NULL, 16);
	return true;
}

static void merge_file(struct code_coverage *c, struct memo_digest digest, const char *text)
{
	char *end;
	const uint64_t expected = strtoull(text, &end, 16);
	struct buf offsets = {0};
	uint32_t offset = 0;
	size_t n = 0;

	for (; end != text && *end == ' '; n++) {
		text = end;
		offset += (uint32_t)strtoull(text, &end, 16);
		buf_add(&offsets, &offset, sizeof offset);
	}
	if (n && !*end && checksum(digest, (const void *)offsets.data, n) == expected)
		add_hits(find_or_add(c, digest), (const void *)offsets.data, n);
	buf_clear(&offsets);
}

void code_coverage_merge_json(struct code_coverage *c, const json_t *stored)
{
	json_t *object = (json_t *)stored; /* Jansson's iterators take no const */

	for (void *i = json_object_iter(object); i; i = json_object_iter_next(object, i)) {
		const char *text = json_string_value(json_object_iter_value(i));
		struct memo_digest digest;

		if (text && parse_digest(json_object_iter_key(i), &digest))
			merge_file(c, digest, text);
	}
}
