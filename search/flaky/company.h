/* The cause of a failure that needs other tests. */
#ifndef FLAKY_COMPANY_H
#define FLAKY_COMPANY_H

#include "engine/find/lines.h"
#include "search/flaky/suite.h"

enum company { COMPANY_ORDER, COMPANY_PARALLEL };

/* The test fails in a run of `order`. If that has no other test, it is a subtest that needs its siblings. */
void company_add_cause(enum company company, const struct test_record *test, const struct test_order *order,
		       uint64_t passed_alone, struct causes *causes);
/* Appends an indented line on the other tests of an unfinished isolation. */
void company_describe_suspects(const struct test_order *order, struct find_lines *out);

#endif
