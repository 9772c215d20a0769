/* Stores a shard's tests in its journal (store/journal/journal.h), from which `simrun merge` makes one report. */
#ifndef FLAKY_TEST_JOURNAL_H
#define FLAKY_TEST_JOURNAL_H

#include "engine/engine.h"
#include "search/flaky/test_record.h"

/*
 * Appends the test's current results to the shard's journal file, which `simrun merge` reads. They supersede the test's
 * earlier entries. Does nothing unless the command is a shard.
 */
void test_journal_add(struct engine *en, const struct test_record *test);
/*
 * Loads what the report needs into *test, from the test's entry `j` in a shard's journal file. The test is added to *l,
 * which must outlive the record. Returns false if `j` is not a valid test.
 */
bool test_journal_load(struct test_record *test, struct listing *l, const json_t *j);

#endif
