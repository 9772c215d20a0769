/* What the thread profiles of one program have shown (tracer/switches/profile.h), merged, and what a search has tried.
 */
#ifndef RUN_THREADS_KNOWLEDGE_H
#define RUN_THREADS_KNOWLEDGE_H

#include "base/map.h"
#include "run/config/switch_spec.h"

#include <jansson.h>

/* From the most promising location for a switch to the least. */
enum site_class {
	SITE_OWN_CONFLICT,     /* in the code under test or on a shared mapping, and in conflict with another thread */
	SITE_OWN_SYNC,         /* its other atomic operations, calls of libraries, and accesses to shared memory */
	SITE_LIBRARY_CONFLICT, /* in a library that the code under test called */
	SITE_OWN_OTHER,
	SITE_LIBRARY_OTHER,
	SITE_CLASSES,
};

struct thread_passes {
	int thread;
	unsigned passes;
};

/*
 * A site keeps no part of its profile's JSON tree. Those parts would be scattered over a large heap, of which every
 * snapshot would soon have its own copy.
 */
struct known_site {
	char *place; /* JSON text of a switch without its passes and hold */
	bool is_native, is_plain_access;
	struct thread_passes *threads;
	size_t nthreads;
	enum site_class cls;
	int64_t from_ns; /* the passes were counted from then on */
	unsigned passes, actors;
	bool capped; /* there were more passes */
	struct known_site *successor;
	size_t index;
	unsigned tries, full_tries; /* the second: those that held all passes */
	bool used;                  /* some run had a switch there */
};

struct known_pass {
	struct known_site *site;
	int thread; /* 0: `pass` counts the passes of all threads */
	unsigned pass;
};

/* The run in which something was seen. The same seed and CPUs lead to the same passes. */
struct sighting {
	uint64_t seed;
	unsigned cpus;
};

struct known_conflict {
	struct known_pass first, second;
	int64_t gap_ns;
	struct sighting seen;
	bool reversed; /* the other order was seen too */
	unsigned tries;
};

enum { KNOWN_CYCLE_MAX = 12 };
struct known_cycle {
	struct known_pass at[KNOWN_CYCLE_MAX]; /* where each thread takes its second lock */
	size_t n;
	struct sighting seen;
	unsigned tries;
};

/* A thread or goroutine. The place at which it starts identifies it in other runs. */
enum { KNOWN_ACTORS_MAX = 64 };
struct known_actor {
	struct known_pass start;   /* holding it there delays no start of another actor */
	struct known_site **sites; /* where it was in conflict with others */
	size_t nsites;
	unsigned passes; /* of those sites, in one run */
	unsigned tries;
};

struct thread_knowledge {
	struct known_site **sites;
	size_t nsites;
	struct known_conflict **conflicts;
	size_t nconflicts;
	struct known_cycle **cycles;
	size_t ncycles;
	struct known_actor actors[KNOWN_ACTORS_MAX];
	size_t nactors;
	struct map site_keys, conflict_keys, cycle_keys;
	uint64_t arrivals[SWITCH_AT_STEP + 1]; /* of one run, at the locations that are no instructions */
	unsigned arrival_tries[SWITCH_AT_STEP + 1];
	bool goroutines, generated, shared_mappings;
	unsigned profiles, picks;
};

/* Adds the member "profile" of threads_result(). Returns the number of new orders of conflicting accesses and of locks.
 */
size_t knowledge_add(struct thread_knowledge *k, const json_t *profile, struct sighting seen);
void knowledge_clear(struct thread_knowledge *k);

#endif
