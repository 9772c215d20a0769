/* The record of a message whose protocol is not known, from its first words. */
#ifndef PROTOCOL_TEXT_GUESS_H
#define PROTOCOL_TEXT_GUESS_H

#include "protocol/decoder.h"

/* For the bytes whose text is the current message. */
void guess_record(struct decoder *d, struct decoder_stream *s, const char *p, size_t n);
/* Whether the first word is a verb that writes in some protocol. A few bytes of framing may precede it. */
bool guess_writes(const char *p, size_t n);

#endif
