/*
 * Progress on standard error: one line that is redrawn on a terminal, and a new line every 30 s in a log. A process has
 * one such line, so the searches that a command runs in turn share its clock.
 */
#ifndef REPORT_TEXT_STATUS_LINE_H
#define REPORT_TEXT_STATUS_LINE_H

#include <stdint.h>

/* Starts the clock. Later calls do nothing. */
void status_line_start(void);
/* Shows "0:42, 0:18 left  TEXT". `left_ms` is negative if the remaining time is unknown. */
void status_line_show(int64_t left_ms, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Erases the status line from the terminal. Call it before any other output. */
void status_line_hide(void);
/*
 * Estimates the remaining time of work that ends after `limit_ms` or after `total` steps, whichever comes first. Each
 * is 0 if there is no such limit; `total` may also be UINT64_MAX. Returns -1 if there is no estimate.
 */
int64_t status_line_left(int64_t elapsed_ms, int64_t limit_ms, uint64_t done, uint64_t total);

#endif
