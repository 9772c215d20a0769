/* The node on which a debugger is most likely to show a find's bug. */
#ifndef REPORT_FIND_SUSPECT_H
#define REPORT_FIND_SUSPECT_H

#include "report/find/record.h"

/* What find_suspect() needs from the find's run directory. */
struct evidence_of_find {
	const json_t *run, *result; /* run.json and result.json */
	const struct plan *plan;
	const json_t *events;    /* the whole conversation */
	const char *last_server; /* as in struct excerpt */
	const char *busiest;     /* the node of a timeout; or NULL */
};

/* Returns the argument for -gdb that is most likely to show the bug: NODE, or NODE:PID. The caller frees it. */
char *find_suspect(const struct find_record *f, const struct evidence_of_find *e);

#endif
