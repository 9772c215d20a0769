/*
 * Finds the functions whose calls an optimising compiler can fold away. Such a call runs without any code or debug
 * information of the function, so the function's own copy may stay unused although the program calls it.
 */
#ifndef BINARY_CODE_FOLDING_H
#define BINARY_CODE_FOLDING_H

#include "binary/code/file_calls.h"

/* All zero but for `calls` at first. */
struct folding {
	struct file_calls *calls; /* it has the program, and resolves its calls */
	struct map known;         /* the address of a function -> the result for it */
	unsigned depth;
};

/*
 * Returns whether a call of the function may leave no code. That holds if a path through it has no syscall, no atomic
 * instruction, and only calls that can be folded too. Loads and stores can be, because the caller may know the memory.
 */
bool folding_may_remove(struct folding *folding, const struct code_function *f);
void folding_clear(struct folding *folding);

#endif
