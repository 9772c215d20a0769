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

/* Starts the journal, before the first step. Does nothing in a run without faults. */
void fault_journal_begin(struct sim *s);
/* Ends it: the plan can no longer change. */
void fault_journal_end(struct sim *s);
void fault_journal_call(struct faults *fs, struct call *c);
/* A line, written to the file `path` unless that is NULL; or with `is_event` the name of an event. */
void fault_journal_text(struct faults *fs, const struct node *n, const char *path, const char *text, bool is_event);
/* Sets f->seen or f->cues of a fault that was not part of the run. False if the journal cannot tell. */
bool fault_journal_count(const struct faults *fs, struct fault *f);
/* Shows the lines so far to the last() selectors. */
void fault_journal_show_lines(struct faults *fs);
bool fault_journal_has_all_lines(const struct faults *fs);

/* ---- fault_replan.c ---- */

/* The earliest triggers that no step so far would have fired. */
struct replan_from {
	uint64_t syscall;
	int64_t time_ns; /* since the run's start */
};

/* Whether a run with `plan` would have been this run until now. It is called between two steps, and changes nothing. */
enum branch_answer fault_replan_check(struct sim *s, const struct fault_config *plan, struct replan_from from);
/* Puts the engine into the state that it would have with a plan that has passed the check. */
void fault_replan(struct sim *s, const struct fault_config *plan);
bool fault_any_fired(const struct sim *s);

#endif
