/* The constants of the architecture that simrun is compiled for. It includes no Linux header. */
#ifndef ARCH_ARCH_H
#define ARCH_ARCH_H

#include <stdint.h>

#if defined(__x86_64__)
#include "arch/x86_64/abi.h"
#elif defined(__aarch64__)
#include "arch/aarch64/abi.h"
#else
#error "simrun does not support this architecture"
#endif

/* Every page size is a multiple of this. */
#define ARCH_PAGE_MIN 4096

static inline uint64_t arch_page_up(uint64_t n)
{
	return (n + ARCH_PAGE - 1) & -(uint64_t)ARCH_PAGE;
}

#endif
