/* The debugger's state in the supervisor. Only tracer/gdb includes this file. */
#ifndef TRACER_GDB_STATE_H
#define TRACER_GDB_STATE_H

#include "run/debug_link.h"
#include "tracer/core/sim.h"
#include "tracer/patch/insn.h"

enum { CODE_BEFORE = 11, CODE_AROUND = 24 };

struct point {
	struct debug_point def;
	bool on;       /* it applies to the current time slice */
	uint64_t hits; /* since the time slice began or the plan came */
	/* A breakpoint: */
	bool checked; /* `trap_at` holds as long as the bytes around the address are `code` */
	unsigned char code[CODE_AROUND];
	uint64_t trap_at; /* where its int3 belongs; 0: nowhere */
	bool inserted;
	/* A watchpoint: */
	unsigned char *value; /* as last seen */
	bool readable, touched;
	unsigned registers; /* its requests for debug registers, a bit for each */
};

struct thread_record {
	uint64_t slice, earlier_slice; /* its last two time slices; 0: none since exec */
	unsigned execs;
};

/* The process that gdb sees. */
struct followed {
	struct proc *proc; /* NULL: none at present */
	unsigned execs;
	int mem; /* its /proc/PID/mem */
	char exe[PATH_MAX];
	uint64_t program;
	bool anchored; /* debug_target.pid has been followed */
	int first_pid; /* that a successor can have */
	int exit_status;
};

/* The time slice of a thread of that process. */
struct slice {
	struct task *task; /* NULL: none is under way */
	struct insns code;
	uint64_t pc;             /* of the instruction that is being executed */
	bool announced;          /* the thread's arrival at pc has been reported */
	bool on_island;          /* the thread is between a patched RDTSC and its trampoline */
	bool watch_due;          /* a watchpoint has trapped, and the thread steps on to where that can be reported */
	bool running;            /* freely, with traps installed */
	bool breaking_in;        /* Ctrl-C stops it at the next instruction */
	uint64_t steps, signals; /* since it began or the plan came */
};

struct gdb {
	struct sim *sim;
	struct run_config cfg; /* sim.cfg points here */
	int link;
	bool quit;
	bool has_stopped; /* gdb may have changed the process since */
	uint64_t moment;
	uint64_t last_slice; /* of the followed process */
	int last_tid;
	struct map threads; /* guest tid -> struct thread_record */
	struct followed followed;
	struct slice slice;

	struct debug_plan plan;
	struct point *points; /* the plan's, and one more for the current leg */
	struct debug_leg *legs;
	uint32_t leg;
	uint64_t leg_progress;
	bool at_arrival; /* the last event was an arrival at an instruction */
	bool step_begun;
	struct map trail_counts; /* address -> arrivals */
	struct debug_stop stop;

	int polled_tick, interrupt_tick;
	bool interrupted;
};

/* follow.c */
struct proc *follow_choose(struct gdb *g);
/* The process is about to end. The session starts here if it finds no process at the end of the run. */
void follow_note_end(struct gdb *g, const struct proc *p);
void follow_adopt(struct gdb *g, struct proc *p);
/* Notices exec and restarts. `running`: the process that ran last or runs next, or NULL. True: another program. */
bool follow_update(struct gdb *g, struct proc *running);
void follow_drop(struct gdb *g);
struct task *follow_task(const struct gdb *g, int tid); /* 0: the first thread. NULL: there is none */
void follow_list_processes(const struct gdb *g, struct buf *out);
struct thread_record *follow_record(struct gdb *g, const struct task *t);

/* events.c */
void event_arrival(struct gdb *g, const struct regs *r);
void event_executed(struct gdb *g, bool check_watchpoints);
void events_load_plan(struct gdb *g, const struct buf *data);
bool events_need_steps(const struct gdb *g);
/* Whether the thread is on its way to a counted position, which the watchdog must not cut short. */
bool events_counting(const struct gdb *g);
void events_poll_interrupt(struct gdb *g);

/* execute.c */
void execute_begin(struct gdb *g, struct task *t);

/* address.c */
/* The program's address of the instruction at pc. 0: the instruction is simrun's. */
uint64_t address_in_program(const struct task *t, uint64_t pc);
/* Whether `i`, at pc, only stands in for the program's instruction. */
bool address_is_patch(const struct task *t, uint64_t pc, const struct insn *i);
/* Where the program's instruction executes. 0: nowhere. */
uint64_t address_executed(const struct task *t, uint64_t address);

/* traps.c */
struct debug_code traps_code_at(const struct gdb *g, uint64_t address);
bool traps_any(const struct gdb *g);
void traps_insert_breakpoints(struct gdb *g, const struct task *t, uint64_t except);
/* Returns whether one of them was at `address`. */
bool traps_remove_breakpoints(struct gdb *g, const struct task *t, uint64_t address);
void traps_mappings_changed(struct gdb *g);
/* False: too few debug registers are free. */
bool traps_load_watchpoints(struct gdb *g);
/* `hits`: the requests that have trapped. */
void traps_unload_watchpoints(struct gdb *g, unsigned hits);
void traps_note_accesses(struct gdb *g, const struct insn *i, const struct regs *r);
/* Whether the watchpoint has triggered since the last call. */
bool traps_watch_triggered(struct gdb *g, struct point *p);

/* condition.c */
bool condition_holds(const struct gdb *g, const struct debug_point *p, const struct regs *r);

/* serve.c: answers requests until a plan comes or the session ends. */
void serve_requests(struct gdb *g);
void serve_send_stop(struct gdb *g);

/* call.c */
void call_run(struct gdb *g, struct task *t);

#endif
