/*
 * The built-in tool: the program that a guest runs when it executes a simrun binary for a subcommand of tool.h.
 *
 * The tool is a loop of a few instructions. It asks the supervisor for a syscall, makes that syscall, stores the result
 * and asks again. Its bytes and its layout do not depend on the compiler, so a run replays under any build of simrun.
 */
#ifndef TRACER_TOOL_TOOL_IMAGE_H
#define TRACER_TOOL_TOOL_IMAGE_H

#include <stdint.h>

/* The first argument of the SIMRUN_NR syscall by which the tool asks. */
#define TOOL_WIRE 0x746f6f6c
/* The tool's only writable mapping besides the stack. It begins with a struct tool_syscall. */
#define TOOL_DATA 0x401000
/* Room for the largest argument list and environment that execve() accepts. */
enum { TOOL_DATA_SIZE = 8 << 20 };

struct tool_syscall {
	int64_t result;
	uint64_t nr, arg[4];
};

/* Returns a new descriptor of the tool's ELF file, or -errno. */
int tool_image_open(void);

#endif
