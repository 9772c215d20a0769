/* Gives a shard's journal the runs of the engine, and what only its reporter knows. Private to engine/. */
#ifndef ENGINE_JOURNALING_H
#define ENGINE_JOURNALING_H

#include "engine/engine.h"

/* Writes the header of en->journal, and prints the command that merges the shards. */
void journaling_begin(struct engine *en);
/* Appends a finished run to en->journal. */
void journaling_add(struct engine *en, const struct trial *t);
/* Writes the end line of en->journal, and prints an error if the journal is not whole. */
void journaling_end(struct engine *en);

#endif
