/*
 * The noise in the lowest bits of the processor's counter. Generators of jitter entropy, such as that of AWS-LC, test
 * that the time between two reads varies, and that its differences do. The noise is a hash of the virtual time, so it
 * needs no state and does not move the clock. It is smaller than the cost of a read, so the counter still rises with
 * each one.
 *
 * arch/x86_64/vdso.inc computes the same in assembly.
 */
#ifndef ARCH_COUNTER_NOISE_H
#define ARCH_COUNTER_NOISE_H

#include <stdint.h>

#define COUNTER_NOISE_FACTOR 0x9e3779b97f4a7c15
#define COUNTER_NOISE_SHIFT 61

/* From 0 to 7 ticks. */
static inline unsigned counter_noise(uint64_t boot_ns)
{
	const uint64_t product = boot_ns * COUNTER_NOISE_FACTOR;

	return (unsigned)((product ^ product >> 32) * COUNTER_NOISE_FACTOR >> COUNTER_NOISE_SHIFT);
}

#endif
