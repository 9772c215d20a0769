/* The first line of a journal: which sweep the shard belongs to, and the options that its report depends on. */
#ifndef CLI_SHARD_HEADER_H
#define CLI_SHARD_HEADER_H

#include "engine/report/coverage.h"
#include "engine/trial/settings.h"

#include <jansson.h>

enum { JOURNAL_FORMAT = 1 };

/* An object that is equal for all shards of a sweep, wherever they run. Takes over `search`, which may be NULL. */
json_t *header_identity(const struct run_options *o, json_t *search);
/* The digest of a regular file's contents, or NULL. */
json_t *header_file_digest(const char *path);
/* `catalog` has the properties that are known before any run. */
json_t *header_report_options(const struct run_options *o, const struct coverage *catalog);

/* Options that are good only for a reporter. */
struct report_options {
	struct run_options run;
	struct strvec argv;
	char *scenario_path;
	struct properties catalog;
};

/* The reverse of header_report_options(). Clear *r also after an error. */
int report_options_load(struct report_options *r, const json_t *j, struct err *e);
void report_options_clear(struct report_options *r);

#endif
