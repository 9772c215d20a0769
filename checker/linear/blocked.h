/* Explains a counterexample by the operations that no order allows. */
#ifndef CHECKER_BLOCKED_H
#define CHECKER_BLOCKED_H

#include "checker/monitor/monitor.h"

/* For the smallest failing history of a search: which operations no order lets happen, and what they met. False: it is
 * too large. */
bool blocked_in_words(const struct part *p, struct reason *why, struct buf *b);

#endif
