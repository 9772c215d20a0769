/* Human-readable descriptions of operations and of the reasons for violations. */
#ifndef CHECKER_WORDS_H
#define CHECKER_WORDS_H

#include "checker/monitor/monitor.h"

void put_in_words(const struct part *p, const struct reason *why, struct buf *b);
/* Whether it is the "delete" of a register. */
bool lop_deletes(const struct part *p, uint32_t l);
/* "B's read (line 16)" */
void lop_name(const struct part *p, uint32_t l, struct buf *b);
/* op, what it did: "B's read (line 16) returned 2" */
void lop_clause(const struct part *p, uint32_t l, struct buf *b);
void describe_lop(const struct part *p, uint32_t l, struct buf *b);

#endif
