/*
 * The hunt inside a retest: the generators of search/hunt/, with today's behaviours, in the dimensions that the find
 * needs. It learns the results in the order of its runs, and a fixed number of runs late, so it does not depend on -j.
 */
#ifndef SEARCH_RETEST_REHUNT_H
#define SEARCH_RETEST_REHUNT_H

#include "engine/engine.h"
#include "search/hunt/search.h"
#include "search/retest/neighbour.h"

struct rehunt;

/* It keeps the pointer, and gives *around the timeouts of today's code. */
struct rehunt *rehunt_new(struct neighbourhood *around, uint64_t runs);
/* The second hunt, with other kinds of fault at the find's message or file (search/hunt/focus.h). NULL if it has none.
 */
struct rehunt *rehunt_at_sites(struct neighbourhood *around, uint64_t runs);
/*
 * Changes a trial of the subject to the next run, and sets t->user. SOURCE_END: no generator has anything to try for
 * this turn.
 */
enum source_answer rehunt_next(struct rehunt *h, struct trial *t);
void rehunt_result(struct trial *t);
/* Whether it gave up because no run without faults passes. */
bool rehunt_lacks_profile(const struct rehunt *h);
/* Appends what it has tested, as phrases, and frees it. */
void rehunt_end(struct rehunt *h, struct strvec *tested);

#endif
