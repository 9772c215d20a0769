/*
 * Converts the files of every release to today's form, in memory, so that other code reads only that form. A file is
 * never rewritten, because archives and corpora have digests of their files. The files of 0.8.0 and earlier have no
 * format number, or the number 1, and are told apart by their members.
 */
#ifndef STORE_MIGRATE_MIGRATE_H
#define STORE_MIGRATE_MIGRATE_H

#include "base/err.h"
#include "run/stored_format.h"

#include <jansson.h>

enum stored_kind {
	STORED_RUN,    /* run.json */
	STORED_RESULT, /* result.json */
	STORED_PIN,
	STORED_CORPUS_RECORD,
	STORED_INPUTS, /* inputs.json; see also stored_inputs_parse() */
	STORED_TESTS,  /* tests.json, in the corpus of simrun flaky */
	/*
	 * These two have the number of their run directory. A later release may add them to it, so converting one of
	 * today's form does not change it.
	 */
	STORED_CAUSES, /* cause.json */
	STORED_EVENT,  /* a line of conversation.jsonl */
};

/*
 * Converts the parsed file `j` in place. It accepts any JSON and NULL, and leaves most damage for the file's reader to
 * report. Returns 0, or -1 with *e if the format is unknown or a former member is invalid.
 */
int migrate(enum stored_kind kind, json_t *j, struct err *e);
/*
 * The same for a line of a shard's journal. `header` and `end` are the journal's first and last lines, or NULL if those
 * are damaged, missing or not yet read.
 */
void migrate_journal_line(json_t *line, const json_t *header, const json_t *end);

#endif
