/*
 * What one attempt at a shard writes for `simrun merge`: a file of JSON lines. It has a header (header.h), a line for
 * each run (record.h), and an end line. Each attempt has its own file and only appends, so shards need no lock, and a
 * killed one leaves the runs that it has finished. Every line after the header has the counts "done" and "failed".
 * A shard of `simrun flaky` has a line for each change of a test's state in place of the runs, and "done" counts those.
 */
#ifndef CLI_SHARD_JOURNAL_H
#define CLI_SHARD_JOURNAL_H

#include "engine/report/report_run.h"

#include <jansson.h>

#define JOURNAL_PATTERN "shard-*-of-*.jsonl"

struct journal;

/*
 * Creates the journal, and narrows o->seeds to the shard. Call it before engine_open(). Takes over `search`: the
 * settings of a hunt or of `simrun flaky`, or NULL for a sweep. NULL with *e.
 */
struct journal *journal_open(struct run_options *o, json_t *search, struct err *e);
const char *journal_directory(const struct journal *j);
/* The caller frees the result. */
char *journal_path(const char *dir, uint64_t shard, uint64_t shards, uint64_t attempt);
/* The reverse, for a name without its directory. */
bool journal_parse_name(const char *name, uint64_t *shard, uint64_t *shards, uint64_t *attempt);
/* Before the first run. */
void journal_begin(struct journal *j, struct reporter *r);
/* `dir` is the run directory, or NULL. */
void journal_add(struct journal *j, const struct trial *o, const struct tally *tally);
/* Takes over the state of a test. It has the members "name" and "flaky", and others that only the report reads. */
void journal_add_test(struct journal *j, json_t *test, const struct tally *tally);
/* Takes over the object that describes a find of a hunt. */
void journal_add_find(struct journal *j, json_t *find);
/* After the last run. `error` says why the sweep could not go on, or is empty. */
void journal_end(struct journal *j, struct reporter *r, const struct tally *tally, const char *error);
/* Whether a line could not be written. Accepts NULL. */
bool journal_failed(const struct journal *j);
/* Accepts NULL. */
void journal_close(struct journal *j);

#endif
