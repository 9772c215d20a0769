/* What one run of one seed is told, and what it answers: the boundary between the command line and the simulator. */
#ifndef TRACER_RUN_H
#define TRACER_RUN_H

#include "base/buf.h"
#include "base/err.h"
#include "base/map.h"
#include "run/config/exit_answers.h"
#include "run/config/paths.h"
#include "run/config/preempt_level.h"
#include "fsfaults/disk.h"
#include "run/config/limits.h"
#include "run/behaviour.h"
#include "run/branch.h"
#include "run/crash_points.h"
#include "run/result/oplog.h"
#include "run/ticks.h"
#include "run/config/sites.h"
#include "vclock/sched.h"
#include "workload/record.h"

#include <stdbool.h>
#include <stdint.h>
#include <time.h>

struct scenario;
struct inputs;
struct debug_target;
struct fault_config;
struct json_t;
struct files_request;
struct tool_commands;

enum trace_level { TRACE_OFF, TRACE_EVENTS, TRACE_CALLS, TRACE_BYTES };

/* Which unnamed process trees become nodes when one of their processes listens. */
enum auto_nodes { AUTO_NODES_LISTENERS, AUTO_NODES_RESTARTABLE };

/* docs/reference/hosts.md compares them. */
enum sandbox_kind { SANDBOX_NAMESPACES, SANDBOX_PLAIN };

/* Where guests' mappings begin: where the kernel puts them without randomization, or lower (tracer/core/layout.h). */
enum address_layout { LAYOUT_KERNEL, LAYOUT_LOWER, LAYOUT_LOWEST };

/* How a run looks for the leaks and spinning threads that faults leave behind (tracer/scenario/leftover/leftover.h). */
enum leftover_check {
	LEFTOVER_WATCH,   /* it only counts, and asks for another attempt if it has a suspicion */
	LEFTOVER_CONTROL, /* it has no faults, and shows whether a thread spins anyway */
	LEFTOVER_EXAMINE, /* it takes stacks, slows down spinning threads, goes on after the test, and can fail */
	LEFTOVER_CLEARED, /* an earlier attempt has refuted the suspicion, so it does not look */
};

/* How much of the guests' output one of the command's descriptors has been given. */
struct echoed {
	uint64_t bytes, hash;
};

/* run/config_table.c has the defaults, ranges and keys of these members. */
struct run_config {
	/* ---- Inputs. They may change the run, and run.json has them all. ---- */
	char **argv;             /* program and arguments, NULL-terminated */
	uint64_t seed;
	const char *const *env;  /* NULL-terminated K=V that -env named, already resolved */
	const char *const *env_options; /* the arguments of -env as they were given, for simrun pin; NULL: none */
	bool env_all;            /* `env` holds the caller's whole environment */
	const char *const *hidden; /* files that are not in the view, NULL-terminated; NULL: all are */
	unsigned hidden_given;   /* the first so many of `hidden` are from -hide */
	const char *test;        /* the one test of a suite that the run is for; guests can read it; NULL: none */
	const char *test_order;  /* the tests of a pass, which guests read in place of `test`; NULL: none */
	uint64_t pass_seed;      /* these two: run/after_loading.h; 0: none */
	int64_t loading_epoch_s;
	const char *at;          /* -at DIR, NULL: real path */
	const struct scenario *scenario; /* NULL: nothing but the driver */
	const struct fault_config *faults; /* what is injected; NULL: nothing */
	enum sched_policy sched;
	enum preempt_level preempt; /* switches between calls */
	struct json_t *switches;    /* a list of run/config/switch_spec.h; NULL: none */
	struct json_t *no_switch;   /* a list of run/config/source_range.h in which no switch parks a thread; NULL: none */
	bool runtime_hooks;         /* CPython and the JVM get switch points (tracer/hooks/) */
	struct json_t *hook_code;   /* of a stored run: the code of those hooks, by runtime; NULL: this build's */
	uint64_t sched_seed;        /* varies the scheduler's choices alone */
	uint64_t random_seed;       /* varies the guests' random numbers alone */
	struct json_t *draws;       /* the list of run/config/draws.h; NULL: none is forced */
	struct json_t *thread_profile; /* the options of a thread profile (tracer/switches/profile.h); NULL: none is taken */
	const struct sites *sites; /* where threads that wait are counted; NULL: nowhere */
	enum disk_profile disk;     /* the file system that nodes keep their files on */
	struct json_t *durable;     /* the rules of -durable (fsfaults/selector.h), a list of strings; NULL: none */
	int64_t epoch_s;         /* CLOCK_REALTIME at boot, seconds since 1970; the seeded fraction is added */
	int64_t epoch_fraction_ns; /* in place of that fraction; 0: the seed chooses it */
	int64_t usual_epoch_s;   /* the date that a search has replaced with epoch_s; 0: none has */
	enum tick_mode ticks;
	int64_t first_tick, last_tick; /* the range of their ids; 0: no bound */
	unsigned cpus;           /* what guests see */
	unsigned open_files;     /* the soft RLIMIT_NOFILE with which guests start; 0: that of a login, 1024 */
	int64_t wake_delay_ns;   /* by which a sleep or futex wait outlasts an absolute deadline */
	int64_t call_cost_ns;    /* virtual cost of a call, default 1000 */
	bool io_uring;           /* else its syscalls are refused */
	int64_t disk_cost_ns;    /* of a syscall that waits for the disk, default 0 */
	int64_t clock_read_cost_ns; /* of a vDSO read, default 5 */
	bool decrypt;            /* runs that need the text of messages read TLS (tracer/tls/) */
	bool throttle;           /* the refusals of a retry storm arrive later */
	int64_t throttle_from_ns; /* since the start */
	enum auto_nodes auto_nodes;
	enum { PANICS_WARN, PANICS_FAIL } panics; /* what a node's uncaught panic or exception causes */
	bool fail_stop;          /* every disk error has then=restart */
	enum { DISK_PANICS_NAMED, DISK_PANICS_ANY } disk_error_panics; /* which stops after such an error are accepted */
	/* Whether the workload ends by itself if there are no faults. It is read only when faults make it outlast the duration. */
	enum { WORKLOAD_END_UNKNOWN, WORKLOAD_ENDLESS, WORKLOAD_FINITE } workload_end;
	/* Whether a hunt has chosen the faults that outlast a client, and whether further runs have shown that it gave up. */
	enum { GIVING_UP_FAILS, GIVING_UP_ALLOWED, GIVING_UP_CONFIRMED } giving_up;
	struct exit_answers exit_answers; /* which error exits of nodes the test expects */
	uint64_t zeroed_exit;    /* to measure such an answer, the parent gets status 0 for the exit with this id; 0: for none */
	enum leftover_check leftover_check;
	const char *failed_exit; /* in a stored run of 0.9.0: the node whose exit failed it; NULL: none did */
	int64_t disk_error_restart_ns; /* a node that runs on is restarted when its disk has worked so long; 0: no such restart */
	enum sandbox_kind sandbox;  /* of a stored run: as recorded, until the engine adapts it to this machine */
	enum address_layout layout; /* likewise */
	struct run_limits limits;
	int64_t timeout_s;       /* real time; 124 */
	const char *until_output; /* regex: stop when a line of output matches; NULL: none */
	unsigned debug_leak;     /* hidden test switch: the Nth getrandom is answered by the host; 0: none */

	/* ---- Inputs that select behaviours (run/behaviour.h). ---- */
	struct behaviour_set without; /* what the run lacks of its level; read both only through run_has() */
	unsigned behaviour;      /* its level, an enum release */
	bool name_server;        /* guests can resolve node names by DNS (docs/reference/services.md); false: as in 0.1.0 */

	/* ---- Observers. They must not change the run; some end it early. ---- */
	enum trace_level trace;
	const struct store_profile_options *store_profile; /* of run/store_profile.h; NULL: none is taken */
	bool observe;            /* fills run_result.observed */
	unsigned survey;         /* points at which power could be lost are listed, with so many states: run_result.survey; 0: no */
	enum survey_scope survey_scope;
	int64_t survey_from_ns;  /* since the start */
	bool brief_stacks;       /* nobody reads the result's stacks, so they need no JavaScript */
	bool omits_waits;        /* a liveness failure does not say where the threads wait */
	int64_t check_ns;        /* the run ends there with run_result.failed_early if a node is dead; 0: no such check */
	bool checks_history;     /* that check looks for a wrong history instead */
	bool ends_at_verdict;    /* the run may leave out a SHUTDOWN_PLAIN */
	struct json_t *disk_stacks; /* numbers of operations: run_result.disks has the stacks that made them; NULL: none */
	unsigned conversation;   /* the most events of run_result.conversation; 0: none is recorded */
	bool records_control;    /* without `conversation`: one is recorded if it stays short, and not in branches */
	bool tls_text;           /* decrypted messages without a decoder show their text, and not only their sizes */
	bool covers_lines;       /* marks the source lines that it executes: run/line_store.h */
	bool log_turns;          /* fills run_result.turns */
	bool log_accesses;       /* fill run_result.accesses */
	struct timespec since;   /* real time: what the host changes from then on is told in run_result.host_changes; 0: never */
	uint64_t record_from, record_to; /* call numbers to record as text (divergence search); 0,0: none */
	bool hash_files;         /* fills run_result.branch.files_hash */
	bool unjudged;           /* the history is not checked: a second run of the same seed */
	enum { FAST_PATH_ON, FAST_PATH_OFF, FAST_PATH_STATS } fast_path; /* tracer/preempt/block.h; it changes no result */
	/* Hidden test switch: mapped files are compared as a whole, as on older kernels; or so again after each look. */
	enum { STORES_WATCH, STORES_COMPARE, STORES_VERIFY } debug_stores;
	struct family *family;   /* the run is the first of this family (branch.h); NULL: it takes no snapshots */
	const struct snapshot_points *snapshot_points; /* where a run of a family takes snapshots; NULL: nowhere */
	int pin_cpu;             /* the CPU of this run, -1: any one */
	bool find_sites;         /* break off when there is one more to count: run_result.again */
	bool sites_complete;     /* but do not: this run was made before, with no other than `sites` */
	struct loop_sample resample; /* break off at the start of this sample's time slice, and choose its site again */
	bool epoch_follows;      /* a newer file of the host ends the run with run_result.later_epoch_s */
	bool stops_at_workload;  /* simrun workload ends the run with run_result.met_workload */
	int64_t until_ns;        /* replay: stop there, in virtual time since the start; 0: no such stop */
	uint64_t until_calls;    /* stop after so many syscalls, with run_result.too_costly; 0: no such stop */
	const char *until_event; /* replay: stop at the first line of the trace that this regex matches; NULL: none */
	const char *gdb;         /* replay: where it stops, or fails, gdb gets a process: "NODE" or "NODE:PID"; NULL: none */
	bool gdb_start;          /* gdb starts at the first instruction of that process's program */

	/* ---- I/O: where the files come from, and where the results go. ---- */
	const struct inputs *mirror; /* guests get these recorded files and this user instead of the host's; NULL: the host's */
	const struct buf *inventory_of; /* no guest runs: these accesses are resolved into run_result.inputs; NULL: a run */
	struct json_t *causes;   /* of a shrunk run, for its directory and its report: causes_json(); NULL: none */
	const char *pcap;        /* folder of the captures, absolute; NULL: none */
	int trace_fd;            /* where trace lines go, -1 with TRACE_OFF */
	int guest_out, guest_err; /* where the driver's output is copied while it runs, -1: nowhere */
	struct echoed echoed[2]; /* what they got from an earlier attempt at this seed */
	int output_fd;           /* the spool of what all guests print, -1: none */
	bool verbose;            /* -v: "12.345678s node | line" on guest_err for every node */
	bool stops_in_wait;      /* the driver is known to be stuck at until_ns, so the conversation ends as that of a hang */
	bool shows_early_deaths; /* a node that dies during set-up is reported on standard error, also without guest_err */
	struct files_request *files; /* the files to hand over, and -exec; NULL: neither */
	const struct debug_target *debug; /* set by the gdb session for its supervisors: debug_link.h */
};

/* The seed of the random numbers that guests get, while the run's other streams have `seed`. */
static inline uint64_t guest_seed(const struct run_config *cfg, uint64_t seed)
{
	return seed ^ cfg->random_seed << 32;
}

enum verdict_class {
#define CLASS(NAME, name, status) CLASS_##NAME,
#include "run/classes.def"
#undef CLASS
	VERDICT_CLASSES
};

/* The earliest violation that the checker found in a run's history. */
struct history_violation {
	char summary[512]; /* empty: there is none */
	int64_t at_ns;     /* when its last operation had ended; 0: not known */
	bool is_no_expiry; /* the expiry of keys cannot explain it */
	uint32_t nops;
	int64_t op[64]; /* the ids of its operations; of more, the last ones */
};

/* Whether setup has ended, and whether a fault had fired by then. */
enum setup_state { SETUP_OPEN, SETUP_CLEAN, SETUP_FAULTED };

/* What became of the nodes that were still up after the last workload and final check. */
enum shutdown_state {
	SHUTDOWN_NONE,    /* there were none, they have no grace period, or the run did not get that far */
	SHUTDOWN_PLAIN,   /* they were asked to end */
	SHUTDOWN_CHECKS,  /* likewise, and they then reported something on which a verdict can depend */
	SHUTDOWN_SKIPPED, /* they were killed, because of run_config.ends_at_verdict */
};

/* Each struct buf needs a row in the table of run/result_fields.c. */
/* Whether the driver failed because it did not retry a request (tracer/fault/fault_retry.c). */
enum gave_up {
	GAVE_UP_NOT,
	GAVE_UP_UNKNOWN, /* its last reply was encrypted, and the run did not decrypt */
	GAVE_UP_UNANSWERED,
	GAVE_UP_AT_ERROR,
};

struct run_result {
	enum verdict_class cls;
	char message[512];
	int exit_status;         /* the driver's, as wait(2) encodes it */
	int64_t virtual_ns, real_ms;
	int64_t supervisor_us, guests_us, checker_us; /* of real processor time */
	int64_t polled_ns;       /* the part of virtual_ns that clock reads took */
	bool busy_loop;          /* a loop has done the whole work after which it is preempted (tracer/preempt/busy.h) */
	bool had_line_breakpoints; /* for line coverage */
	bool ran_go;             /* a node under test has executed a Go program */
	bool used_site;          /* one of run_config.sites was counted in a process */
	uint64_t calls, hash;
	uint64_t new_programs, new_threads; /* that it has started; of a branch, since its snapshot */
	uint64_t trace_hash;     /* of the trace's lines, but for calls and the verdict on the history; 0: no trace */
	uint64_t *windows;       /* hash after every RUNHASH_WINDOW calls; owned */
	size_t nwindows;
	struct buf details;      /* further lines of the message: every thread of a deadlock, a backtrace; owned */
	struct buf warnings;     /* one per line: "refused ioctl 0x5413 on tcp (12 times)" */
	struct buf symptoms;     /* of a failed run: a JSON array of symptom_json(), the most specific first; owned */
	uint64_t missed_variables; /* that the run gives a reason to mention: see symptom/env_hint.h */
	struct buf hints;        /* likely causes of a failure, one per line; shown only if the run fails; owned */
	struct buf auto_nodes;   /* "NODE: COMMAND" of each process that became a node by listening, one per line; owned */
	struct buf plan;         /* JSON of the faults applied, with their effects; owned */
	struct buf faults;       /* "KIND applied effective", one per line; owned */
	struct buf idle_faults;  /* names of faults that did nothing, one per line; owned */
	struct buf recorded;     /* text of the calls record_from..record_to, one per line; owned */
	struct buf disks;        /* losses of power: one JSON object a line; owned */
	struct buf lost;         /* what losses took, where it is too much for `disks`: one JSON object a line; owned */
	struct buf failed_calls; /* only with run_config.disk_stacks: see run/result/failed_calls.h; owned */
	struct buf conversation; /* see run/result/conversation/conversation.h; owned */
	struct buf links;        /* links that lost packets and the like by their nature: one JSON object a line; owned */
	struct buf threads;      /* JSON: the passes of each switch, and the thread profile; owned */
	struct buf hook_code;    /* JSON: run_config.hook_code for a replay, or empty; owned */
	struct buf ticks;        /* see run/ticks.h; owned */
	struct buf tick_location; /* the innermost frames at a tick that is both first_tick and last_tick; owned */
	struct buf missing_debug_files; /* see debug_frames_report(); owned */
	struct buf excused;      /* see run/result/excused.h; owned */
	struct buf turns;        /* see run/result/turns.h; owned */
	struct buf double_closes; /* see tracer/debug/double_close.h: one JSON object a line; owned */
	struct buf postmortem;   /* of a failed run: the JSON object of tracer/debug/postmortem.h, or empty; owned */
	bool test_was_read;      /* a guest has read run_config.test or .test_order */
	struct buf stores;       /* a struct store_profile, or empty; owned */
	struct buf crash_pairs;  /* an array of struct crash_pair: see run/config/plan/crash_pairs.h; owned */
	struct buf survey;       /* see run/crash_points.h; owned */
	struct buf host_changes; /* files and directories that it opened and the host had changed after `since`, one per line; owned */
	struct buf digests;      /* "path xxh3" of every executed binary, one per line, sorted; owned */
	struct buf accesses;     /* the paths that it used: see tracer/host_files/access_log.h; owned */
	struct buf inputs;       /* the text of inputs.json: see store/rundir/inputs.h; owned */
	bool matched_output;     /* until_output matched */
	char node[64];           /* whose fault it is, where one node's it is */
	char busiest_node[64];   /* at the wall-clock limit; the host's timing selects it, so it is not blamed */
	int64_t waits_since_ns;  /* at that limit: when the driver began a wait that fills most of the run; or 0 */
	struct buf dependencies; /* the nodes that are not under test, one per line; owned */
	enum gave_up gave_up;
	char group[192];         /* what failures of one kind have in common, without what changes from run to run; or empty */
	char last_line[256];     /* of class exit: the last line that the node printed */
	struct buf observed;     /* see observed.h; owned */
	enum setup_state setup;
	bool stopped;            /* at until_ns or until_event, before its end */
	bool ended_early;        /* only in stored results: a hunt stopped the run once a restarted node had answered */
	bool failed_early;       /* at run_config.check_ns; only its symptoms count, and it does not replay */
	bool too_costly;         /* it has stopped at run_config.until_calls */
	uint64_t storm_waits;    /* very short waits in long loops, as there would be without -throttle */
	bool out_of_patience;    /* the driver has only given up under lasts=retries (tracer/fault/fault_lasting.c) */
	bool out_of_retries;     /* with CLASS_INCONCLUSIVE: a client only gave up (judge/giving_up.h) */
	struct {                 /* times since the start, for judge/giving_up.h; 0: never */
		int64_t faults_end_ns; /* the last quiet period or the recovery began */
		int64_t request_ns;    /* the driver or a workload last connected or sent as a TCP client */
		int64_t retransmit_ns; /* TCP was last due to resend something that a link had lost */
	} latest;
	char stayed_down[64];    /* the first server that has exited with an error and stayed down (judge/node_end.h); or empty */
	int stayed_down_status;  /* its wait status */
	bool keeps_exiting;      /* that server was restarted, but did not stay up */
	bool guessed_exit;       /* the failure is the exit of stayed_down, which simrun has only guessed to be a node */
	struct buf requested_exits; /* the nodes whose last error exit answered a request to end, one per line; owned */
	bool guessed_hang;       /* the failure is a hang at the end of the duration that no cycle of locks proves */
	bool unseen_wait;        /* only in results of 0.9.0: the script may have waited for the exit of stayed_down */
	bool unnamed_stop;       /* the failure is a node's stop after a disk error that its output does not name */
	bool asserted_stop;      /* the failure is a node's assertion, and its output has named its disk error */
	bool missing_retry;      /* the failure only shows that the driver did not retry a request (judge/giving_up.h) */
	bool is_retested;        /* the failure is the one that a retest looks for, so it is never unclear */
	enum shutdown_state shutdown;
	bool exec_ran;           /* the command of -exec was started; then: */
	int exec_status;         /* its exit status, as a shell gives it */
	bool timed_out_idle;     /* with CLASS_TIMEOUT: it was found idle in virtual time, before the wall-clock limit */
	bool horizon;            /* it ended because its duration was over */
	bool judged;             /* cls was "pass" or "inconclusive" before the history was checked */
	char no_evidence[128];   /* with class pass: why that shows nothing (run/result/evidence.h); empty: it does */
	struct buf gaps;         /* what it left untested: see run/result/gaps.h; owned */
	bool has_targets;        /* it had a node that faults can hit */
	bool inconclusive;       /* the check of the history ran out of its budget */
	struct history_violation violation; /* also if the run has failed for another reason */
	char recent_faults[640]; /* those that were active or recent at the failure, one per line */
	struct buf edges;        /* of instrumented programs: see edges_seen.h; owned */
	struct buf properties;   /* JSON array: see property.h; owned */
	struct buf events;       /* JSON array of the events that guests reported; owned */
	struct buf history;      /* the history file; owned */
	struct op_counts ops;    /* in it */
	struct buf timeline;     /* a page that shows it, where it was judged bad; owned */
	struct buf tail;         /* the part of the trace around the failure; owned */
	bool again;              /* the run was broken off, to be made again with one more site counted: */
	struct site site;
	struct loop_sample sample; /* that chose it; none if run_config.resample did not find its loop */
	int64_t later_epoch_s;   /* the run met a newer file and must be repeated with this date; 0: no */
	bool needs_copies;       /* it must be repeated without BEHAVIOUR_MAPS_LINKED_FILES */
	bool met_workload;       /* it must be repeated with scenario.faults_after_setup */
	bool needs_workload_end; /* it must be repeated once run_config.workload_end is known */
	uint64_t unmeasured_exit; /* it must be repeated once run_config.exit_answers has this exit; 0: no */
	enum leftover_check next_leftover_check; /* it must be repeated with this; LEFTOVER_WATCH: no */
	struct echoed echoed[2];
	struct branch_report branch;
	enum limit_kind limit;   /* with CLASS_LIMIT: the one that was exceeded */
	struct workload_record workload;
	struct buf availability; /* JSON: the writes under one fault (tracer/tool/tool_availability.h), or empty; owned */
	int64_t budget_asked;    /* the greatest number given to simrun_budget; -1: it was never called */
};

/* Whether the result is only a request to make the run again in another way (engine/restart.c). */
static inline bool run_wants_restart(const struct run_result *res)
{
	return res->again || res->later_epoch_s || res->needs_copies || res->met_workload || res->needs_workload_end ||
	       res->unmeasured_exit || res->next_leftover_check;
}

/* Runs the simulation in this process, which afterwards is fit for nothing but reporting (it has entered the run's
 * namespaces). 0, or -1 when simrun could not do its job (exit 125). */
int run_seed(const struct run_config *cfg, const struct tool_commands *tool, struct run_result *res, struct err *e);
void run_result_clear(struct run_result *res);

#endif
