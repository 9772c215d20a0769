/* For the freestanding code that runs inside guests. Stored runs depend on the instructions that these macros give. */
#ifndef ARCH_GUEST_H
#define ARCH_GUEST_H

#ifdef __x86_64__
#include "arch/x86_64/guest.h"
#else
#include "arch/aarch64/guest.h"
#endif

#endif
