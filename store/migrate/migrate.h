/*
 * Converts the files of every release to today's form, in memory, so that other code reads only that form. A file is
 * never rewritten, because archives and corpora have digests of their files.
 */
#ifndef STORE_MIGRATE_MIGRATE_H
#define STORE_MIGRATE_MIGRATE_H

#include "base/err.h"
#include "run/behaviour.h"

#include <jansson.h>

/*
 * The format number of new files, which is the last release that has changed the form of any. The files of 0.8.0 and
 * earlier have no number, or the number 1; migrate() tells them apart by their members.
 */
enum { STORED_FORMAT = RELEASE_0_9_0 };

enum stored_kind {
	STORED_RUN,    /* run.json */
	STORED_RESULT, /* result.json */
	STORED_PIN,
	STORED_CORPUS_RECORD,
	/* These two are lists or their items, and have no number. Converting one of today's form does not change it. */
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
