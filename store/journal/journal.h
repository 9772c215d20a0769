/*
 * What one attempt at a shard writes for `simrun merge`: a file of JSON lines. It has a header (header.h), a line for
 * each run (record.h), and an end line. Each attempt has its own file and only appends, so shards need no lock, and a
 * killed one leaves the runs that it has finished. Every line after the header has the counts "done" and "failed".
 * A shard of `simrun flaky` has a line for each change of a test's state in place of the runs, and "done" counts those.
 */
#ifndef STORE_JOURNAL_JOURNAL_H
#define STORE_JOURNAL_JOURNAL_H

#include "run/result/property.h"
#include "trial/tally.h"

#include <jansson.h>

#define JOURNAL_PATTERN "shard-*-of-*.jsonl"

struct journal;

/*
 * Creates the journal's file, and narrows o->seeds to the shard. Call it before engine_open(). Takes ownership of
 * `search`, which has the settings of a hunt or of `simrun flaky`, and is NULL for a sweep. Returns NULL with *e on
 * failure.
 */
struct journal *journal_open(struct run_options *o, json_t *search, struct err *e);
const char *journal_directory(const struct journal *j);
/* Returns the path of the journal of one attempt at a shard, within `dir`. The caller frees it. */
char *journal_path(const char *dir, uint64_t shard, uint64_t shards, uint64_t attempt);
/* Parses a journal's base name into its three numbers. Returns false if it is not such a name. */
bool journal_parse_name(const char *name, uint64_t *shard, uint64_t *shards, uint64_t *attempt);
/* Writes the header line, before the first run. `catalog` has the properties that are known by then. */
void journal_begin(struct journal *j, const struct properties *catalog);
/* Appends the line of a finished run. Takes ownership of `output`, as record_store() does. */
void journal_add(struct journal *j, const struct trial *o, json_t *output, const struct tally *tally);
/*
 * Appends a line with a test's new state, and takes ownership of `test`. That object has the members "name" and
 * "flaky", and others that only the report reads.
 */
void journal_add_test(struct journal *j, json_t *test, const struct tally *tally);
/* Keeps the description of a hunt's find for the end line, and takes ownership of `find`. */
void journal_add_find(struct journal *j, json_t *find);
/*
 * Writes the end line and syncs the file, after the last run. `error` says why the sweep could not go on, or is empty.
 * Takes ownership of `report`, whose members are added to the line. Returns 0, or -1 with *e if any line was not
 * written.
 */
int journal_end(struct journal *j, json_t *report, const struct tally *tally, const char *error, struct err *e);
/* Returns whether writing to the journal has failed. `j` may be NULL. */
bool journal_failed(const struct journal *j);
/* Closes and frees the journal, and deletes its file if journal_begin() was never called. `j` may be NULL. */
void journal_close(struct journal *j);

#endif
