/*
 * Changes the plan of a run that is under way, for a branch of a snapshot. A journal of the syscalls, lines and events
 * so far gives each new entry the counts that it would have had, or shows that it would have fired.
 */
#ifndef TRACER_FAULT_FAULT_JOURNAL_H
#define TRACER_FAULT_FAULT_JOURNAL_H

#include "run/branch.h"

struct call;
struct fault;
struct fault_config;
struct faults;
struct node;
struct sim;

/* ---- fault_journal.c ---- */

/*
 * Starts recording the run's syscalls, lines and events, so that a branch of a snapshot can add faults to the plan
 * later. Call it before the first step. It does nothing in a run without faults.
 */
void fault_journal_begin(struct sim *s);
/* Stops recording syscalls, lines and events. After that, no branch of a snapshot can change the plan. */
void fault_journal_end(struct sim *s);
/* Records a syscall, so that the trigger of a fault that is added to the plan later can still count it. */
void fault_journal_call(struct faults *fs, struct call *c);
/*
 * Records a line of output, or with `is_event` an event's name, so that the trigger of a fault that is added to the
 * plan later can still count it. `path` is the line's log file, or NULL.
 */
void fault_journal_text(struct faults *fs, const struct node *n, const char *path, const char *text, bool is_event);
/*
 * Sets f->seen or f->cues of a new fault to the count that it would have if it had been in the plan from the start.
 * Returns false if the record of earlier syscalls, lines and events lacks the information.
 */
bool fault_journal_count(const struct faults *fs, struct fault *f);
/* Passes all lines recorded so far to the last() selectors, so that newly added selectors know their node. */
void fault_journal_show_lines(struct faults *fs);
bool fault_journal_has_all_lines(const struct faults *fs);

/* ---- fault_replan.c ---- */

/* The smallest syscall count and the earliest time at which a trigger would not have fired yet. */
struct replan_from {
	uint64_t syscall;
	int64_t time_ns; /* since the run's start */
};

/*
 * Returns BRANCH_STARTS if a run with `plan` would have been identical to this run so far, and otherwise the reason why
 * it cannot branch from here. Call it between two scheduling steps. It changes nothing.
 */
enum branch_answer fault_replan_check(struct sim *s, const struct fault_config *plan, struct replan_from from);
/* Replaces the run's plan, as if the run had had `plan` from its start. fault_replan_check() must have accepted it. */
void fault_replan(struct sim *s, const struct fault_config *plan);
bool fault_any_fired(const struct sim *s);

#endif
