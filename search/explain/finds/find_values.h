/* Compares the values of -vary that a failure needs, as its causes name them, with those of other failures. */
#ifndef SEARCH_EXPLAIN_FINDS_FIND_VALUES_H
#define SEARCH_EXPLAIN_FINDS_FIND_VALUES_H

#include "run/result/cause.h"

/*
 * Returns whether a run with `cfg` lacks a value that the causes name. With `exactly`, as for a pin, the run needs that
 * very value. Otherwise every unusual value of the variable counts.
 */
bool find_values_lack(const struct causes *causes, const struct run_config *cfg, bool exactly);
/* Returns whether `a` names a variable that `b` does not. */
bool find_values_exceed(const struct causes *a, const struct causes *b);

#endif
