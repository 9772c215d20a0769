/*
 * Where a command's page goes, and how it links to the pages of runs. All links are relative.
 *
 * -html FILE gets copies of those pages in FILE.runs/N/. A marker file shows that the folder is simrun's.
 * Without -html the page goes into a run directory. There guests do not see it, no other command has the same path, no
 * pattern for run directories matches it, and it is removed with the run. A draft links to the run directories.
 */
#ifndef REPORT_SUMMARY_PAGE_FILES_H
#define REPORT_SUMMARY_PAGE_FILES_H

#include "base/buf.h"
#include "base/err.h"
#include "report/document/document.h"
#include "report/summary/report_file.h"

#include <stdio.h>

struct page_files {
	char *path;             /* of the page; NULL: there is none yet */
	struct report_file out; /* of -html, or of a live page */
	char *folder;           /* absolute; NULL if FILE is no regular file, or the folder is not simrun's */
	char *home;             /* the absolute path of the page's directory, while it links to run directories */

	/* Private. */
	struct strvec copied; /* run directories, in the order of their numbers */
	FILE *claim;          /* holds the lock of a live page */
	size_t bytes;
	bool stopped; /* nothing more is copied */
};

/* Opens the file of -html, unless `path` is NULL. Returns 0, or -1 with *e. */
int page_files_open(struct page_files *f, const char *path, bool wants_drafts, struct err *e);
/*
 * Opens the live page of a hunt without -html, .simrun/.live.html, or a numbered one if other running hunts have that.
 * f->path stays NULL on failure.
 */
void page_files_open_live(struct page_files *f);
/*
 * Prepares for writing an interim version of the page while a hunt is running. Returns false if this page is written
 * only once, at the end.
 */
bool page_files_begin_draft(struct page_files *f);
/*
 * Prepares for writing the final page, and returns whether it has a path. Without -html it goes into the run directory
 * `dir`, which may be NULL.
 */
bool page_files_begin(struct page_files *f, const char *dir);
/*
 * Like page_files_begin(), for a hunt that has passed and so has no run directory. Its page is .simrun/passed.html,
 * which replaces that of the last such hunt.
 */
bool page_files_begin_pass(struct page_files *f);
/* Gives each run directory of the document its URLs, if it has pages to link to. The most important are copied first.
 */
void page_files_link(struct page_files *f, struct document *d);
/* Writes the final page. Returns false, after a message, if that fails. */
bool page_files_end(struct page_files *f, const struct buf *page);
void page_files_clear(struct page_files *f);

#endif
