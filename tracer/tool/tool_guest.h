/* The supervisor's side of the built-in tool (tool_image.h). */
#ifndef TRACER_TOOL_TOOL_GUEST_H
#define TRACER_TOOL_TOOL_GUEST_H

#include "tracer/core/call.h"

/* Whether the run substitutes the built-in tool when a guest executes this file with these arguments. */
bool tool_replaces(const struct sim *s, int fd, char *const *argv);

/* Handles the tool's request for its next syscall. */
struct verdict tool_next_syscall(struct call *c);

#endif
