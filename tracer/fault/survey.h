/*
 * Points of a run at which a loss of power leaves something else than at the one before: right before calls of a node that
 * change files or make them durable (the set %disk), and, once it has mapped a file so that stores change it, before any call
 * that follows such a store; and once more when others have been told something since, of what may be lost. For -explore.
 */
#ifndef TRACER_SURVEY_H
#define TRACER_SURVEY_H

#include "tracer/core/call.h"

/* A line of run_result.survey: NODE WHERE STATES MORE TIME_NS CALL(PATH). STATES: how many the disk can be in, as far as they are asked
 * for; MORE: 1 if there are others. WHERE is how a fault says it; the set is %any once the node has
 * such a mapping (`stores`). */
void survey_call(struct call *c, bool of_disk, bool stores);
/* The run is over: what nodes have changed and no such call came after. */
void survey_end(struct sim *s);

#endif
