/* Chooses the files that fit into a run directory. */
#ifndef TRACER_FILES_BUDGET_H
#define TRACER_FILES_BUDGET_H

#include "tracer/files/changes.h"

/*
 * Sets `stored`, `skipped` and `reason` of each entry that has no reason yet and is not deleted. Returns the number of
 * entries that did not fit whole.
 */
size_t budget_choose(struct changes *c, uint64_t max_bytes);

#endif
