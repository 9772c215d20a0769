/* The state of switches and profiles. Only tracer/switches includes this file. */
#ifndef TRACER_SYNC_STATE_H
#define TRACER_SYNC_STATE_H

#include "binary/code/code_scan.h"
#include "run/config/switch_spec.h"
#include "tracer/preempt/state.h"
#include "tracer/switches/sync.h"

/* An ELF file whose code some process has mapped. */
struct sync_file {
	struct sync_file *next;
	struct code_map *map; /* in sim.code_cache, under the first of its hard links that was mapped */
	const char *name;     /* without the directory */
	bool located;         /* the switches have been looked up in it */
	struct map sites;     /* of the profile: address -> struct profile_site */
};

/* An instruction at which switches count. Point i has the counter clock_page.switch_left[i]. */
struct point {
	const struct runtime_site *site; /* it is no instruction, and hooks count it; then `file` is NULL */
	struct sync_file *file;
	struct code_insn insn;
	unsigned window; /* code_window() */
	char *where;
	bool counting;     /* for the running thread: its counter ends in a trap */
	int64_t given;     /* the counter's value when it was loaded */
	unsigned observed; /* passes that the profile has seen */
	enum { EXEMPT_UNKNOWN, EXEMPT_YES, EXEMPT_NO, EXEMPT_BY_CALLER } exempt; /* exempt.c */
};

struct switch_state {
	struct switch_spec spec;
	uint64_t points; /* a bit for each; a source line may have several */
	int64_t seen;    /* passes so far, up to the last that is held */
	bool counting;   /* for the running thread */
	int64_t holds, held_ns;
	json_t *waits;      /* with one_in: its last holds, each as a switch */
	char *first_hold;   /* its line in the trace */
	int64_t first_ns;   /* when that was */
	int first_thread;   /* that was held, */
	long first_syscall; /* and its last syscall */
	bool exempted;      /* -no-switch has cancelled a hold */
	bool asked;         /* hooks have made a syscall to ask whether it is due */
	bool file_seen;     /* a file with the name in the spec was mapped */
	bool as_stored;     /* hooks have defined a site in its function, which has the stored digest */
	bool edited;        /* and one in a function of that name with another digest */
};

/* A point in one process. */
struct point_patch {
	uint64_t at;
	unsigned point;
	unsigned window; /* bytes that the jump to a trampoline replaces; 0: a breakpoint counts */
};

/* struct preempt_proc.sync */
struct sync_proc {
	struct point_patch patch[SWITCH_COUNTERS];
	unsigned npatches;
	struct profile_proc *profile;
	int64_t stall_end_ns; /* of the last stall of all its threads, since the start of the run */
};

/* struct preempt_state.sync */
struct sync_state {
	struct switch_state *switches;
	size_t nswitches;
	struct point points[SWITCH_COUNTERS];
	unsigned npoints;
	unsigned repass; /* sync_task.repass of the thread whose counters are loaded */
	bool replanned;  /* a branch has other switches than its snapshot */
	bool int3_only;  /* a thread may be within the bytes that a jump would replace */
	struct sync_file *files;
	struct profile *profile; /* NULL: the run has none */
	struct explain *explain; /* explain.h; NULL: the profile has another purpose */
	struct delays *delays;   /* delays.c; likewise */
	struct calm *calm;       /* calm.c; likewise */
	struct draws *draws;     /* draws.c; NULL: the run neither records nor forces any */
};

/* ---- sync.c ---- */

/* The state for s->cfg. */
struct sync_state *sync_state_new(const struct sim *s);
struct sync_proc *sync_proc_of(const struct task *t);
/* NULL if it is no ELF file. */
struct sync_file *sync_file_open(struct sim *s, const char *path);

/* ---- locate.c ---- */

/* Gives the switches their points in this file. */
void locate_switches(struct sim *s, struct sync_file *file);
/* The members of a switch at this instruction, without its passes and hold. `b` caches the function last decoded. */
json_t *locate_json(struct sync_file *file, uint64_t address, struct code_body *b);

/* ---- exempt.c ---- */

/* Whether -no-switch cancels the hold that is due. The thread is at `point`, or at no instruction if that is NULL. */
bool exempt_hold(struct sim *s, struct task *t, struct switch_state *due, struct point *point);

/* ---- delays.c ---- */

struct delays *delays_new(void);
/* Adds the members "preemptions" and "delayed_call" to the result, and frees the state. */
void delays_end(struct delays *d, json_t *result);

/* ---- calm.c ---- */

struct calm *calm_new(const json_t *options);
struct sched_node *calm_pick(struct sim *s, struct calm *c);
/* The thread has entered a syscall. */
void calm_call(struct calm *c, struct task *t);
/* Adds the members "decisions" and "steps" to the result, and frees the state. */
void calm_end(struct calm *c, json_t *result);

/* ---- draws.c ---- */

struct draws *draws_new(const json_t *forced, bool records);
void draws_mapped(struct draws *d, struct task *t, struct code_map *m, uint64_t off, uint64_t addr);
/* For a breakpoint that belongs to no switch. True: the thread runs again. False: the breakpoint is to go. */
bool draws_trap(struct sim *s, struct task *t, struct regs *r);
/* Adds the member "draws" to the result, and frees the state. */
void draws_end(struct draws *d, json_t *result);

/* ---- wake.c ---- */

/* Call it before each pick. */
void wake_end_slice(struct sim *s);
/* The scheduler has picked the thread. True: it waits for a CPU instead. */
bool wake_is_late(struct sim *s, struct task *t);
/* Ends that wait. False: it had none. */
bool wake_end_wait(struct task *t);

/* ---- switch.c ---- */

bool switch_counts_for(struct sim *s, const struct switch_state *w, const struct task *t);
/* Records the hold of a thread that is at no instruction. `location` completes "is preempted for 5ms before ". */
void switch_begin_hold(struct sim *s, struct task *t, struct switch_state *due, int64_t ns, const char *location);
/* Parks a thread that is in a ptrace stop after an access. `where` completes "is preempted for 5ms ". */
void switch_hold_after(struct sim *s, struct task *t, struct switch_state *due, const char *where);
void switch_patch(struct sim *s, struct task *t, struct sync_file *file, uint64_t off, uint64_t len, uint64_t addr);
/* Takes every patch out of the thread's process. */
void switch_unpatch(struct task *t);
/* Adds the passes since the counters were loaded to the switches. */
void switch_settle(struct sim *s);
void switch_load(struct sim *s, const struct task *t);
/* Hooks have counted down the point. Returns the switch whose hold the thread has to begin next, or NULL. */
const struct switch_state *switch_hook_due(struct sim *s, struct task *t, unsigned point);
/* Begins that hold if the thread's syscall asks for it. True: the thread is parked. */
bool switch_hook_park(struct sim *s, struct task *t);
/* Counts an arrival at a location that is no instruction. True: the thread is parked. */
bool switch_arrive(struct sim *s, struct task *t, enum switch_at at);
/* Parks the thread if its process is stalled, or if a signal has woken it during its own stall. True: it has. */
bool switch_keep_stalled(struct sim *s, struct task *t);
/* What became of each switch (engine/threads/result.h). It warns of switches that had no effect. */
json_t *switch_result(struct sim *s);

#endif
