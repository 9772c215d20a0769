/*
 * Reads the files of a run directory in today's form. The directory is `path`, relative to the descriptor `dir` as for
 * openat(). These functions pass over a damaged file; rundir_load() reports it.
 */
#ifndef STORE_MIGRATE_LOAD_H
#define STORE_MIGRATE_LOAD_H

#include "run/result/cause.h"
#include "store/migrate/migrate.h"

#include <fcntl.h>

/* Returns the file of the kind STORED_RUN, STORED_RESULT or STORED_CAUSES, or NULL if it cannot be read. */
json_t *stored_load(int dir, const char *path, enum stored_kind kind);
/* Returns a new array of the stored conversation's events that concern `nodes`, as conversation_parse() does. */
json_t *conversation_load(int dir, const char *path, const char *nodes);
/* Appends the causes of the run directory `path` to the list. */
void causes_read(struct causes *list, const char *path);

#endif
