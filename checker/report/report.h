/* The result of a check as text, JSON and HTML. */
#ifndef CHECKER_REPORT_H
#define CHECKER_REPORT_H

#include "checker/check.h"

void report_head(const struct check *c, struct buf *b);
void report_text(const struct check *c, struct buf *b);
void report_json(const struct check *c, struct buf *b);
void report_html(const struct check *c, struct buf *b);

#endif
