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

/* explain.c; spent: of the budget that the keys share, 0 at first. */
void explain(struct part_result *r, const struct linear_options *opt, uint64_t *spent);
/* words.c */
void put_in_words(const struct part *p, const struct reason *why, struct buf *b);
/* "B's read (line 16)" */
void lop_name(const struct part *p, uint32_t l, struct buf *b);
/* op, what it did: "B's read (line 16) returned 2" */
void lop_clause(const struct part *p, uint32_t l, struct buf *b);
/* blocked.c: for the smallest failing history of a search: which operations no order lets happen, and what they met. False: it is
 * too large. */
bool blocked_in_words(const struct part *p, struct reason *why, struct buf *b);
/* plain.c: the read fails for a reason that takes no search: then `keep` has the few operations that show it. */
bool plainly_stale(const struct part *p, bool *keep, uint32_t read, struct reason *why);
/* The smallest failing history of a search, if it is one of the plain kinds. */
/* all: what p is a part of; thinned: without some of equal elements, so that it says nothing how often one was put in */
bool taken_too_often(const struct part *p, const struct part *all, bool thinned, struct buf *b);
/* A counter's sum that no order gives, a set that lacks what had been added before. */
bool plainly_wrong_read(const struct part *p, struct reason *why);
/* What a counter can be at a read, by the additions alone. */
void counter_bounds(const struct part *p, uint32_t read, int64_t *lo, int64_t *hi);
bool held_by_many(const struct part *p, struct buf *b);
/* A read that shows what `later` appended before what `earlier` had; NEVER: none. */
uint32_t shown_reversed(const struct part *p, uint32_t earlier, uint32_t later);
void describe_lop(const struct part *p, uint32_t l, struct buf *b);
const struct op *op_of_lop(const struct part *p, uint32_t l);

/* The operations for which keep[i] holds, as a part; words and history are shared. */
void part_sub(struct part *sub, const struct part *p, const bool *keep, uint32_t *map);
void part_sub_clear(struct part *sub);

#endif
