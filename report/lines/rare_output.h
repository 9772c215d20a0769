/*
 * How many of a hunt's runs printed each kind of line. Lines are of one kind if the same program prints them and their
 * first words are equal, so neither a number nor a generated name makes a line rare.
 */
#ifndef REPORT_LINES_RARE_OUTPUT_H
#define REPORT_LINES_RARE_OUTPUT_H

#include "base/buf.h"
#include "base/map.h"

struct run_config;

struct output_line {
	char *node, *text; /* of its first run; the text has N in place of each number */
	uint64_t runs, first_run, last_run;
	uint64_t key; /* of its text before masking */
};

struct rare_output {
	struct output_line *v;
	size_t n;
	uint64_t runs;
	struct map index_of_family; /* from 1 */
	struct map hidden;          /* keys */
};

/* Counts the kinds of lines that the run with the number `run` has printed. `observed` is from the run's result. */
void rare_output_add(struct rare_output *r, const struct buf *observed, uint64_t run);
/* Excludes the lines that have the same template as `line` from the rare ones, even if they are added later. */
void rare_output_hide(struct rare_output *r, const char *line);
/* Keeps only the lines that at most half of the runs printed, the rarest first. No run may be added afterwards. */
void rare_output_end(struct rare_output *r);
void rare_output_clear(struct rare_output *r);

#endif
