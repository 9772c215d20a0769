/* Runs `simrun workload` for the built-in tool, and turns its outcome into the run's verdict. */
#ifndef TRACER_TOOL_TOOL_WORKLOAD_H
#define TRACER_TOOL_TOOL_WORKLOAD_H

#include "run/tool.h"
#include "tracer/core/call.h"
#include "tracer/tool/tool_image.h"

struct run_config;
struct sock;

/* Starts the workload of a step that has chosen TOOL_WORKLOAD. Returns false after a verdict. */
bool tool_workload_begin(struct call *c, const struct tool *t);
/* Replaces *last, whose result is set, by the next syscall of the workload's process or of a child of it. */
void tool_workload_next(struct call *c, struct tool_syscall *last);
/*
 * Returns the soft limit of open files that guests need for the run's idle connections, or 0 if it has none. A server
 * that is meant for so many connections has such a limit in production too.
 */
unsigned tool_workload_open_files(const struct run_config *cfg);
/* Sees the result of every syscall, and counts the bytes that the client programs of log and queue write or send. */
void tool_workload_after_call(const struct call *c, int64_t result);
/* After a reseed of the run. */
void tool_workload_reseed(struct sim *s);
/* The client's end of any TCP connection is established. */
void tool_workload_connected(const struct sock *client);
/* After the history has been checked: a run that would pass gets the verdict that its workload has reserved. */
void tool_workload_result(struct sim *s);

#endif
