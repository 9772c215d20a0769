/* Checking linearizability (or another order) part by part: monitors, then search within the budget; results. */
#ifndef CHECKER_LINEAR_H
#define CHECKER_LINEAR_H

#include "checker/monitor/monitor.h"
#include "checker/search/parts.h"

/* Default budget: about half a minute of visiting configurations on a machine of today. */
#define DEFAULT_CONFIGS 40000000ull
#define DEFAULT_MEMORY (1ull << 30)
enum { MAX_JOBS = 16 };

struct linear_options {
	uint64_t configs; /* for the whole history; 0: what is worth about half a minute */
	size_t memory;
	unsigned jobs;
	bool (*expired)(void *arg);
	void *arg;
	void (*searching)(void *arg, uint32_t keys); /* before a search that may take long, of so many keys; NULL */
	bool explain; /* reasons, minimal histories, prefixes */
};

/* One part's result. Operations are lops of `part`. */
struct part_result {
	const struct part *part;
	enum verdict verdict;
	bool by_monitor, out_of_memory, out_of_time;
	uint64_t visited;
	uint32_t *order, norder; /* verified witness */
	uint32_t left;           /* undecided: operations that the longest attempt left out */
	uint32_t reached;        /* as in struct found */
	/* Violations: */
	struct reason why;
	struct buf words;        /* the reason */
	uint32_t *core, ncore;   /* a failing sub-history from which nothing can be left out */
	bool core_unsure;        /* the budget ended before that was certain */
	uint32_t prefix;         /* operations invoked in the longest linearizable prefix */
	bool prefix_unsure;      /* it may be shorter: some prefix could not be decided */
	uint32_t prefix_line;    /* line of the event with which it fails; 0: not found */
	uint32_t *partial, npartial; /* longest partial linearization: of the failing prefix, or that was found when undecided */
	bool partial_longest;    /* without prefix_line `partial` is the prefix: it is certain that none is longer */
};

struct linear_result {
	enum verdict verdict;
	struct part_result *part;
	uint32_t n, nbad, nundecided;
	uint64_t visited;
	/* An order that is not local to a key: the result for all keys together. */
	bool global;
	struct part all;
	struct part_result whole;
};

void linear_check(const struct parts *ps, const struct linear_options *opt, struct linear_result *r);
/* Reasons for the violations, when opt asks for them. */
void linear_explain(const struct linear_options *opt, struct linear_result *r);
void linear_clear(struct linear_result *r);

/* One part: monitor, then search; a claimed order is verified, or it is a bug of ours. */
void decide(const struct part *p, const struct limits *lim, struct found *f, struct reason *why, bool *by_monitor);

#endif
