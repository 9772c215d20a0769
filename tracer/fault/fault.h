/*
 * Faults that a run injects: the engine and its hooks. What can be injected is in fault_kinds.c. (Signals that the processor
 * raises are another matter: fault.c.)
 *
 * Faults start at virtual times or at calls (occurrences), end by timers, and are decided by streams of their own, one for
 * each fault: taking one out of a plan moves nothing else.
 */
#ifndef TRACER_FAULT_H
#define TRACER_FAULT_H

#include "base/buf.h"
#include "base/err.h"
#include "tracer/core/call.h"
#include "run/config/fault_config.h"

#include <stdbool.h>
#include <stdint.h>

struct sim;
struct node;
struct strvec;
struct faults;
struct load_change;

/* Before the filter is built: decides what this seed injects. s->faults stays NULL when that is nothing. 0 or -1. */
int faults_init(struct sim *s, struct err *e);
/* When the simulated kernel is there. */
void faults_begin(struct sim *s);
/* Calls that the filter must not leave to the kernel alone; NULL: none. */
const struct callset *faults_notify(const struct sim *s);
/* Those of them that cost virtual time and enter the hash even if no fault fires: only in runs and plans of 0.1.0. */
const struct callset *faults_counted(const struct sim *s);
/* See sim_hooks.silent_call. It has no side effect if it returns false. */
bool fault_silent_call(struct sim *s, struct task *t);

/* ---- phases ---- */

enum fault_phase {
	PHASE_SETUP,    /* none yet */
	PHASE_FAULTS,
	PHASE_RECOVERY, /* all is healed, crashed nodes come back at once, and nothing more is injected */
	PHASE_FINALLY,  /* likewise, for the programs that check the end */
};
void fault_phase(struct sim *s, enum fault_phase p);
/* Fires the faults that wait for the end of set-up. fault_phase() includes this. */
void fault_setup_ends(struct sim *s);
/*
 * Just before recovery or a quiet period: the faults of event=faults_end become due. They start before any thread runs,
 * and end at once, so they take no time from what follows. Returns false if no fault could have started anyway.
 */
bool fault_last_chance(struct sim *s);
/* Nothing starts for so long, and what is under way ends; nodes that are down come back when they would have. */
void fault_quiet(struct sim *s, int64_t for_ns);
/* Returns the time until the last node restarts that a fault with quiet=wait keeps down, or 0 if there is none. */
int64_t fault_quiet_delay_ns(const struct sim *s);
/* Takes part or not, whatever the configuration says: workloads and programs that check the end do not. Of the kinds in
 * `unlike` it is the other way round. */
void fault_exempt(struct sim *s, struct node *n, bool exempt, const struct strvec *unlike);
/* If the fault `resolve` has hit the syscall, replaces its `path`, /etc/hosts, by that of a file without the other nodes. */
void fault_hosts_path(struct call *c, char *path, size_t size);
/* A site of the guest's own code asks whether to misbehave. */
bool fault_buggify(struct sim *s, struct node *n, const char *site);

/* The time by which entries of the kind longer-load lengthen a generated workload. Each counts in one call only. */
int64_t fault_take_longer_load(struct sim *s);
/* The same for other-load. */
struct load_change fault_take_other_load(struct sim *s);

/* ---- hooks ---- */

void fault_node_up(struct sim *s, struct node *n);   /* for the first time, or anew by the script */
/* A node that comes up next has listened since this time, so the first random faults count from then. VCLOCK_NEVER: none has. */
void fault_draw_since(struct sim *s, int64_t since_ns);
void fault_node_down(struct sim *s, struct node *n); /* its root ended, because a fault asked for it */
void fault_node_over(struct sim *s, struct node *n); /* for good */
/* A thread of it is about to run, though its machine sleeps: it was started meanwhile. The machine wakes. */
void fault_node_woken(struct sim *s, struct node *n);
/* A node has printed a line, or has written it to the file `path` (NULL for its output). */
void fault_line(struct sim *s, struct node *n, const char *path, const char *line);
/* A node has sent an SDK event. */
void fault_event(struct sim *s, struct node *n, const char *name);
/* The loop: when the next fault starts (VCLOCK_NEVER: none), and starting those that are due. */
int64_t fault_next(const struct sim *s);
void fault_fire(struct sim *s);
/* Whether the plan has a fault that starts at a known time. Random faults do not count: they never end. */
bool fault_is_planned(const struct sim *s);
/* False if the faults that were active since then have only changed the timing. */
bool fault_may_have_lost_message(const struct sim *s, int64_t since_ns);
/* Whether a fault that has had an effect is not over yet. */
bool fault_any_in_effect(const struct sim *s);
/* Returns when a fault last began or ended: 0 if none has fired, and VCLOCK_NEVER while one is in effect. */
int64_t fault_calm_since_ns(const struct sim *s);
/* How many timers only end an active fault or change its state. Those that restart a node do not count. */
size_t fault_window_timers(const struct sim *s);

/* A call is about to be performed for the first time. */
enum fault_says { FAULT_GOES_ON, FAULT_ANSWERED /* by c->fault.answer */, FAULT_PUT_ASIDE /* to be tried again */ };
enum fault_says fault_before(struct call *c);
/* c->fault.interrupt, and its handler says that it must wait, with this answer to an interruption. False: it cannot be
 * interrupted, and is to be tried again. */
bool fault_interrupts(struct call *c, int64_t answer);
/* A synchronous write has its data in the page cache. True: a fault is due first, and the syscall will be retried. */
bool fault_before_sync(struct call *c);
/* It is done; the guest does not know yet. */
void fault_after(struct call *c, int64_t result);
/* How much longer a call of this process takes. */
int64_t fault_slowness(struct sim *s, const struct proc *p);
/* See kern.defers_deadline. */
bool fault_defers_deadline(struct kern *k, struct thread *t);
/* A timeout of this length expires. By how much late-timer postpones it; 0: it does not. */
int64_t fault_timer_lateness(struct sim *s, const struct proc *p, int64_t timeout_ns);
/* The process waits for input from a socket, which a dependency does when it is up. */
void dependency_waits(const struct proc *p);

/* ---- report ---- */

/* The plan as applied: a JSON object. */
void fault_plan_json(const struct sim *s, struct buf *out);
/* The same, typed. Overwrites *plan. */
void fault_applied_plan(const struct sim *s, struct plan *plan);
/* Returns whether the run has had a node that random faults can hit. */
bool fault_has_targets(struct sim *s);
/* A line for each exempt name that no node had, and for each fault that somebody wrote and that had no effect. */
void fault_warnings(const struct sim *s, struct buf *warnings);
/* Adds a hint if the driver has failed without repeating a request that a fault left unanswered. */
void fault_hint_retry(struct sim *s);
/* After that: sets run_result.out_of_patience and .latest. */
void fault_note_patience(struct sim *s);
/* "KIND applied effective" lines, one for each kind that was applied, and the names of those without effect. */
void fault_summary(const struct sim *s, struct buf *kinds, struct buf *idle);

/* The transfer of a syscall for which a fault has set bad_write or bad_read: see disk_ops.h. */
struct realfile;
int64_t fault_bad_pwrite(struct call *c, struct realfile *rf, const void *buf, size_t len, int64_t pos);
/* Fails the sync of a synchronous write that has call_fault.dsync_fails, and returns the errno. `flags` are those of the open file. */
int fault_fail_dsync(struct call *c, struct realfile *rf, int flags, uint64_t pos, uint64_t n);
/* Fails a fallocate that has reserved the bytes of call_fault.cap, and returns the errno. */
int fault_fail_fallocate(struct call *c);
void fault_spoil_read(struct call *c, struct realfile *rf, void *buf, size_t len, int64_t pos);

/* A test runner asks for its tests, and the pass begins (run/after_loading.h). */
void reseed_after_loading(struct sim *s);

#endif
