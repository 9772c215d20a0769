/* The words of the message that has triggered a fault. */
#ifndef CONVERSATION_QUOTE_H
#define CONVERSATION_QUOTE_H

#include "base/buf.h"

#include <jansson.h>

/* Appends the beginning of the first such message, and returns its event. NULL if `events` has none that is readable.
 */
const json_t *conversation_quote_trigger(const json_t *events, const char *fault, struct buf *out);

#endif
