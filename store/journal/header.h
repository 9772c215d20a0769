/* The first line of a journal: which sweep the shard belongs to, and the options that its report depends on. */
#ifndef STORE_JOURNAL_HEADER_H
#define STORE_JOURNAL_HEADER_H

#include "run/result/property.h"
#include "trial/settings.h"

#include <jansson.h>

/*
 * Returns a JSON object with what defines the whole sweep, such as its command, seeds and version. It is equal for all
 * shards, wherever they run, so a merge can check that they belong together. Takes ownership of `search`, which may be
 * NULL.
 */
json_t *header_identity(const struct run_options *o, json_t *search);
/*
 * Returns the digest of a regular file's contents as a JSON string, or NULL if the file is unreadable or not regular.
 */
json_t *header_file_digest(const char *path);
/*
 * Returns the options that a merged report depends on, as JSON. `catalog` has the properties that are known before any
 * run.
 */
json_t *header_report_options(const struct run_options *o, const struct properties *catalog);

/* Options restored from a journal. They suffice for a reporter, but not for making runs. */
struct report_options {
	struct run_options run;
	struct strvec argv;
	char *scenario_path;
	struct properties catalog;
};

/* Fills *r from the JSON of header_report_options(). Returns 0, or -1 with *e. Clear *r in either case. */
int report_options_load(struct report_options *r, const json_t *j, struct err *e);
void report_options_clear(struct report_options *r);

#endif
