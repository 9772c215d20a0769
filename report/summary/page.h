/* The summary as a page for a browser. It loads nothing, and only a suite's table and a refresh need scripts. */
#ifndef REPORT_SUMMARY_PAGE_H
#define REPORT_SUMMARY_PAGE_H

#include "report/lines/reach.h"
#include "report/summary/page_files.h"
#include "report/summary/summary.h"

struct summary_page {
	const struct summary *summary;
	const struct tally *tally;
	const struct coverage *coverage;
	const struct fault_tally *faults;
	const struct reach *reach; /* NULL unless it is a hunt */
	const char *log;           /* the closing text, without the finds */
	struct page_files *files;  /* after page_files_begin() */
	const struct run_config *cfg;
	int64_t next_draft_ms; /* from now; 0: the page is final */
};

/*
 * Writes the HTML summary: the final page, or with p->next_draft_ms an interim version while the hunt goes on. Returns
 * false if that fails: after a message for the final page, and with errno for an interim one.
 */
bool summary_write_page(const struct summary_page *p);

#endif
