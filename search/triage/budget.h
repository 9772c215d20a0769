/* How a hunt divides its time between searching and explaining. */
#ifndef SEARCH_TRIAGE_BUDGET_H
#define SEARCH_TRIAGE_BUDGET_H

#include <stdbool.h>
#include <stdint.h>

/* Where a hunt stands while it explains a failure. */
struct explaining {
	int64_t for_ms;   /* of the hunt; 0: no limit, and then no answer depends on a time */
	int64_t began_ms; /* the hunt's time when this explanation began, */
	int64_t spent_ms; /* and what it has taken since */
	uint64_t runs;
	uint64_t chain_calls; /* the syscalls of the failed run, if that has a chain of faults */
	int64_t chain_ms;     /* the wall-clock time of that run */
	uint64_t waiting;     /* failures with other new symptoms */
	bool is_first;        /* of its symptom */
	bool needs_posix;     /* as far as is known */
	bool holds_search;    /* the search has more to do, and cannot do it meanwhile */
	bool may_overrun;     /* it decides the exit status, or for_ms is only a slice of the command's time */
};

/* When a hunt stops explaining, counted from its start. */
int64_t budget_deadline_ms(int64_t for_ms);
/* Whether shrinking may start a further run. Those that name the cause are made until the deadline. */
bool budget_may_explain(const struct explaining *x);
/* Whether it is to go on later instead, after SEARCH_RUNS_BETWEEN runs of the search or near the end. */
bool budget_postpones_explaining(const struct explaining *x);
enum { SEARCH_RUNS_BETWEEN = 100 };
/* Whether the hunt is that near its end. */
bool budget_is_ending(int64_t for_ms, int64_t elapsed_ms);
/* Whether shrinking may start a run that only improves a number. */
bool budget_may_polish(const struct explaining *x);
/* Whether the time is enough to take up a find again whose shrinking had to yield. */
bool budget_may_resume(int64_t left_ms, int64_t run_ms);
/* The runs that are left for polish and for better counts, if the search makes `planned` and triage has made `made`. */
uint64_t budget_optional_runs(uint64_t planned, uint64_t made);
/* A shrink stops polishing after so many runs. Each executes about `run_calls` syscalls; 0: that does not matter. */
uint64_t budget_polishing_runs(uint64_t optional, uint64_t run_calls);
/* Whether triage, which has taken `spent_ms` so far, has time for a symptom that already has a find. */
bool budget_may_revisit(int64_t for_ms, int64_t elapsed_ms, int64_t spent_ms);

#endif
