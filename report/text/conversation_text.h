/* A conversation as text, escaped for a terminal. */
#ifndef REPORT_TEXT_CONVERSATION_TEXT_H
#define REPORT_TEXT_CONVERSATION_TEXT_H

#include "report/document/lines.h"
#include "report/find/thread_focus.h"
#include "run/result/conversation/conversation.h"
#include "run/result/conversation/excerpt.h"

struct run_result;

/*
 * Adds to a find's report the excerpt's messages between nodes, and the threads that were waiting at the end, under
 * their titles. `focus` is NULL for -v. Otherwise the messages and threads that are beside the point become details.
 */
void conversation_lines(const struct excerpt *excerpt, const struct thread_focus *focus, struct find_lines *out);
/* Adds notes on the syscalls that faults made fail, on restarts, and on the connections that faults left behind. */
void conversation_effect_lines(const json_t *events, bool with_syscalls, bool with_leaks, struct find_lines *out);
/*
 * Returns a new array of the run's conversation events that concern `nodes`, as for conversation_parse(). If `nodes` is
 * NULL, it has the excerpt for the run's failure.
 */
json_t *conversation_of_run(const struct run_result *res, const char *nodes);
/*
 * Adds the lines of the run's conversation that concern `nodes`, or if that is NULL, those of the excerpt for its
 * failure.
 */
void conversation_lines_of_run(const struct run_result *res, const char *nodes, struct find_lines *out);

#endif
