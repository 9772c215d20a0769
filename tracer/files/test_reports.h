/* The JUnit reports that a run has written. */
#ifndef TRACER_FILES_TEST_REPORTS_H
#define TRACER_FILES_TEST_REPORTS_H

#include "tracer/files/changes.h"

/* By its name and size. */
bool change_may_be_test_report(const struct change *c);
/* After symptoms_result(): fails a run that has passed only by a retry, if it asks for that (symptom/retries.h). */
void test_reports_check_retries(struct sim *s);

#endif
