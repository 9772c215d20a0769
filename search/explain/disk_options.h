/* Tells a find after a disk error which option of the fail-stop rule would accept it. Private to triage. */
#ifndef SEARCH_EXPLAIN_DISK_OPTIONS_H
#define SEARCH_EXPLAIN_DISK_OPTIONS_H

#include "search/explain/triage.h"

/*
 * If the find has a disk error after which a node is allowed to stop, repeats its run with -disk-error-restart.
 * Adds a hint to the find if that option would accept the failure.
 */
void triage_note_disk_options(struct triage *tr, struct find *find);

#endif
