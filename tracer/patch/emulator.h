/*
 * Programs that do not run what they map, but translate it: valgrind. They must find the code of a file as it is, since a trap
 * that stands in it (hwrand.h, count.h) would be one of their guest's, whom nobody answers. What the translation executes in place
 * of RDRAND, CPUID and the like stands in the emulator's own code, which is treated as that of any program.
 */
#ifndef TRACER_EMULATOR_H
#define TRACER_EMULATOR_H

#include <stdbool.h>

struct task;

/* This file is being mapped executable: for an emulator? */
bool emulator_maps(struct task *t, int host_fd);

#endif
