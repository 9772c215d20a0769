/* The programs that only execute a user's scripts or bytecode. */
#ifndef BINARY_CODE_INTERPRETER_H
#define BINARY_CODE_INTERPRETER_H

#include "binary/code/code_map.h"

/* Whether the file is a shell, CPython, Node.js, the JVM's launcher, Ruby or Perl, or the library of one. */
bool code_is_interpreter(const struct code_map *m);

#endif
