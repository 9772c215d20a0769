/*
 * The part of a shard's document that its runs do not imply. The last line of the shard's journal has it. A merge adds
 * the runs of all journals to one document, and then joins these parts to it.
 */
#ifndef REPORT_SUMMARY_SHARD_PART_H
#define REPORT_SUMMARY_SHARD_PART_H

#include "report/report_run.h"

/* Returns the part as a new object. Call it before reporter_end(), which adds what the runs imply. */
json_t *shard_part_json(struct reporter *r, const struct tally *tally);
/* Adds a shard's line coverage, and the excused runs of its tests. */
void shard_part_join(struct reporter *r, struct tally *tally, const json_t *part);
/* Adds the notes and lists of a hunt's shard, which has the number `shard` and has made `runs` runs. */
void shard_part_join_scope(struct document *d, const json_t *part, uint64_t shard, size_t runs);

#endif
