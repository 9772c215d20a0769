/* The programs that only execute a user's scripts or bytecode. */
#ifndef RUN_INTERPRETERS_H
#define RUN_INTERPRETERS_H

#include "run/result/symptom/printed.h"

/* `name` has no directory. */
static inline bool program_is_interpreter(const char *name)
{
	return text_matches(name, "^((ba|da|a|k|z)?sh|python[0-9.]*|node|java|ruby|perl)$", NULL);
}

#endif
