/* Text inside of XML and HTML, also in attributes. */
#ifndef TRACER_MARKUP_H
#define TRACER_MARKUP_H

#include "base/buf.h"

/* What is no UTF-8, and control characters, for which XML has no way, become U+FFFD. */
void markup_add(struct buf *out, const char *s, size_t n);
void markup_adds(struct buf *out, const char *s);

#endif
