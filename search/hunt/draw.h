/* Chooses the generators of each run. draw.c has their table and the rule. */
#ifndef HUNT_DRAW_H
#define HUNT_DRAW_H

#include "search/hunt/starts.h"

enum { GENERATORS = 25 };

/*
 * The state with which a hunt chooses generators. The caller sets the first three members and zeroes the rest. The
 * arrays are indexed by the rows of the table in draw.c.
 */
struct draw {
	struct hunt_context *h;
	struct starts *starts;
	uint32_t without;          /* a bit for each generator that is turned off */
	void *self[GENERATORS];    /* each generator's state, from its create() */
	double share[GENERATORS];  /* each generator's fraction of the cost, as of the latest choice */
	double credit[GENERATORS]; /* what each has earned less what its runs cost; a run without faults costs 1 */
	double cost_since_find;    /* the cost of the runs since the last new find, in the same unit */
	uint32_t has_led, has_run; /* a bit for each generator that has led a run, or has been in one */
};

/* Returns the generator in this row of the table. */
const struct hunt_generator *generator_at(unsigned row);
/* Returns whether the generator in this row may run. Only the focus of a retest excludes any. */
bool draw_admits(const struct draw *d, unsigned row);
/* Returns whether any generator could lead a run. */
bool draw_has_work(const struct draw *d);
/* Chooses a run: gives the recipe, which has only the command's options and faults, its seed and generators. */
void draw_run(struct draw *d, struct recipe *t);
/* Makes the next runs small again. The search calls this when the hunt has a new find. */
void draw_reset_size(struct draw *d);
/* Restores the credits and the size with which the last hunt of the same programs has ended. */
void draw_recall(struct draw *d);
/* Charges the run's lead for its actual cost, and lets the runs grow. Call it after the generators' learn(). */
void draw_learn(struct draw *d, const struct recipe *t, const struct run_result *res);
/* Lists as untested the generators that have work, but have been in no run. */
void draw_describe(const struct draw *d, struct hunt_scope *scope);

struct search;

/* Returns the search's state of choosing (in search.c). The unit test of the table uses it to set the leads. */
struct draw *search_draw(struct search *s);

#endif
