/* The state of binary patching. Only tracer/patch, tracer/preempt, tracer/switches and tracer/gdb include this file. */
#ifndef TRACER_PATCH_STATE_H
#define TRACER_PATCH_STATE_H

#include "tracer/core/sim.h"
#include "tracer/patch/detour.h"
#include "tracer/patch/edges.h"
#include "tracer/patch/hwrand.h"
#include "tracer/patch/trap.h"
#include "tracer/patch/tsc.h"

/* struct sim.patch */
struct patch_state {
	const struct trap_handlers *handlers;
	struct map hwrand_files;     /* file -> struct hwrand_sites, see hwrand.c */
	struct map line_programs;    /* file -> struct line_program, see line_coverage.c */
	struct edges edges;          /* of instrumented programs */
};

/* struct hostproc.patch */
struct patch_proc {
	struct patch_table *table; /* of its address space */
	const struct covered_mapping *covered; /* the latest; see line_coverage.c */
	bool emulates;           /* what it maps it translates: emulator.h */
	uint64_t edge_bytes;     /* where the bytes of edges.h are mapped; 0: nowhere */
	struct detour edge;      /* and the function that counts them, which is one for all */
	struct tsc_sites tsc;    /* places that read the TSC */
	struct detours detours;  /* of the counting sites */
	struct stub_range {
		uint64_t lo, hi;
		const struct detour *v; /* one for each STUB_SIZE bytes; NULL: the process has no such range */
	} point_stubs;           /* of the counting points */
};

/*
 * In older runs, meters are off beside -preempt, switches and profiles, and watchpoints beside other debug registers.
 * A profile's breakpoints end single-stepping there.
 */
static inline bool patches_cooperate(const struct sim *s)
{
	return run_has(s->cfg, BEHAVIOUR_ONE_RULE_FOR_BUSY_LOOPS);
}

static inline struct patch_proc *task_patch(const struct task *t)
{
	return proc_host(t->thread->proc)->patch;
}

#endif
