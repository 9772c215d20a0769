/* What a node runs. Nodes with the same such name are replicas, and symptoms without a text are told apart by it. */
#ifndef TRACER_PROCESS_PROGRAM_NAME_H
#define TRACER_PROCESS_PROGRAM_NAME_H

#include "tracer/core/launch.h"

struct program_name {
	char text[128];
};

/* The program, followed by its script if it is an interpreter. For `sh -c TEXT`, that is the text's first word. */
struct program_name program_name(const struct launch *l);
/* The same for the keys that releases up to 0.5.0 have stored. These knew an interpreter only by its name. */
struct program_name program_former_name(const struct launch *l);
bool program_is_interpreter(const struct launch *l);

#endif
