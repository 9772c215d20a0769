/* A conversation as text, escaped for a terminal. */
#ifndef REPORT_TEXT_CONVERSATION_TEXT_H
#define REPORT_TEXT_CONVERSATION_TEXT_H

#include "run/result/conversation/conversation.h"
#include "engine/report/text/screen.h"

#include <stdio.h>

/* Both append a heading and indented lines, or nothing. An excerpt has shorter lines, and marks its gaps. */
void conversation_text_messages(const json_t *events, bool is_excerpt, struct buf *out);
void conversation_text_waits(const json_t *events, struct buf *out);
/* Offers the lines of both for an excerpt, in a shorter form. */
void conversation_text_offer(const json_t *events, struct screen *screen);
/* Prints both for run_result.conversation. `nodes` is as for conversation_parse(). */
void conversation_print(const struct buf *lines, const char *nodes, FILE *out);

#endif
