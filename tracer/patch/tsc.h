/*
 * RDTSC and RDTSCP. The processor lets them trap (PR_SET_TSC), and the supervisor answers from the virtual clock, which costs some
 * ten microseconds. A place that is passed often, as in servers that take their time from the TSC, is therefore replaced by a short
 * jump, which is as long as the instruction, to padding between two functions near by, from there to a stub, and on to a function of
 * our vDSO that reads the clock page. No other instruction is touched, so it does not matter who branches or returns where. Where
 * there is no padding within reach, and in code without unwind tables, the instruction goes on trapping.
 */
#ifndef TRACER_TSC_H
#define TRACER_TSC_H

#include <stdbool.h>
#include <stdint.h>

struct sim;
struct task;

enum { TSC_SITES = 64 };

/* What a process has of them. */
struct tsc_sites {
	struct tsc_site {
		uint64_t at;
		uint64_t stub; /* 0: it traps */
		unsigned traps;
	} v[TSC_SITES];
	unsigned n;
};

/* The thread has trapped: was it one of these? Then it stands behind it, and waits for its turn. */
bool tsc_emulate(struct sim *s, struct task *t);

#endif
