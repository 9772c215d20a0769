/*
 * The hunt inside a retest: the generators of search/hunt/, with today's behaviours, in the dimensions that the find
 * needs. It learns the results in the order of its runs, and a fixed number of runs late, so it does not depend on -j.
 */
#ifndef SEARCH_RETEST_REHUNT_H
#define SEARCH_RETEST_REHUNT_H

#include "engine/engine.h"
#include "search/hunt/search.h"
#include "search/dimension/neighbour.h"

struct rehunt;

/*
 * Returns a new hunt of about `runs` runs. The hunt keeps the pointer `around`, and later stores the timeouts of
 * today's code there.
 */
struct rehunt *rehunt_new(struct neighbourhood *around, uint64_t runs);
/*
 * Returns a new hunt that tries other kinds of fault at the message or file that the stored fault hit
 * (search/hunt/focus.h). Returns NULL if there are no such faults.
 */
struct rehunt *rehunt_at_sites(struct neighbourhood *around, uint64_t runs);
/*
 * Turns *t, a trial with the subject's options, into the hunt's next run, and sets t->user. Returns SOURCE_WAIT if it
 * needs an earlier result first, and SOURCE_END if no generator has anything to try now.
 */
enum source_answer rehunt_next(struct rehunt *h, struct trial *t);
void rehunt_result(struct trial *t);
/* Returns whether the hunt gave up because no run without faults passes. */
bool rehunt_lacks_profile(const struct rehunt *h);
/* Appends phrases to `tested` that say what the hunt has tested, and frees the hunt. */
void rehunt_end(struct rehunt *h, struct strvec *tested);

#endif
