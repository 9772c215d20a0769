/* What a command does about the debug files that its failed runs lack: it fetches them, or says how to get them. */
#ifndef REPORT_FIND_DEBUG_FILES_H
#define REPORT_FIND_DEBUG_FILES_H

#include "report/find/record.h"

struct reporter;

/*
 * Tries to fetch the debug files that a failed run lacks from debuginfod, and reports those that the run ignored, each
 * once per command. Returns whether repeating the run would now show more.
 */
bool debug_files_review(const struct run_result *res, struct reporter *r);
/*
 * Adds a hint on installing debug symbols, if the find's `lines` or the stacks in `details` show a raw offset in a file
 * whose debug file was missing.
 */
void debug_files_hint(const struct find_record *f, const char *details, struct find_lines *lines);
/* Appends "simrun VERB", with this command's -debug-dir options and a final blank. */
void debug_files_command(const char *verb, struct buf *out);

#endif
