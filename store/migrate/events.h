/* The events of the conversations of 0.4.0 and 0.5.0 have some facts only within their texts and notes. */
#ifndef STORE_MIGRATE_EVENTS_H
#define STORE_MIGRATE_EVENTS_H

#include <jansson.h>

/* Gives those facts their members. Call it before the event's sentences are reworded. */
void event_add_facts(json_t *event);

#endif
