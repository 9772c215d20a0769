/*
 * Edges of instrumented programs: which of them a run has passed.
 *
 * clang's -fsanitize-coverage=trace-pc-guard gives each edge of the control flow a guard, a number in memory, and calls a function
 * with it. The sanitizers' runtime defines that function weakly, to be replaced by who counts; so does sdk/c/simrun.c. Where it is
 * weak simrun puts a jump to its own in its place (hwrand.h), of the vDSO: that sets one byte, in memory which all guests share with
 * the supervisor, counts down as a counting point does (preempt.h), and makes no call: about 3 ns. Who defines it himself keeps it.
 */
#ifndef TRACER_EDGES_H
#define TRACER_EDGES_H

#include "tracer/core/call.h"

#include <stddef.h>
#include <stdint.h>

struct sim;
struct hwrand_sites;

enum {
	EDGES_MAX = 1 << 24, /* of all files of a run: a browser has some millions */
	EDGES_JUMP = 12,     /* what a function must hold to be replaced */
};

struct edges {
	unsigned char *bytes; /* one for each edge; NULL: no program of the run has any */
	uint32_t used;
	struct edge_file {
		char *name;
		uint32_t first, n; /* bytes[first + 1] to [first + n]; instrumentors that count from 0 begin at [first] */
	} *v;
	size_t n;
};

/* Adds the functions of an instrumented file that are to be replaced. Pure. */
void edges_scan(const unsigned char *elf, size_t size, struct hwrand_sites *out);
/* In the entry stop of an OBSERVE call: the caller has n edges more, of the file `name`; answers it (SIMRUN_NR_EDGES). */
struct verdict edges_add(struct call *c, const char *name, uint32_t n);
/* At the end: into the run's hash, and its result as edges_seen.h reads it. */
void edges_result(struct sim *s);

#endif
