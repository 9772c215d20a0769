/* A conversation as text, escaped for a terminal. */
#ifndef REPORT_TEXT_CONVERSATION_TEXT_H
#define REPORT_TEXT_CONVERSATION_TEXT_H

#include "run/result/conversation/conversation.h"
#include "engine/find/lines.h"

#include <stdio.h>

/* Adds the messages and the waiting threads, under their titles. An excerpt has shorter lines, and marks its gaps. */
void conversation_lines(const json_t *events, bool is_excerpt, struct find_lines *out);
/* Prints them for run_result.conversation. `nodes` is as for conversation_parse(). */
void conversation_print(const struct buf *lines, const char *nodes, FILE *out);

#endif
