/* Stacks for readers, with the functions and lines of separate debug files. binary/debug_file.h limits their use. */
#ifndef BINARY_CODE_DEBUG_FRAMES_H
#define BINARY_CODE_DEBUG_FRAMES_H

#include "base/map.h"
#include "binary/code/stack.h"

/* Describes the frames of the program's own files again. Returns whether any had a debug file. */
bool stack_use_debug_files(struct stack *s);
/* The same for the system's libraries too, which only a whole backtrace shows. */
void stack_use_all_debug_files(struct stack *s);

/*
 * Appends a JSON array for the files of a code cache whose debug file was sought in vain. Each object has "ignored"
 * and perhaps "wanted", as in struct debug_file, and "file" and "own", as in a frame. Appends nothing for none.
 */
void debug_frames_report(const struct map *cache, struct buf *out);

#endif
