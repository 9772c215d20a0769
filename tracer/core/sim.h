/* One run: everything that belongs to it. There are no other globals but the flags that signal handlers set. */
#ifndef TRACER_SIM_H
#define TRACER_SIM_H

#include "base/buf.h"
#include "base/map.h"
#include "base/runhash.h"
#include "base/strvec.h"
#include "kernel/kern.h"
#include "kernel/node.h"
#include "kernel/task.h"
#include "masking/echo.h"
#include "tracer/core/digest.h"
#include "run/spool.h"
#include "run/run.h"
#include "tracer/core/hooks.h"
#include "tracer/core/task.h"
#include "tracer/guest/vdso.h"

#include <linux/filter.h>
#include <regex.h>
#include <stdbool.h>
#include <sys/types.h>
#include <time.h>

struct net;
struct callset;
struct clock_page;
struct patch_state;
struct preempt_state;
struct seccomp_notif;
struct disks;
struct faults;
struct gdb;
struct vfs;
struct run_files;
struct sdk;
struct pcap;
struct message_reader;
struct recorder;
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
	bool probe; /* see call_refuse_probe() */
};

struct limit_usage {
	uint64_t output;         /* bytes so far */
	int64_t memory_check_ms; /* wall-clock time of the next sample */
};

struct epoch_watch {
	uint64_t restart_at; /* the syscall count at which this attempt ends; 0: no newer file so far */
	char *future_file;   /* the first of each kind that a guest opened, or NULL */
	char *certificate;
};

/* The present period of tracer/preempt/ticks.c. */
struct tick_state {
	int64_t period, period_end_ns;
	unsigned events[TICK_KINDS];
	bool saw_output;
};

/* Private to tracer/net/throttle.c and slack.c. */
struct throttle_state {
	struct storm *storms; /* NULL until it counts a refusal */
	int64_t calm_from_ns; /* there was nothing to throttle at this time or later */
};

struct hang_watch {
	int64_t looked_ns, quiet_ns;
	uint64_t quiet_turn; /* since this turn, at quiet_ns, only runtimes have run; 0: a program has a timer */
	bool awaited_fault;  /* the run has gone on only because a fault was planned for later */
	bool decides_pass;   /* a pass depends on what is now read from runtimes: tracer/debug/unreadable.h */
};

struct sim {
	struct kern kern;
	struct net *net;
	const struct run_config *cfg;
	struct run_result *res;
	const struct tool_commands *tool;
	const struct sim_hooks *hooks;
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
	int next_pid;                /* the pid that the next guest sees as its own */
	bool virtual_pids;           /* a snapshot has been taken, so real pids are no longer those that guests see */
	bool is_branch;              /* the supervisor is in the guests' pid namespace */
	struct branching *branching; /* private to tracer/snapshot; NULL: the run belongs to no family of snapshots */
	struct sock_fprog filter;
	const struct callset *intercepted; /* native syscalls that count as intercepted ones; NULL: none */
	uint64_t seed;               /* of new random streams: cfg->seed, or that of the last reseed */
	uint64_t schedule_seed;      /* of the last reseed of the scheduler; 0: there was none */
	bool policy_was_set;         /* by a reseed */
	bool wants_log_lines;        /* hooks->log_line is called */
	struct task *current;        /* whose call is being served, or who runs */
	struct proc *driver;         /* NULL: it has ended */
	struct proc **doomed;        /* processes to be really killed before anything else runs */
	size_t ndoomed, doomed_cap;
	bool double_closes_cut;      /* a process has had more double closes than are recorded */
	bool unlisted_call;          /* a call number without a row was made: verdict unknown */
	struct refusal *refusals;
	size_t nrefusals;
	struct json_t *double_closes; /* private to tracer/debug/double_close.c; may be NULL */
	struct postmortem *postmortem; /* private to tracer/debug/postmortem.c; may be NULL */
	struct leftovers *leftovers; /* private to tracer/scenario/leftover; NULL: the run does not look for any */
	struct buf scratch;          /* call_scratch() */
	struct seccomp_notif *notif;
	struct observer *observer;   /* NULL: none. See observe.h */
	struct message_reader *reader; /* NULL: nothing needs the text of messages. See tracer/fault/message_reader.h */
	struct recorder *recorder;   /* of the conversation; NULL: none. See tracer/observe/recorder.h */
	struct pcap *pcap;           /* captures; NULL: none. See pcap.h */
	struct faults *faults;       /* what is injected; NULL: nothing. See fault.h */
	struct run_files *files;     /* private to tracer/files; NULL: none are wanted */
	struct disks *disks;         /* what is durable; NULL: nobody asks. See disks.h */
	struct access_log *accesses; /* NULL: nobody asks. See tracer/host_files/access_log.h */
	struct mirror *mirror;   /* private to tracer/mirror; NULL: guests see the host's files */
	struct executed executed;    /* programs, for the digests */
	struct timespec host_start;  /* real time of the start: files with a later time are of this run */
	bool file_clock_passed;      /* see sim_await_file_clock() */
	int64_t boot_ns;             /* virtual uptime at the run's start */
	uint64_t turn;               /* counts how often a thread was picked */
	bool unrepeatable;           /* real time has decided something that guests can see */
	bool parked_in_code;         /* some thread has been parked outside a syscall */
	bool interrupt_wanted;       /* the watchdog has interrupted the running thread: the next stop is for a look */
	struct patch_state *patch;     /* private to tracer/patch */
	struct preempt_state *preempt; /* private to tracer/preempt */
	struct maps_index *maps_index; /* private to maps_index.c */
	struct gdb *gdb;             /* private to tracer/gdb; NULL: the run is not debugged */
	struct map code_cache;       /* the opened executables: binary/code/code_cache.h */
	struct places *places;       /* what is known of programs: see places.h */
	char lost_node[256];         /* the last node that ended by itself, and how; empty: none */
	int64_t deadline_ms;         /* of real time, as real_ms() */
	int deadline_seen;           /* the tick in which it was last compared */
	int others_seen;             /* the tick in which threads that do not run were last asked for */
	bool finished;
	struct decided *decided;     /* private to sim.c; NULL: see sim_decide() */
	struct symptom *deadlock;    /* where the threads of a deadlock are blocked; NULL: not known */
	struct forbid *forbid;       /* private to tracer/scenario/forbid.c; NULL: no output is forbidden */
	struct sanitizers *sanitizers; /* private to tracer/process/sanitizers.c; NULL: none has reported */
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
	struct hang_watch hang;
	struct throttle_state throttle;
	struct tick_state ticks;
	bool reads_trap;             /* clock_page.limit_ns is lowered for ticks, and does not end the time slice */
	struct vfs *vfs;             /* files of the view: inode numbers, times, locks */
	uint64_t files_changed;      /* counts calls that may have changed a file's data; files_shared: stores may at any time */
	int64_t reads_before;        /* clock_page.reads when the thread was resumed */
	uint64_t other_calls;        /* that do more than read the clock; clock_only_ns: what has been spent on that since the last one */
	int64_t clock_only_ns;
	bool files_shared;
	bool shared_stores;          /* memory was mapped shared that guests can store to */
	unsigned getrandoms;         /* calls of getrandom so far, for cfg->debug_leak */
	struct sdk *sdk;             /* what guests said by the SDK */
	struct phases *phases;
	bool resolv_written;         /* hosts.c */
	struct strvec name_files;    /* see hosts_wrote() */
	struct stage *stage;         /* the programs of the scenario */
	struct templates *templates; /* private to template.c; NULL: the scenario has none */
	struct tail_ring tail;       /* the trace's last lines */
	struct fault_spans *fault_spans; /* of trace.c; NULL until the first fault */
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
/* Ends the run with this verdict; the first one stands. */
void sim_verdict(struct sim *s, enum verdict_class cls, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
/* Decides the verdict, but lets the run go on until sim_end_decided() or any other verdict but an error of simrun's. */
void sim_decide(struct sim *s, enum verdict_class cls, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
void sim_end_decided(struct sim *s);
/* Says before a verdict whose failure it is, and what failures of that kind have in common; "": its message says that. */
void sim_blame(struct sim *s, const struct node *n, const char *group);
/* One line of the report's warnings; the same text again is counted. */
void sim_warn(struct sim *s, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* One line of advice, which the report shows if the run fails. The same text again is left out. */
void sim_hint(struct sim *s, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
struct node *sim_node_of(struct sim *s, const struct proc *p); /* never NULL: the driver's for NULL */
int64_t real_ms(void); /* by a raw system call: the supervisor may not read the TSC */

#endif
