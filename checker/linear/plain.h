/* Recognizes violations that can be explained without a search. */
#ifndef CHECKER_PLAIN_H
#define CHECKER_PLAIN_H

#include "checker/monitor/monitor.h"

/* The read fails for a reason that takes no search: then `keep` has the few operations that show it. */
bool plainly_stale(const struct part *p, bool *keep, uint32_t read, struct reason *why);
/* The smallest failing history of a search, if it is one of the plain kinds. */
/* all: what p is a part of; thinned: without some of equal elements, so that it says nothing how often one was put in
 */
bool taken_too_often(const struct part *p, const struct part *all, bool thinned, struct buf *b);
/* A counter's sum that no order gives, a set that lacks what had been added before. */
bool plainly_wrong_read(const struct part *p, struct reason *why);
/* What a counter can be at a read, by the additions alone. */
void counter_bounds(const struct part *p, uint32_t read, int64_t *lo, int64_t *hi);
bool held_by_many(const struct part *p, struct buf *b);
/* A read that shows what `later` appended before what `earlier` had; NEVER: none. */
uint32_t shown_reversed(const struct part *p, uint32_t earlier, uint32_t later);

#endif
