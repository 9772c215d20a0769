/* What a failed run has printed only because of its faults: its exceptions and errors, and then its rarest lines. */
#ifndef REPORT_TEXT_UNUSUAL_OUTPUT_H
#define REPORT_TEXT_UNUSUAL_OUTPUT_H

#include "report/text/output_excerpt.h"
#include "symptom/digest.h"

enum { UNUSUAL_MAX = 3 };

/* The lines of the failed node that a find quotes anyway, as in digest_entry.line. All zero: there are none. */
struct failure_lines {
	uint64_t first;
	bool is_report; /* of a runtime or a test runner; what follows it is the clean-up */
	int64_t time_ns;
};

/* Returns a new JSON array of the keys of the lines that a run without faults has printed, for output_excerpt.usual. */
json_t *usual_output_of(int spool);
/* Returns whether the entry is a log line of the level error or worse, and says more than that a peer is unreachable.
 */
bool unusual_line_is_error(const struct digest_entry *e);
/*
 * Fills out[] with the exceptions and rare lines of a run's output, as summarized in *d, that are most worth showing.
 * Returns their number. It skips lines that a run without faults prints too, and those that are `quoted` anyway.
 */
size_t unusual_output_choose(const struct output_digest *d, const struct output_excerpt *x, struct failure_lines quoted,
			     const struct digest_entry *out[UNUSUAL_MAX]);

#endif
