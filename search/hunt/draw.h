/* Chooses the generators of each run. draw.c has their table and the rule. */
#ifndef HUNT_DRAW_H
#define HUNT_DRAW_H

#include "search/hunt/starts.h"

enum { GENERATORS = 25 };

/*
 * The state with which a hunt chooses generators. The caller sets the first three members and `credit`, and zeroes the
 * rest. The arrays are indexed by the rows of the table in draw.c.
 */
struct draw {
	struct hunt_context *h;
	struct starts *starts;
	uint32_t without;         /* a bit for each generator that is turned off */
	void *self[GENERATORS];   /* each generator's state, from its create() */
	double share[GENERATORS]; /* each generator's fraction of the cost, as of the latest choice */
	/*
	 * What each generator has earned less what its runs cost; a run without faults costs 1. It points to
	 * own_credit, or with unusual values of -vary to the usual search's credit_of_others. Such searches often end
	 * before a generator could repay a costly run.
	 */
	double *credit;
	double own_credit[GENERATORS], credit_of_others[GENERATORS];
	double cost_since_find;    /* the cost of the runs since the last new find, in the same unit */
	uint32_t has_led, has_run; /* a bit for each generator that has led a run, or has been in one */
	bool has_tried_given;      /* the run that has only the user's own faults, if any, has been chosen */
};

/* Returns the generator with this index in the table of all generators (draw.c). */
const struct hunt_generator *generator_at(unsigned row);
/*
 * Returns whether the hunt may use the generator with this index. Only a retest excludes any, because it keeps to what
 * its find needs.
 */
bool draw_admits(const struct draw *d, unsigned row);
/* Returns whether any generator has something to try. */
bool draw_has_work(const struct draw *d);
/*
 * Chooses what the next run tests: picks a seed and some generators, and lets those add their faults or switches to *t.
 * On entry, *t has only the command's options and faults.
 */
void draw_run(struct draw *d, struct recipe *t);
/*
 * Makes the next runs small again, with few faults and short workloads; they grow as a hunt finds nothing. The search
 * calls this when the hunt has a new find.
 */
void draw_reset_size(struct draw *d);
/*
 * Restores from the corpus how far each generator was behind its share of the runs, and how large the runs had grown,
 * when the last hunt of the same programs ended.
 */
void draw_recall(struct draw *d);
/*
 * Charges the actual cost of a finished run to its main generator, so that an expensive generator gets fewer runs. It
 * also makes later runs a little larger. Call it after the generators' learn().
 */
void draw_learn(struct draw *d, const struct recipe *t, const struct run_result *res);
/* Adds to the summary's list of what was not tested the generators that had something to try, but got no run. */
void draw_describe(const struct draw *d, struct hunt_scope *scope);

struct search;

/*
 * Returns the state with which the search (search.c) chooses generators. The unit test of draw.c uses it to force the
 * choice of a run's main generator.
 */
struct draw *search_draw(struct search *s);

#endif
