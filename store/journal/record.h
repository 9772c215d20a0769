/* Stores one run in a journal's line, and loads it again: the object of -json, and whatever else reports use. */
#ifndef STORE_JOURNAL_RECORD_H
#define STORE_JOURNAL_RECORD_H

#include "run/spool.h"
#include "trial/trial.h"

#include <jansson.h>

/* Appends a line of guests' output to the JSON array `output`, for record_store(). */
void record_add_output(json_t *output, const struct spool_line *line);
/*
 * Adds the trial's result to `record`. Takes ownership of `output`, which has the lines that explain a failure, and is
 * NULL for other runs. Set `with_edges` to include its coverage edges, if some are new to the shard.
 */
void record_store(json_t *record, const struct trial *o, json_t *output, bool with_edges);
/*
 * Fills *o with the verdict, the seed and the result in `record`. Returns false if that is not a run's line. Clear
 * o->res in either case.
 */
bool record_load(const json_t *record, struct trial *o);
/* Appends the run's stored lines of output, which a report shows, to the spool file `spool`. */
void record_load_output(const json_t *record, int spool);

#endif
