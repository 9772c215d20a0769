/* Keeps the variations of a stored run within the limits that the user gave its search. */
#ifndef SEARCH_DIMENSION_BOUNDS_H
#define SEARCH_DIMENSION_BOUNDS_H

#include "search/dimension/dimension.h"
#include "store/rundir/bounds.h"

/*
 * Caps the durations and the number of operations of *c, which is a variation of `stored`. Each is capped at the user's
 * limit in *b or at its value in `stored`, whichever is larger.
 */
void bounds_apply(const struct bounds *b, const struct candidate *stored, struct candidate *c);

#endif
