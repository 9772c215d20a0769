/*
 * What hunts keep for later hunts (-corpus). Each command line has a subdirectory, with one JSON file for each record.
 * A file is named after its contents, appears complete, and never changes, so writers need no lock.
 */
#ifndef HUNT_CORPUS_H
#define HUNT_CORPUS_H

#include "base/err.h"
#include "base/map.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

struct corpus {
	char *path; /* of the subdirectory */
	int dir;
	uint64_t loaded, added, damaged;
	struct map known; /* the hashes of the names that this hunt has read or written */
	int error;        /* errno of the first record that could not be written */
};

typedef void corpus_record_fn(void *ctx, const char *kind, json_t *record);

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
void corpus_close(struct corpus *c);

#endif
