/* Counts the runs, failures and gains of a command for each value of -vary. */
#ifndef REPORT_VALUE_COUNTS_H
#define REPORT_VALUE_COUNTS_H

#include "trial/trial.h"

#include <stdio.h>

/* All zero if nothing varies. */
struct value_counts {
	json_t *by_value; /* for each "NAME=VALUE", an array by enum value_count */
	json_t *invalid;  /* for the text of each combination whose set-up has failed, why */
	json_t *repeat;   /* for the same texts, the options that repeat such a run */
	json_t *working;  /* has the text of each combination that has got through its set-up */
	bool has_gains;   /* the search counts lines and behaviours */
};

enum value_count { VALUE_RUNS, VALUE_FAILED, VALUE_DECIDED, VALUE_LINES, VALUE_BEHAVIOURS, VALUE_COUNTS };

/* Lists all values, so that those without a run are reported too. `vary` may be NULL. */
void value_counts_expect(struct value_counts *c, json_t *vary);
/* Adds `n` to the count `which` of each of a run's `values`. */
void value_counts_add(struct value_counts *c, json_t *values, enum value_count which, uint64_t n);
void value_counts_add_run(struct value_counts *c, const struct trial *t);
/*
 * Returns whether the run is listed as an invalid combination of values: its set-up failed without any fault. That
 * listing includes its first hint.
 */
bool value_counts_lists(const struct value_counts *c, const struct trial *t);
/*
 * Appends a line to `gaps`, the list of what was not tested, for each value of -vary with which no run has passed or
 * failed.
 */
void value_counts_gaps(const struct value_counts *c, struct buf *gaps);
/*
 * Returns the options that repeat a run whose set-up failed, although its values of -vary work with other seeds; or
 * NULL if there is none.
 */
const char *value_counts_doubt(const struct value_counts *c);
/* Appends the values that are invalid or untested, and with `with_table` also the counts of the others. */
void value_counts_text(const struct value_counts *c, bool with_table, struct buf *out);
void value_counts_clear(struct value_counts *c);

/* Returns the run's values of -vary as a new JSON reference, or NULL. It also works for a run from a journal. */
json_t *trial_values(const struct trial *t);

#endif
