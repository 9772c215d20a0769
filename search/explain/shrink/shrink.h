/*
 * The fewest things with which something still happens, found by leaving out ever smaller parts of what is there: delta
 * debugging (Zeller and Hildebrandt, 2002). What is found is minimal in that no single thing of it can be left out.
 *
 * Several candidates are tried at once, but the first of them that shows it is taken, as if each had been tried alone: the
 * outcome does not depend on `batch`.
 */
#ifndef TRACER_SHRINK_H
#define TRACER_SHRINK_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct shrink {
	size_t n;     /* things there are */
	size_t batch; /* candidates to try at once, >= 1 */
	void *ctx;
	/* Says of each of `count` candidates whether it still happens. keep[i]: for each thing whether it is there. False: give up. */
	bool (*test)(void *ctx, bool *const *keep, size_t count, bool *happens);
};

/* keep: a set with which it happens; afterwards the smallest that was found. False: it was given up on the way. */
bool shrink_set(const struct shrink *s, bool *keep);

/*
 * The least number from 1 to *most with which it happens, by bisection: where a greater number does not always do what a
 * smaller one does, some number below which it does not happen. It happens with *most. False: given up; *most is what was found.
 */
bool shrink_number(int64_t *most, bool (*test)(void *ctx, int64_t n, bool *happens), void *ctx);

#endif
