/* A fault in plain words, such as "db loses power for 1 ms, just after it first renames .new". */
#ifndef RUN_RESULT_FAULT_SENTENCE_H
#define RUN_RESULT_FAULT_SENTENCE_H

#include "run/config/plan/plan.h"

/*
 * Appends one line without a full stop or a newline. The outcome supplies the nodes that the run chose, and says if the
 * fault had no effect. `plan` has the faults that its trigger refers to. Names and paths come from guests, so the
 * caller must escape the text for a page or a terminal.
 */
/* With the `events` of the run's conversation, which may be NULL, it quotes the message that triggered the fault. */
void fault_sentence(const struct plan *plan, const struct plan_entry *entry, const json_t *events, struct buf *out);
/* As in "3rd". */
void sentence_add_ordinal(struct buf *out, uint64_t n);
/* Appends a point in time with four digits, which are enough to find it in a trace: "2.015 s". */
void sentence_add_time(struct buf *out, int64_t ns);
/* Appends only what the fault does, without its trigger and outcome. */
void fault_phrase(const struct plan *plan, const struct plan_entry *entry, struct buf *out);

#endif
