/*
 * A run's output with each thing once. A logged exception is one entry, and so are all lines of a node that have one
 * template. It takes output of any length in bounded memory: it keeps the first 20,000 entries, and then only
 * exceptions.
 */
#ifndef SYMPTOM_DIGEST_H
#define SYMPTOM_DIGEST_H

#include "base/map.h"
#include "run/spool.h"

struct digest_entry {
	uint64_t key;   /* the same in other runs */
	uint64_t shape; /* also the same for other nodes */
	uint64_t count;
	bool is_exception;
	/* Of the first occurrence: */
	const char *node;
	char *text; /* of an exception: "KeyError: 7 in get (api.py:12)"; neither masked nor escaped */
	int64_t time_ns;
	uint64_t line; /* among all that were added, from 1 */
};

/* All zero is empty. */
struct output_digest {
	bool only_exceptions;
	void (*on_exception_line)(void *ctx, const char *line); /* may be NULL */
	void *ctx;

	struct digest_entry **v; /* in the order of the output */
	size_t n;
	struct map by_key;

	struct map pending; /* by node */
	uint64_t lines;
};

void output_digest_add(struct output_digest *d, const struct spool_line *line);
/* Call it after the last line, before reading the entries. */
void output_digest_end(struct output_digest *d);
/* Both, for all lines of a run's run_config.output_fd. */
void output_digest_spool(struct output_digest *d, int spool);
void output_digest_clear(struct output_digest *d);

#endif
