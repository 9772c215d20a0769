/* Finds and reads journals. Each is one attempt at a shard. */
#ifndef CLI_SHARD_ATTEMPT_H
#define CLI_SHARD_ATTEMPT_H

#include "base/err.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

struct attempt;

/* Where the line of a run, or of a test's state, is. Only this stays in memory. */
struct journal_run {
	const struct attempt *attempt;
	size_t offset, length;
	uint64_t index; /* in the order of the whole sweep; of a test: the hash of its name */
	int64_t ms;     /* from the start of the attempt to the end of the run */
	bool failed;    /* for a reason that is not the host's; of a test: it is flaky */
};

struct attempt {
	char *path;
	char *data; /* the file, mapped */
	size_t size;
	dev_t device;
	ino_t inode;
	uint64_t shard, shards, number;
	int64_t started_s;
	json_t *header, *identity;
	json_t *end;      /* NULL: there is no end line */
	json_t *programs; /* the digest of each executed file */
	struct journal_run *runs;
	size_t nruns;
	size_t damaged_line; /* the number of the first line that is damaged, or follows a gap; 0: none */
};

struct attempts {
	struct attempt **v;
	size_t n;
};

/* Adds a journal, or all journals below a directory. 0, or -1 with *e. */
int attempts_add(struct attempts *list, const char *path, struct err *e);
/* Gives each journal whose first line is damaged that of another shard. 0, or -1 with *e if there is none. */
int attempts_restore_headers(struct attempts *list, struct err *e);
/* By shard, and then from the earliest to the latest. */
void attempts_sort(struct attempts *list);
void attempts_clear(struct attempts *list);

bool attempt_ended_by(const struct attempt *a, const char *reason);
/* Whether it has done all that its options ask for. */
bool attempt_finished(const struct attempt *a);
/* The caller releases the line. */
json_t *attempt_line(const struct journal_run *run);

#endif
