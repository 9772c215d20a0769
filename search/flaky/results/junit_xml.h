/* Reads the JUnit XML that test runners write, and finds its tests in a listing. */
#ifndef FLAKY_RESULTS_JUNIT_XML_H
#define FLAKY_RESULTS_JUNIT_XML_H

#include "search/flaky/results/test_results.h"

/* No text is NULL. */
struct reported_test {
	char *classname, *name;
	char *file; /* its file, or else the name of its suite */
	char *message;
	enum test_state state; /* passed, failed or skipped; a test that passed only when tried again has failed */
};

/* In the order of the document, which for most runners is that of execution. */
struct reported_tests {
	struct reported_test *v;
	size_t n;
};

/* Both append to *out. They return 0, or -1 with *e. */
int junit_xml_read(struct reported_tests *out, const char *path, struct err *e);
int junit_xml_parse(struct reported_tests *out, const char *text, size_t len, struct err *e);
void reported_tests_clear(struct reported_tests *r);

/* The listed test that is or contains the reported one; NULL if there is none, or if several fit equally well. */
const struct listed_test *junit_xml_match(const struct listing *l, const struct reported_test *reported);

#endif
