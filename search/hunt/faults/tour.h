/* The tour: what a person would try first with a store or a cluster, one fault in each run. */
#ifndef HUNT_FAULTS_TOUR_H
#define HUNT_FAULTS_TOUR_H

#include "search/hunt/faults/draft.h"

/* A bit for each step that is still to come. */
struct tour {
	unsigned first, later;
};

/* The steps that the options allow, and that have a target. */
struct tour tour_of(const struct profile *p);
/* Only the total power loss, as a later step. */
struct tour tour_of_one_loss(const struct profile *p);
/* Only one long outage of a dependency, as a later step. */
struct tour tour_of_dependency(const struct profile *p);
/* Takes the next step, and adds its fault. The draft must have the tour's profile, and its seed. */
void tour_add_step(struct tour *tour, struct draft *d);

#endif
