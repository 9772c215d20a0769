/* Names of functions of C++ and Rust as people write them, by the demangler of the C++ library. */
#ifndef TRACER_DEMANGLE_H
#define TRACER_DEMANGLE_H

/* Loads the library, if there is one. Before a run's view is entered, whose files guests can change. */
void demangle_library(void);
/* The name without its parameters, for the caller to free; NULL: it is none of those, or there is no library. */
char *demangle(const char *name);

#endif
