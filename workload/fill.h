/*
 * The end of a workload's set-up, which ages the store. The fill makes many writes, and the store may then idle. The
 * snapshot at the end of set-up has the aged state, so a hunt's runs do not repeat that work. Private to workload.c.
 */
#ifndef WORKLOAD_FILL_H
#define WORKLOAD_FILL_H

#include "workload/state.h"

/* Begins the fill, or goes on towards the load if there is no fill. */
void begin_fill(struct workload *w);
json_t *next_fill_request(struct workload *w);
void after_fill_request(struct workload *w, const struct client *client, const json_t *request,
			const struct answer *answer);
/* Goes on towards the load if the store has idled for long enough, and otherwise sets the time of the next call. */
void continue_idling(struct workload *w);

#endif
