/* What links did to packets without any fault, as text. */
#ifndef REPORT_REPORT_LINKS_H
#define REPORT_REPORT_LINKS_H

#include "base/buf.h"

void report_links(const struct buf *links, struct buf *out);

#endif
