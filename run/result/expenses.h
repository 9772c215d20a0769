/* Where the real time of a run went, as far as the user can change it. No choice of a search may depend on it. */
#ifndef RUN_RESULT_EXPENSES_H
#define RUN_RESULT_EXPENSES_H

#include <stdint.h>

/* Caches that a runtime fills as it loads code. A run's writes vanish, so every start-up fills a cold one again. */
enum code_cache_kind { CACHE_PYTHON, CACHE_JEST, CACHE_KINDS };

struct expense {
	char name[200];
	uint64_t count;
	int64_t ns;
};

/* A branch counts from its snapshot on. */
struct expenses {
	int64_t total_ns;
	struct expense program;            /* the processes of the most expensive program that starts many times */
	struct expense cache[CACHE_KINDS]; /* the misses; the name is the folder above the most expensive one's cache */
};

#endif
