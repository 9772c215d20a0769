/* UTF-8, as RFC 3629 defines it. */
#ifndef BASE_PARSE_UTF8_H
#define BASE_PARSE_UTF8_H

#include "base/buf.h"

#include <stdint.h>

/* The length of the character that starts the n > 0 bytes at `text`, or 0 if it is invalid. `code` may be NULL. */
size_t utf8_decode(const void *text, size_t n, uint32_t *code);

/* Appends a code point. A surrogate gets three bytes too, so that different escapes give different strings. */
void utf8_add(struct buf *out, uint32_t code);

/* Appends text, with U+FFFD in place of each invalid byte. */
void utf8_add_repaired(struct buf *out, const char *text, size_t n);

#endif
