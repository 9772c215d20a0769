/* Describes the cause of a failure that needs other tests to run before it or in parallel with it. */
#ifndef FLAKY_COMPANY_H
#define FLAKY_COMPANY_H

#include "report/document/lines.h"
#include "search/flaky/suite.h"

enum company { COMPANY_ORDER, COMPANY_PARALLEL };

/*
 * Adds the cause that `test` fails when it runs with the other tests of `order`. If `order` has no other test, `test`
 * is a subtest that needs its siblings.
 */
void company_add_cause(enum company company, const struct test_record *test, const struct test_order *order,
		       uint64_t passed_alone, struct causes *causes);
/*
 * Appends a note that names the other tests in the smallest failing run, for a failure whose cause has not been
 * narrowed down further.
 */
void company_describe_suspects(const struct test_order *order, struct find_lines *out);

#endif
