/* One run: everything that belongs to it. There are no other globals but the flags that signal handlers set. */
#ifndef TRACER_SIM_H
#define TRACER_SIM_H

#include "base/buf.h"
#include "base/map.h"
#include "base/runhash.h"
#include "kernel/kern.h"
#include "kernel/node.h"
#include "kernel/task.h"
#include "tracer/core/digest.h"
#include "tracer/patch/edges.h"
#include "tracer/vfs/epoch_follow.h"
#include "tracer/limits/enforce.h"
#include "run/spool.h"
#include "run/run.h"
#include "tracer/preempt/switches.h"
#include "tracer/core/task.h"
#include "tracer/guest/vdso.h"

#include <linux/filter.h>
#include <regex.h>
#include <stdbool.h>
#include <sys/types.h>
#include <time.h>

struct net;
struct clock_page;
struct seccomp_notif;
struct disks;
struct faults;
struct vfs;
struct sdk;
struct pcap;
struct sock;
struct phases;
struct stage;

enum { SIM_NODES_MAX = 4096, TAIL_LINES = 40, TAIL_TURNS = 12 };

/* A ring of the trace's lines, for people. */
struct tail_ring {
	struct tail_line {
		char *text;
		bool turn;
	} line[TAIL_LINES];
	uint64_t n; /* ever added */
};

struct refusal {
	char *text;
	uint64_t count;
};

/* The watchdog over the thread that runs now. */
struct watch {
	int since;      /* tick at which it was let go, or last looked at */
	unsigned looks; /* without a call between */
	bool wanted;    /* interrupted: the next stop is for a look */
	bool waits;     /* for a place to count at, rather: watchdog.c */
	int asked;      /* tick at which the processor time was asked for */
	int64_t cpu_ms; /* the processor time that the thread had used then; 0: not asked yet */
	int64_t began_ms; /* the same when it was first asked for */
	unsigned sought;  /* times that a place to count at was looked for in vain */
};

struct sim {
	struct kern kern;
	struct net *net;
	const struct run_config *cfg;
	struct run_result *res;
	struct runhash hash;
	struct map tasks;                  /* host tid -> struct task */
	size_t nheld;                      /* of them: see waiting.h */
	struct node *nodes[SIM_NODES_MAX]; /* [0] the driver */
	unsigned nnodes;
	int listener;                /* seccomp notification descriptor */
	int clock_fd;                /* memfd of the clock page; every guest holds it as its real descriptor 0 */
	struct clock_page *page;
	uint64_t vvar_len;           /* length of the host's vvar pages, which lie directly below its vDSO */
	uint64_t vdso_len;
	int host_proc;               /* host's /proc, opened before the view was entered */
	pid_t init_pid;              /* pid 1 of the guests' namespace */
	pid_t seed_tid;              /* the template from which processes are started that no guest forked; see spawn.c */
	void *spawn_area;            /* where the arguments of its copies are prepared; same address in them */
	int next_pid;                /* the pid that the guests' namespace gives out next */
	struct sock_fprog filter;
	struct task *current;        /* whose call is being served, or who runs */
	struct proc *driver;         /* NULL: it has ended */
	struct proc **doomed;        /* processes to be really killed before anything else runs */
	size_t ndoomed, doomed_cap;
	bool unlisted_call;          /* a call number without a row was made: verdict unknown */
	struct refusal *refusals;
	size_t nrefusals;
	struct buf scratch;          /* call_scratch() */
	struct seccomp_notif *notif;
	struct pcap *pcap;           /* captures; NULL: none. See pcap.h */
	struct faults *faults;       /* what is injected; NULL: nothing. See fault.h */
	struct disks *disks;         /* what is durable; NULL: nobody asks. See disks.h */
	struct executed executed;    /* programs, for the digests */
	struct timespec host_start;  /* real time of the start: files with a later time are of this run */
	bool file_clock_passed;      /* see sim_await_file_clock() */
	int64_t boot_ns;             /* virtual uptime at the run's start */
	unsigned spin_period;        /* the longest spin found so far, in instructions */
	uint64_t spin_steps, spin_ticks; /* instructions stepped so far in search of one, and the real time it took */
	unsigned nspinning;          /* threads that wait for their next turn of a spin */
	uint64_t turn;               /* counts how often a thread was picked */
	uint64_t moved, moved_before; /* the last turn that was more than one more look of a spin; the one before */
	struct map hwrand_files;     /* file -> struct hwrand_sites, see hwrand.c */
	struct map file_digests;     /* file -> uint64_t, see count.c */
	bool site_waits[SITE_COUNTERS];           /* somebody was found to wait there: see count.h */
	unsigned site_patience[SITE_COUNTERS];    /* grows with each look in vain */
	unsigned site_each[SITE_COUNTERS];        /* instructions from one pass to the next when it was first looked at; 0: it was not */
	unsigned site_apart[SITE_COUNTERS];       /* the most instructions seen from one pass of each to the next; 0: not looked at yet */
	bool unrepeatable;           /* real time has decided something that guests can see */
	struct rng preempt_rng;
	struct switches switches;
	struct places *places;       /* what is known of programs: see places.h */
	struct preempt_drawn preempt; /* its budgets: what is left of them */
	struct preempt_count passing;
	struct points *points;       /* a list: see points.h */
	struct points_met met;
	struct probes_seen probes;
	struct watch watch;
	char lost_node[256];         /* the last node that ended by itself, and how; empty: none */
	int64_t deadline_ms;         /* of real time, as real_ms() */
	int deadline_seen;           /* the tick in which it was last compared */
	int others_seen;             /* the tick in which threads that do not run were last asked for */
	bool finished;
	regex_t until;
	bool has_until;
	regex_t until_event;
	bool has_until_event;
	bool event_seen;             /* until_event matched */
	struct buf bytes;            /* bytes of the present call, for -trace bytes */
	struct buf (*partial)[2];    /* unfinished line of each node's output and error */
	struct echo echo[2];         /* the command's standard output and error */
	struct spool_writer spool;
	struct limit_usage usage;
	struct epoch_watch epoch;
	struct vfs *vfs;             /* files of the view: inode numbers, times, locks */
	uint64_t files_changed;      /* counts calls that may have changed a file's data; files_shared: stores may at any time */
	int64_t reads_before;        /* clock_page.reads when the thread was resumed */
	uint64_t other_calls;        /* that do more than read the clock; clock_only_ns: what has been spent on that since the last one */
	int64_t clock_only_ns;
	bool files_shared;
	bool shared_stores;          /* memory was mapped shared that guests can store to */
	unsigned getrandoms;         /* calls of getrandom so far, for cfg->debug_leak */
	struct sdk *sdk;             /* what guests said by the SDK */
	struct edges edges;          /* of instrumented programs */
	struct phases *phases;
	bool resolv_written;         /* hosts.c */
	struct stage *stage;         /* the programs of the scenario */
	struct tail_ring tail;       /* the trace's last lines */
	struct tail_ring turns;      /* the last turns of the run before those */
};

unsigned sim_cpus(const struct sim *s);
/*
 * File systems stamp files with the coarse clock, which is up to a tick behind (since Linux 6.13 with the fine one, if
 * somebody looked meanwhile: Documentation/filesystems/multigrain-ts.rst). What was written right before the run must not
 * be taken for written in it: no guest changes a file before the coarse clock has passed the start.
 */
void sim_await_file_clock(struct sim *s);
int64_t sim_elapsed_ns(const struct sim *s); /* virtual time since the run began: what people are shown */
/* A process listens: the listener rule may make its tree a node. */
void sim_listens(struct sim *s, struct proc *p);
/* Ends the run with this verdict; the first one stands. */
void sim_verdict(struct sim *s, enum verdict_class cls, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
/* Says before a verdict whose failure it is, and what failures of that kind have in common; "": its message says that. */
void sim_blame(struct sim *s, const struct node *n, const char *group);
/* One line of the report's warnings; the same text again is counted. */
void sim_warn(struct sim *s, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* An event line of the trace. All are in the trace; of what people are shown of it details are left out, and turns (faults,
 * phases) stay although much follows. */
enum event_weight { EVENT_DETAIL, EVENT_USUAL, EVENT_TURN };
void sim_event_of(struct sim *s, const struct proc *p, enum event_weight w, const char *fmt, ...) __attribute__((format(printf, 4, 5)));
#define sim_event(s, p, ...) sim_event_of(s, p, EVENT_USUAL, __VA_ARGS__)
struct node *sim_node_of(struct sim *s, const struct proc *p); /* never NULL: the driver's for NULL */
int64_t real_ms(void); /* by a raw system call: the supervisor may not read the TSC */

/* output.c: what guests print. `ctx` of the sinks is the sim. */
void output_emit(struct sim *s, struct proc *p, bool err, const void *buf, size_t n);
void output_begin(struct sim *s);
void output_finish(struct sim *s);
void output_end(struct sim *s);

/* trace.c */
bool trace_wants(const struct sim *s, enum trace_level l);
void trace_output(struct sim *s, const struct node *n, const struct proc *p, const char *line);
/* What became of a TCP connection: net.connection. */
void trace_connection(struct sock *k, const char *what);
void trace_tail(const struct sim *s, struct buf *out);
void trace_call(struct sim *s, const struct call *c, int64_t result);
void trace_line(struct sim *s, const struct proc *p, const struct thread *t, const char *kind, const char *text);

/* dispatch.c */
void dispatch_call(struct sim *s, struct task *t);  /* first try, t->call filled in */
void dispatch_retry(struct sim *s, struct task *t); /* the blocked thread was picked again */
/* A row of clock reads ends with any other call of the run: see vdso.h. */
void clock_row_check(const struct sim *s, struct task *t);
/* How often the running thread has read the clock since it was resumed. */
static inline int64_t sim_clock_reads(const struct sim *s)
{
	return s->page->reads - s->reads_before;
}
void dispatch_pause(struct sim *s, struct task *t, int64_t ns); /* a trapped loop of PAUSEs, that long */
void dispatch_clock_insn(struct sim *s, struct task *t); /* a trapped TSC read: counts as a clock call */

/* It stands at a switch point between calls; `far` says how far it has come. */
void dispatch_preempt(struct sim *s, struct task *t, const char *far);
void dispatch_spin(struct sim *s, struct task *t);       /* it stands at its loop's least state */
void dispatch_turn(struct sim *s, struct task *t);       /* it has passed counting sites often enough */

/* loop.c */
void sim_loop(struct sim *s);
/* While held, no signal of ours is taken: host calls that a pending one would end early run as on a quiet machine. */
void sim_hold_signals(bool hold);
int sim_ticks(void); /* of real time, 10 ms each, since the run began; it goes on while the caller works */
void sim_kill_doomed(struct sim *s);

/* exit.c */
void task_ended(struct sim *s, struct task *t);     /* the real thread is gone and reaped */
void task_forget(struct sim *s, struct task *t);    /* frees it, and lets go of all that it holds */
void proc_finish(struct sim *s, struct proc *p);    /* the last thread is gone */
void proc_kill_now(struct sim *s, struct proc *p);   /* a doomed process: kills and reaps its real threads */
void vfork_release(struct sim *s, struct proc *child); /* the child has called exec or ended */

/* exec.c */
int exec_setup(struct sim *s, struct task *t); /* in the stop right after exec: clock page, vDSO, AT_RANDOM */

/* deliver.c: hands one signal to the real thread while resuming it. True: it stands before its handler's first instruction and can
 * take another signal, whose handler then runs before: handle_signal() in arch/x86/kernel/signal.c. False: it runs. */
bool deliver_signal(struct sim *s, struct task *t, const struct sigitem *it);

/* spawn.c */
int spawn_template(struct sim *s, struct err *e);
struct launch;
/* Starts a process from the template; 0 or -errno. */
int spawn_process(struct sim *s, struct proc *p, const struct launch *l);

/* How a process ended: "exited with status 3", "was killed by SIGKILL". */
struct ending {
	char text[40];
};
struct ending ending_of(int status);

/* trap.c: a signal that the processor raised */
void guest_fault(struct sim *s, struct task *t, int sig);
/* Reports it; the thread is parked. */
void guest_crashed(struct sim *s, struct task *t, int sig, uint64_t addr);

/* report.c */
void report_deadlock(struct sim *s);
void report_backtrace(struct sim *s, struct task *t, struct buf *out);
/* Into a ptrace stop, for looking at it only: the run is over. False when the thread is gone. */
bool report_stop_thread(struct sim *s, struct task *t);

/* gdb.c: the run is over; gdb gets the process that cfg->gdb names, until it quits. */
int gdb_hand_over(struct sim *s, struct err *e);

#endif
