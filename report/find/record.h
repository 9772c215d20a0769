/* What one stored run shows about a failure. It has no state of a search; describe.h turns it into English. */
#ifndef REPORT_FIND_RECORD_H
#define REPORT_FIND_RECORD_H

#include "report/document/lines.h"
#include "run/config/plan/plan.h"
#include "run/result/cause.h"
#include "symptom/failure.h"

struct find_record {
	struct failure failure;
	struct plan plan; /* with outcomes */
	struct causes causes;
	struct find_lines notes; /* its faults, its causes, and what else it depends on */
	json_t *usual_output;    /* as output_excerpt.usual */
	bool shrunk;
	bool cut_short;     /* its shrinking ran out of time */
	bool lacks_retry;   /* the driver gave up when its own request met an outage */
	char *dir;          /* the run directory; may be NULL */
	struct buf command; /* that reproduces it */
};

/*
 * Returns the record as JSON, for journals and other processes. The plan and the command are left out, because they
 * follow from the run directory.
 */
json_t *find_record_json(const struct find_record *f);
/*
 * Fills the empty *f from the JSON of find_record_json(). Returns false if `j` is no such record; *f must then be
 * cleared.
 */
bool find_record_from_json(struct find_record *f, const json_t *j);
void find_record_clear(struct find_record *f);

#endif
