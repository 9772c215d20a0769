/* The supervisor's side of the built-in tool (tool_image.h). */
#ifndef TRACER_TOOL_TOOL_GUEST_H
#define TRACER_TOOL_TOOL_GUEST_H

#include "tracer/core/call.h"

#include <sys/stat.h>

/* Whether the run substitutes the built-in tool when a guest executes this file with these arguments. */
bool tool_replaces(const struct sim *s, int fd, char *const *argv);

/*
 * Whether the file is a simrun binary whose attributes the run must not depend on. If so, sets a fixed modification
 * time in *st, which is the host's stat of `fd`. The descriptor may be of O_PATH.
 */
bool tool_mask_stat(struct sim *s, int fd, struct stat *st);

/* Handles the tool's request for its next syscall. */
struct verdict tool_next_syscall(struct call *c);

#endif
