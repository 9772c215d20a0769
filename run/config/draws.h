/*
 * A draw is one random choice that Go's runtime makes for a program. The member "draws" of run.json lists those whose
 * values a run forces. Each names its kind, the program's function that causes it, and its pass among that function's
 * draws of the kind. So it is the same draw under any schedule, and after most edits.
 */
#ifndef RUN_CONFIG_DRAWS_H
#define RUN_CONFIG_DRAWS_H

#include "base/err.h"

#include <jansson.h>
#include <stdint.h>

#define DRAW_RANGE "range"   /* where an iteration over a map begins */
#define DRAW_SELECT "select" /* four bits for each case; of the ready ones, that with the least wins */
#define DRAW_NUMBER "number" /* of math/rand */
#define DRAW_SEED "seed"     /* any other, mostly the seed of a map's hash function */

json_t *draw_new(const char *kind, const char *function, int64_t pass, uint64_t value);
uint64_t draw_value(const json_t *draw);
int draws_check(const json_t *list, struct err *e);

#endif
