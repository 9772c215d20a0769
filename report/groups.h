/* Counts and lists failures by their symptoms. A run may have several. */
#ifndef TRACER_GROUPS_H
#define TRACER_GROUPS_H

#include "symptom/failure.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

struct failure_group {
	struct failure failure; /* of its first run */
	char *what;             /* its line in a list */
	uint64_t last_run; /* groups.runs when it was counted last */
	uint64_t count;
	bool is_unclear; /* outcome_unclear() holds for all its runs */
	uint64_t seed[5]; /* the first ones, in the order in which they were finished */
};

struct groups {
	struct failure_group *v;
	size_t n;
	uint64_t runs; /* that were added */
};

/* Whether every failure of the run belongs to one of the groups. */
bool groups_cover(const struct groups *g, const struct run_result *r);
/*
 * Counts the run in the group of each of its symptoms. New groups are appended in the order of the symptoms. Returns the
 * smallest count among those groups, so 1 means that at least one is new.
 */
uint64_t groups_add(struct groups *g, uint64_t seed, const struct run_result *r);
/* Whether the run's first symptom says more than its verdict. */
bool groups_says_more(const struct run_result *r);
/* Appends a line for each symptom of the run that says more than its verdict. `only` may be NULL. */
void groups_text_symptoms(const struct run_result *r, const struct failure_group *only, const char *indent, struct buf *out);
/* "  3  liveness · client: did not finish after recovery (seeds 1, 5, 9)", the most frequent first. `unit` is "seed" or "run". */
void groups_text(const struct groups *g, const char *heading, const char *unit, struct buf *out);
/* Appends the whole message of the first run, if that says more than the line of its group. */
void groups_text_example(const struct groups *g, const char *unit, struct buf *out);
/* Removes the group with this index. Later groups move up. */
void groups_remove(struct groups *g, size_t index);
void groups_clear(struct groups *g);

#endif
