/* What links did to packets without any fault, as text. */
#ifndef REPORT_REPORT_LINKS_H
#define REPORT_REPORT_LINKS_H

#include "base/buf.h"

#include <stdio.h>

void report_links(FILE *out, const struct buf *links);

#endif
