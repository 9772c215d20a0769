/* The report of a sweep or a hunt as a page for a browser (-html): one file, without network and without scripts. */
#ifndef TRACER_REPORT_PAGE_H
#define TRACER_REPORT_PAGE_H

#include "base/buf.h"
#include "base/err.h"
#include "engine/report/coverage.h"
#include "run/fault_tally.h"
#include "engine/report/groups.h"
#include "engine/report/report_progress.h"
#include "engine/report/text/find_text.h"
#include "engine/trial/tally.h"

#include <stdbool.h>
#include <stdio.h>

struct page {
	FILE *file;        /* NULL: not wanted */
	bool elsewhere;    /* not in the current directory: run folders need their whole path */
	struct page_cell {
		uint64_t index; /* seeds are not finished in their order */
		char *text;
	} *cells;          /* a square for each seed */
	size_t ncells, cells_cap;
	struct page_group {
		struct buf lead;    /* the faults, the command and the link of its first run */
		struct buf stories; /* of its first runs */
	} *groups;          /* in the order of struct groups */
	size_t ngroups;
	struct buf finds;   /* of a hunt, as it has shrunk and merged them */
	struct buf others;  /* stories of runs that neither passed nor failed, or that were looked for */
	unsigned nothers;
	bool hunt;
	int64_t start_ms;
	struct progress progress;
};

/* What the page tells of all seeds together. */
struct page_totals {
	const char *program;
	const struct tally *tally;
	const struct groups *groups;
	const struct coverage *coverage;
	const struct fault_tally *faults;
	const char *summary; /* the report as it stands on the terminal */
	const struct buf *incomplete; /* the lines on the shards that a merge lacks */
};

/* path NULL: nothing is written. */
int page_open(struct page *p, const char *path, struct err *e);
/* groups: the failures, this one included; dir: its run folder, or NULL; command: what reproduces it, or empty. */
void page_seed(struct page *p, const struct groups *groups, const struct trial *o, const char *dir, const char *command);
void page_find(struct page *p, const struct find_text *find);
/* Writes it all; false when it could not. */
bool page_close(struct page *p, const struct page_totals *t);

#endif
