/* The member "records" of a conversation's event. */
#ifndef RUN_RESULT_CONVERSATION_RECORDS_H
#define RUN_RESULT_CONVERSATION_RECORDS_H

#include "base/buf.h"
#include "protocol/message.h"

#include <jansson.h>

/* Appends the member, with a comma before it. */
void records_dump(const struct records *all, struct buf *out);
/* Returns the records of an event, even of a damaged one. Their texts lie within the event's. */
struct records records_of_event(const json_t *event);

#endif
