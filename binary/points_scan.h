/* Finds the places of an ELF file for preemption points: see tracer/preempt/points.h. */
#ifndef BINARY_POINTS_SCAN_H
#define BINARY_POINTS_SCAN_H

#include "base/rng.h"
#include "binary/memo.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct symbols;

enum { POINTS_MAX = 1024 };

enum {
	POINTS_AT_ACCESSES = 1,
	/* Zeros pad a section, and decode as instructions that can reach into the next one. Old runs decode them. */
	POINTS_SKIP_ZEROS = 2,
};

/* Places in a file, as offsets, sorted. */
struct point_places {
	uint64_t at[POINTS_MAX];
	size_t n;
};

/*
 * Those of the functions around one that is drawn, mostly of main: where they begin, heads of loops, and, if asked for, what
 * loads or stores memory other than the stack. They are added to what *out has. Which there are is kept for other runs
 * under the file's digest; the names are read only if no run has needed them before.
 */
void points_scan(struct symbols *names, struct memo_digest digest, unsigned around, unsigned flags, struct rng *r,
		 struct point_places *out);

#endif
