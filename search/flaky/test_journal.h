/* The tests of a shard in its journal (engine/shard/journal.h), from which `simrun merge` makes the report of all
 * shards. */
#ifndef FLAKY_TEST_JOURNAL_H
#define FLAKY_TEST_JOURNAL_H

#include "engine/engine.h"
#include "search/flaky/test_record.h"

/* Appends the test's present state, which replaces its earlier ones. Does nothing if the command is no shard. */
void test_journal_add(struct engine *en, const struct test_record *test);
/*
 * Reads what the report needs of such a state. The test is added to *l, which must outlive the record. False if the
 * object is not a test.
 */
bool test_journal_load(struct test_record *test, struct listing *l, const json_t *j);

#endif
