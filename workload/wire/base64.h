/* Base64 with padding (RFC 4648). Nettle has it too, but only PostgreSQL's passwords may depend on that library. */
#ifndef WORKLOAD_WIRE_BASE64_H
#define WORKLOAD_WIRE_BASE64_H

#include "base/buf.h"

#include <stdbool.h>

/* Both append. */
void base64_add(struct buf *out, const void *bytes, size_t n);
bool base64_add_decoded(struct buf *out, const char *text, size_t n);

#endif
