/* What a failed run has printed only because of its faults: its exceptions, and then its rarest lines. */
#ifndef REPORT_TEXT_UNUSUAL_OUTPUT_H
#define REPORT_TEXT_UNUSUAL_OUTPUT_H

#include "engine/report/text/output_excerpt.h"
#include "run/result/symptom/digest.h"

enum { UNUSUAL_MAX = 3 };

/* The lines of the failed node that a find quotes anyway, as in digest_entry.line. All zero: there are none. */
struct failure_lines {
	uint64_t first;
	bool is_report; /* of a runtime or a test runner; what follows it is the clean-up */
	int64_t time_ns;
};

/* A new output_excerpt.usual, from the output of a run without faults. */
json_t *usual_output_of(int spool);
/* Returns the number of entries. */
size_t unusual_output_choose(const struct output_digest *d, const struct output_excerpt *x, struct failure_lines quoted,
			     const struct digest_entry *out[UNUSUAL_MAX]);

#endif
