/* What passes and finds say about writes under one fault. They read the JSON of run_result.availability. */
#ifndef REPORT_AVAILABILITY_H
#define REPORT_AVAILABILITY_H

#include "base/strvec.h"
#include "report/document/lines.h"

#include <jansson.h>

/* The totals of a command's passing runs. It begins as zero. */
struct availability_totals {
	int64_t promise_ns;
	uint64_t tested;     /* the runs that have tested the promise */
	json_t *longest;     /* the longest gap between writes; or NULL */
	json_t *mild_gaps;   /* by node: the longest long gap under a fault that left it running; or NULL */
	struct strvec spare; /* the nodes without which writes went on in some run */
	struct strvec vital; /* the nodes without which writes stopped in some run */
};

void availability_add_pass(struct availability_totals *t, const struct buf *availability);
/*
 * Appends a line that says in how many runs the limit of -available held, and the longest time without a successful
 * write. Without that option it may add a note that suggests it. Appends nothing if there is nothing to say.
 */
void availability_text(const struct availability_totals *t, struct console_text *out);
void availability_clear(struct availability_totals *t);

/*
 * Adds the lines that explain how writes failed to resume within the limit of -available, if result.json records such a
 * failure.
 */
void availability_say_failure(const json_t *result, struct find_lines *out);

#endif
