/*
 * Divides the cost of a hunt among its parts, by what the first run shows. Costs are counts of executed syscalls:
 * unlike CPU time they keep the hunt deterministic, and unlike runs they give an expensive part fewer runs, not more
 * time.
 */
#ifndef HUNT_BUDGET_H
#define HUNT_BUDGET_H

#include <stdbool.h>
#include <stdint.h>

enum part {
	PART_EPISODES,  /* independent faults of many kinds, spread over the run */
	PART_SERIES,    /* restarts at many occurrences of one class of syscalls */
	PART_OUTAGE,    /* one fault that outlasts every timeout, or a power loss of several nodes */
	PART_MILD,      /* only what a healthy production system has */
	PART_PEERS,     /* an outage that follows the messages between targets, and restarts at rare file changes */
	PART_EXTENSION, /* the beginning of a kept run, with a fault at one of its new events */
	PART_STORAGE,   /* one or two crash states */
	PART_MESSAGES,  /* a fault at one message of a client */
	PART_THREADS,   /* switches; without fault targets, every run */
	PARTS,
};

/* What the first run shows of the system. */
struct system_traits {
	bool is_store;       /* a target syncs files, or a history is checked */
	bool is_cluster;     /* replicas exchange messages */
	bool has_own_files;  /* a history is checked, or a program that is not installed changes files */
	bool has_dependency; /* so a client library is under test */
	uint64_t calls;      /* that a run without faults executes */
};

struct budget {
	double share[PARTS];
	double spent[PARTS]; /* in runs without faults, divided by the part's share at the time */
	double usual_cost;
	bool may_raise_mild;
	uint64_t runs, stale_runs, thread_runs;
	bool threads_failed;
};

/* What a run was charged when it started. */
struct budget_ticket {
	enum part part;
	double share; /* 0: the run is in no part */
};

void budget_divide(struct budget *b, const struct system_traits *traits);
/*
 * Takes the part that is furthest below its share, and charges it one run at once, so that parallel runs differ.
 * appetite[] scales the shares, and is 0 for a part that has nothing to try. Some part must have something.
 */
struct budget_ticket budget_take(struct budget *b, const double appetite[PARTS]);

struct budget_outcome {
	double calls; /* that the run has executed; a strategy may weigh them */
	bool is_new;  /* it showed a new behaviour */
	bool failed, had_harsh_faults;
};

/* Sees every run after the first, and corrects the charge. */
void budget_settle(struct budget *b, struct budget_ticket ticket, struct budget_outcome outcome);

#endif
