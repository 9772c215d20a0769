/* GraphQL, JSON-RPC and errors in JSON, which may be cut off and so cannot be parsed. */
#ifndef PROTOCOL_TEXT_JSON_BODY_H
#define PROTOCOL_TEXT_JSON_BODY_H

#include "protocol/decoder.h"

/* Gives the current record the operations of a client's text, or the status of a server's. */
void json_body_describe(struct decoder *d, struct decoder_stream *s, const char *p, size_t n);

#endif
