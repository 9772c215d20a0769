/*
 * Fixed addresses on a host that refuses personality(ADDR_NO_RANDOMIZE). The kernel places a new mapping in the highest
 * gap below a random base. So after each exec the supervisor fills all space in which that base can lie, and moves what
 * exec has mapped (sys/proc/exec_layout.h). Guests do not see the filler.
 *
 * The program, its heap and its stack get the addresses that they have without randomization. All other mappings lie
 * lower by the filler's size, which leaves their low 36 bits alone. Hash tables of pointers therefore mostly keep their
 * order, and most runs have the same hash in every layout.
 */
#ifndef TRACER_CORE_LAYOUT_H
#define TRACER_CORE_LAYOUT_H

#include "arch/arch.h"
#include "arch/linux.h"
#include "run/run.h"

#define LAYOUT_END arch_stack_top()

enum { LAYOUT_LOWER_BITS = 40 };

/*
 * The base varies by 2^vm.mmap_rnd_bits pages, and by 16 GiB for the stack. LAYOUT_LOWER covers the usual 28
 * bits, and stays in the range that ThreadSanitizer expects. LAYOUT_LOWEST covers the greatest value.
 */
static inline uint64_t layout_filler_size(enum address_layout layout)
{
	const unsigned bits = layout == LAYOUT_LOWER ? LAYOUT_LOWER_BITS : arch_linux.random_base_bits;

	return layout == LAYOUT_KERNEL ? 0 : (UINT64_C(1) << bits) + (UINT64_C(1) << 36);
}

/* The base without randomization, for this RLIMIT_STACK: mmap_base() in arch/x86/mm/mmap.c and mm/util.c. */
static inline uint64_t layout_base(uint64_t stack_limit)
{
	const uint64_t guard = UINT64_C(256) * ARCH_PAGE, least = 128 << 20, most = LAYOUT_END / 6 * 5;
	const uint64_t gap = stack_limit > most - guard    ? most
			     : stack_limit < least - guard ? least
							   : stack_limit + guard;

	return arch_page_up(LAYOUT_END - gap);
}

#endif
