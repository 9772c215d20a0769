/* Chooses the generators of each run. draw.c has their table and the rule. */
#ifndef HUNT_DRAW_H
#define HUNT_DRAW_H

#include "search/hunt/starts.h"

enum { GENERATORS = 25 };

/* All zero but for the first three members at first. The arrays have the order of the table. */
struct draw {
	struct hunt_context *h;
	struct starts *starts;
	uint32_t without;          /* as in struct hunt_options */
	void *self[GENERATORS];    /* what create() has returned */
	double share[GENERATORS];  /* of the cost, at the latest draw */
	double credit[GENERATORS]; /* its shares so far, less the runs that it has led; in runs without faults */
	double cost_since_find;    /* of the runs since the last new find, in the same unit */
	uint32_t has_led, has_run; /* a bit for each */
};

const struct hunt_generator *generator_at(unsigned row);
/* Whether the hunt's focus admits the generator. */
bool draw_admits(const struct draw *d, unsigned row);
/* Whether a generator could lead a run. */
bool draw_has_work(const struct draw *d);
/* Fills a recipe that has only the command's options and faults. */
void draw_run(struct draw *d, struct recipe *t);
/* The hunt has a new find, so its runs begin small again. */
void draw_reset_size(struct draw *d);
/* Restores the credits and the size with which the last hunt of the same programs has ended. */
void draw_recall(struct draw *d);
/* Sees each result, after the generators have. */
void draw_learn(struct draw *d, const struct recipe *t, const struct run_result *res);
/* Names the generators that have work, and have been in no run. */
void draw_describe(const struct draw *d, struct hunt_scope *scope);

/* search.c: for the test of the table, which chooses the leads itself. */
struct search;
struct draw *search_draw(struct search *s);

#endif
