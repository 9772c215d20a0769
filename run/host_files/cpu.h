/* What CPUID and the auxiliary vector tell a program about the processor. */
#ifndef RUN_INPUTS_CPU_H
#define RUN_INPUTS_CPU_H

#include "base/buf.h"

#include <stdbool.h>
#include <stdint.h>

enum { CPU_LEAVES_MAX = 192 };

struct cpu_leaf {
	uint32_t leaf, subleaf;
	uint32_t reg[4]; /* eax, ebx, ecx, edx */
};

struct cpu_record {
	uint64_t xcr0;
	uint64_t hwcap, hwcap2, min_signal_stack; /* AT_HWCAP, AT_HWCAP2, AT_MINSIGSTKSZ */
	unsigned n;
	struct cpu_leaf leaf[CPU_LEAVES_MAX]; /* those that are not all zero */
};

/* This processor, without the numbers that tell its cores apart. The first call executes CPUID. */
const struct cpu_record *cpu_of_host(void);
/* The registers after CPUID on the recorded processor. */
void cpu_query(const struct cpu_record *cpu, uint32_t leaf, uint32_t subleaf, uint32_t reg[4]);
/* Appends the names of the instruction set extensions that `a` has and `b` lacks. Returns their number. */
unsigned cpu_features_beyond(const struct cpu_record *a, const struct cpu_record *b, struct buf *names);
bool cpu_features_differ(const struct cpu_record *a, const struct cpu_record *b);
/* False for leaves that a record never has, such as a hypervisor's. */
bool cpu_records_leaf(uint32_t leaf);
/*
 * Fills *shown with what a replay on this host presents of `recorded`. True if that includes CPUID, which needs CPUID
 * faulting and every recorded feature; it is also left alone if the features are the same.
 */
bool cpu_presented(const struct cpu_record *recorded, struct cpu_record *shown);
/* Appends the brand string. */
void cpu_name(const struct cpu_record *cpu, struct buf *out);

#endif
