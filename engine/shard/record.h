/* A run in a journal: the object of -json, and the rest of the outcome that reports use. */
#ifndef CLI_SHARD_RECORD_H
#define CLI_SHARD_RECORD_H

#include "engine/trial/trial.h"

#include <jansson.h>

/* Adds the outcome's members to `record`. `with_edges`: the run has passed coverage edges that are new to the shard. */
void record_store(json_t *record, const struct trial *o, bool with_edges);
/* Reads the verdict, the seed and the result. False if the object is not a run. Clear o->res in either case. */
bool record_load(const json_t *record, struct trial *o);
/* Appends the lines of output that the report shows to a spool. */
void record_load_output(const json_t *record, const struct trial *o, int spool);

#endif
