/*
 * What hunts keep for later hunts. Each command line has a subdirectory, with one JSON file for each record.
 * A file is named after its contents, appears complete, and never changes, so writers need no lock.
 */
#ifndef HUNT_CORPUS_H
#define HUNT_CORPUS_H

#include "base/err.h"
#include "base/map.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#define FAILURE_RECORD "failure"

struct secrets;

/* Numbers that only grow, about what hunts have done to the same programs. Their users choose the keys. */
struct tried_counts {
	struct map earlier, all; /* without this hunt, and with it */
	uint64_t earlier_runs;
};

struct corpus {
	char *path; /* of the subdirectory */
	int dir;
	uint64_t loaded, added, damaged;
	struct map known; /* the hashes of the names that this hunt has read or written */
	int error;        /* errno of the first record that could not be written */
	uint64_t id;      /* among the subdirectories of its command */

	/* Set by the caller after corpus_open(). Each may be NULL. */
	struct secrets *secrets;    /* records have placeholders for these, as pins do */
	struct tried_counts *tried; /* NULL in a shard or a suite's test, which never remove a record */
};

typedef void corpus_record_fn(void *ctx, const char *kind, json_t *record);

bool corpus_exists(const char *path, const char *command);
/* Creates the directories. `command` identifies the program and the options that change its runs. */
int corpus_open(struct corpus *c, const char *path, const char *command, struct err *e);
/* Opens a further subdirectory for the command of `first`. After an error it sets first->error and returns false. */
bool corpus_open_beside(struct corpus *c, struct corpus *first, const char *name);
void corpus_add_counts(struct corpus *to, const struct corpus *from);
/* Visits the records that are new to this hunt, in the order of their names. Returns their digest; 0 if there are none.
 */
uint64_t corpus_load(struct corpus *c, corpus_record_fn *visit, void *ctx);
/* Takes over the reference to `record`. */
void corpus_add(struct corpus *c, const char *kind, json_t *record);
/* Removes the file of a record that corpus_load() has visited. */
void corpus_remove(struct corpus *c, const json_t *record);
void corpus_close(struct corpus *c);
/* Whether a corpus gives its files, or its subdirectories, such names. */
bool corpus_is_record(const char *name);
bool corpus_is_directory(const char *name);

/* The number that earlier hunts have noted for the key, or 0. `c` may be NULL in both. */
uint64_t corpus_recall(const struct corpus *c, uint64_t key);
void corpus_note(struct corpus *c, uint64_t key, uint64_t value);
void tried_raise(struct tried_counts *tried, uint64_t key, uint64_t value);

#endif
