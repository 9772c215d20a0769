/* The options -shard and -shard-dir. */
#ifndef STORE_JOURNAL_OPTIONS_H
#define STORE_JOURNAL_OPTIONS_H

#include "trial/settings.h"

enum { SHARDS_MAX = 10000 };

#define SHARDS_DIR RUNDIR_PARENT "/shards"

/* Parses the value K/N of -shard into `to`, which is a struct run_options. Returns 0, or -1 with *e. */
int shard_set(void *to, const char *value, struct err *e);
/* Parses the number of shards. */
int shard_parse_count(const char *text, uint64_t *count, struct err *e);
/* Checks that the other options allow sharding, if it is asked for. 0, or -1 with *e. */
int shard_options_check(const struct run_options *o, struct err *e);

#endif
