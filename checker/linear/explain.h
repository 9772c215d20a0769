/* Explains a violation: its reason, a minimal counterexample and the longest linearizable prefix. */
#ifndef CHECKER_EXPLAIN_H
#define CHECKER_EXPLAIN_H

#include "checker/linear/linear.h"

/* spent: of the budget that the keys share, 0 at first. */
void explain(struct part_result *r, const struct linear_options *opt, uint64_t *spent);

#endif
