/* Which connections of a conversation their clients still wait for when the run ends. */
#ifndef TRACER_OBSERVE_WAITERS_H
#define TRACER_OBSERVE_WAITERS_H

#include "base/map.h"
#include "run/result/conversation/conversation.h"

struct sim;

/* Sets talk_event.watch, and counts in `cut_off` the pids of the processes that talk_event.is_cut_off describes. */
void waiters_mark(struct sim *s, struct conversation *c, struct map *cut_off);

#endif
