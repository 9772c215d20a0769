/*
 * The built-in tool: the program that a guest runs when it executes a simrun binary for a subcommand of tool.h.
 *
 * The tool is a loop of a few instructions. It asks the supervisor for a syscall, makes that syscall, stores the result
 * and asks again. Its bytes and its layout do not depend on the compiler, so a run replays under any build of simrun.
 */
#ifndef TRACER_TOOL_TOOL_IMAGE_H
#define TRACER_TOOL_TOOL_IMAGE_H

#include "arch/stubs.h"

/* Room for the largest argument list and environment that execve() accepts. */
enum { TOOL_DATA_SIZE = 8 << 20 };

/* Returns a new descriptor of the tool's ELF file, or -errno. */
int tool_image_open(void);

#endif
