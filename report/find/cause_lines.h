/* The lines of a find that say why it fails: its causes, and the switches between threads that it needs. */
#ifndef REPORT_FIND_CAUSE_LINES_H
#define REPORT_FIND_CAUSE_LINES_H

#include "report/document/lines.h"
#include "run/result/cause.h"

#include <jansson.h>

/* Adds the lines that describe the causes, with their fixes and scopes. */
void find_say_causes(struct find_lines *out, const struct causes *causes);
/* Appends the description of the causes, with their fixes and scopes, as plain text. */
void find_causes_text(const struct causes *causes, struct buf *out);
/* Adds a note for each switch that fired in code. `threads` is the threads_result() of a run with `switches`. */
void find_say_switches(struct find_lines *out, const json_t *switches, const json_t *threads);

#endif
