/* Notices that a long hunt has stopped finding anything new. It has no influence on the search. */
#ifndef HUNT_ADVICE_PLATEAU_H
#define HUNT_ADVICE_PLATEAU_H

#include "engine/trial/settings.h"

struct yield {
	uint64_t lines, behaviours, symptoms;
};

/* All zero at first. */
struct plateau {
	uint64_t runs;
	struct yield last, after[64]; /* the latter after 2^i runs */
};

/* After each run, with the hunt's totals. */
void plateau_add(struct plateau *p, uint64_t behaviours, uint64_t symptoms);
/* Appends two lines and returns true if at least the second half of a long hunt has added next to nothing. */
bool plateau_describe(struct plateau *p, const struct run_options *o, bool lacks_errors, struct buf *out);

#endif
