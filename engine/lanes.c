#include "engine/lanes.h"

#include "base/mem.h"
#include "engine/divergence.h"
#include "engine/snapshots/pool.h"
#include "run/result.h"

#include <errno.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
	POLL_MS = 250,
	GRACE_S = 20,        /* the time that a supervisor gets to stop by itself after its wall-clock limit */
	ANSWER_MS = 3000,    /* the time for an interrupted supervisor to report where its run is */
	LAST_WAIT_MS = 5000, /* the time for the processes of ended runs to disappear */
};

/*
 * The runs of one trial. Without -check there is only the first. If the second differs, further runs record the
 * syscalls around the difference; a rare difference may take several of those.
 */
enum phase { RUN_FIRST, RUN_AGAIN, RECORD_FIRST, RECORD_AGAIN, RECORD_LAST = RECORD_FIRST + 5, PHASES };

struct lane {
	unsigned number;
	int cpu;             /* -1: any */
	struct trial *trial; /* NULL: the lane is free */
	bool check;
	enum phase phase;
	struct worker w;
	int64_t started_ms, deadline_ms;
	bool overdue; /* killed, because it did not stop by itself */
	struct run_result res[PHASES];
	uint64_t from, to; /* the syscalls to record */
	int trace;         /* of RUN_AGAIN, a memfd; -1: none */
};

struct lanes {
	const struct simulator *simulator;
	struct lane *v;
	unsigned n;
	struct pollfd *polled;
	int signals; /* signalfd */
	sigset_t old_mask;
};

/* ---- starting ---- */

/* Assigns the allowed CPUs to the lanes in turn, starting with the one on which this process runs. */
static void deal_cpus(struct lanes *l)
{
	int cpu = sched_getcpu();
	cpu_set_t allowed;
	const bool is_known = cpu >= 0 && sched_getaffinity(0, sizeof allowed, &allowed) == 0;

	for (struct lane *lane = l->v; lane < l->v + l->n; lane++) {
		while (is_known && !CPU_ISSET(cpu % CPU_SETSIZE, &allowed))
			cpu++;
		lane->cpu = is_known ? cpu++ % CPU_SETSIZE : -1;
	}
}

/*
 * Returns the CPU for the lane's next run. The lane moves to the CPU on which this process now runs, unless another
 * lane has that. This process is not pinned, and the kernel wakes it on an idle CPU if there is one. So two commands
 * that share a CPU separate again, even if they are in different containers.
 */
static int choose_cpu(const struct lanes *l, struct lane *lane)
{
	const int here = sched_getcpu();

	for (const struct lane *other = l->v; other < l->v + l->n; other++)
		if (other->cpu == here)
			return lane->cpu;
	return lane->cpu = here;
}

static int start_phase(struct lanes *l, struct lane *lane, enum phase phase, struct err *e)
{
	struct run_config cfg = lane->trial->cfg;

	lane->phase = phase;
	if (phase != RUN_FIRST) {
		/* Only the first run produces output, captures and observations. */
		cfg.guest_out = cfg.guest_err = cfg.trace_fd = cfg.output_fd = -1;
		cfg.epoch_follows = false;
		cfg.trace = TRACE_OFF;
		cfg.pcap = NULL;
		cfg.conversation = 0;
		cfg.records_control = false;
		cfg.verbose = cfg.shows_early_deaths = false;
		cfg.unjudged = true;
		cfg.observe = cfg.covers_lines = false;
		cfg.snapshot_points = NULL; /* the check also tests that a branch equals a run from the beginning */
		cfg.hash_files = phase == RUN_AGAIN && lane->res[RUN_FIRST].branch.is_branch;
	} else if (lane->check && cfg.snapshot_points) {
		cfg.hash_files = true;
	}
	if (phase == RUN_AGAIN && lane->trial->cfg.trace_fd >= 0 &&
	    (lane->trace = memfd_create("trace", MFD_CLOEXEC)) >= 0) {
		cfg.trace = TRACE_EVENTS;
		cfg.trace_fd = lane->trace;
	}
	if (phase >= RECORD_FIRST) {
		cfg.find_sites = false;
		cfg.record_from = lane->from;
		cfg.record_to = lane->to;
	}
	lane->overdue = false;
	lane->started_ms = sweep_now_ms();
	lane->deadline_ms = lane->started_ms + (cfg.timeout_s + GRACE_S) * 1000;
	if (snapshots_start((struct lane_run){.lane = lane->number, .lanes = l->n}, &lane->w, l->simulator->run, &cfg,
			    e) == 0)
		return 0;
	if (l->simulator->explain)
		l->simulator->explain(e->msg, sizeof e->msg);
	return -1;
}

unsigned lanes_busy(const struct lanes *l)
{
	unsigned busy = 0;

	for (struct lane *lane = l->v; lane < l->v + l->n; lane++)
		busy += lane->trial != NULL;
	return busy;
}

struct trial *lanes_trial(const struct lanes *l, unsigned lane)
{
	ENSURE(lane < l->n);
	return l->v[lane].trial;
}

static struct lane *free_lane(const struct lanes *l, const struct trial *t)
{
	const uint64_t family = l->n - lanes_busy(l) > 1 ? snapshots_family(&t->cfg) : 0;
	struct lane *first = NULL;

	for (struct lane *lane = l->v; lane < l->v + l->n; lane++) {
		if (lane->trial)
			continue;
		if (snapshots_may_serve(lane->number, family))
			return lane;
		first = first ? first : lane;
	}
	return first;
}

int lanes_start(struct lanes *l, struct trial *t, bool check, struct err *e)
{
	struct lane *lane = free_lane(l, t);

	ENSURE(lane);
	lane->check = check;
	lane->trial = t;
	t->cfg.pin_cpu = choose_cpu(l, lane);
	return start_phase(l, lane, RUN_FIRST, e);
}

/* ---- -check ---- */

/*
 * Turns the first run's result into the verdict of -check: nondeterminism if the runs differ, or a harness error if a
 * later run had one.
 */
static void conclude_check(struct lane *lane)
{
	struct run_result *first = &lane->res[RUN_FIRST], *last = &lane->res[lane->phase];
	struct buf text = {0};

	if (last->cls == CLASS_HARNESS) {
		first->cls = CLASS_HARNESS;
		first->limit = last->limit; /* see full_disk.h */
		snprintf(first->message, sizeof first->message, "in run %d of the check: %.400s", lane->phase + 1,
			 last->message);
		return;
	}
	/* Two runs with the same syscalls are still different if their traces are. */
	if (lane->phase == RUN_AGAIN ? lane->trace < 0 || first->trace_hash == last->trace_hash
				     : lane->phase < RECORD_AGAIN)
		return;
	if (lane->phase == RUN_AGAIN)
		divergence_of_traces(&text, lane->trial->cfg.trace_fd, lane->trace);
	else
		divergence_describe(&text, &lane->res[RECORD_FIRST], last, lane->from, lane->to);
	divergence_add_host(&text, &last->host_changes);
	first->cls = CLASS_NONDETERMINISM;
	snprintf(first->message, sizeof first->message, "%.*s", (int)sizeof first->message - 1, text.data);
	buf_clear(&first->details);
	if (text.len >= sizeof first->message)
		buf_addf(&first->details, "%s\n", text.data);
	buf_clear(&text);
}

/*
 * Completes -check for a trial whose first run was a branch of a snapshot, while the others ran from the beginning. It
 * also compares the files that they left, and adds a hint that snapshots may be at fault.
 */
static void conclude_branch_check(struct lane *lane)
{
	struct run_result *first = &lane->res[RUN_FIRST];

	if (first->cls != CLASS_NONDETERMINISM && first->cls != CLASS_HARNESS &&
	    first->branch.files_hash != lane->res[RUN_AGAIN].branch.files_hash &&
	    !verdict_by_host(&lane->res[RUN_AGAIN])) {
		first->cls = CLASS_NONDETERMINISM;
		snprintf(first->message, sizeof first->message, "two runs with the same syscalls left different files");
	}
	if (first->cls == CLASS_NONDETERMINISM)
		buf_addf(&first->hints,
			 "the first run was a branch of a snapshot at syscall %llu; if -snapshots off removes the "
			 "difference, that is a bug in simrun\n",
			 (unsigned long long)first->branch.from_syscall);
}

static bool recordings_differ(const struct lane *lane)
{
	const struct buf *a = &lane->res[RECORD_FIRST].recorded, *b = &lane->res[lane->phase].recorded;

	return lane->phase > RECORD_FIRST && (a->len != b->len || (a->len && memcmp(a->data, b->data, a->len)));
}

/*
 * Returns whether -check needs one more run. After the second run, it also chooses the syscalls to record. If the host
 * or simrun itself ended a run, there is nothing to compare.
 */
static bool check_goes_on(struct lane *lane)
{
	const struct run_result *first = &lane->res[RUN_FIRST], *last = &lane->res[lane->phase];

	if (verdict_by_host(last) || recordings_differ(lane) || lane->phase == RECORD_LAST)
		return false;
	if (lane->phase != RUN_AGAIN)
		return true;
	if (!runs_differ(first, last))
		return false;
	divergence_window(first, last, &lane->from, &lane->to);
	return true;
}

/* ---- ending ---- */

/*
 * Marks the lane as free, and returns its trial. The trial gets the result of the run `phase`, of which -check makes
 * several.
 */
static struct trial *hand_over(struct lane *lane, enum phase phase)
{
	struct trial *t = lane->trial;

	t->res = lane->res[phase];
	lane->res[phase] = (struct run_result){0};
	for (unsigned i = 0; i < PHASES; i++)
		run_result_clear(&lane->res[i]);
	if (lane->trace >= 0)
		close(lane->trace);
	lane->trace = -1;
	lane->trial = NULL;
	return t;
}

/* Handles the end of the lane's run. Returns the finished trial, or NULL if -check has started another run. */
static struct trial *end_phase(struct lanes *l, struct lane *lane)
{
	struct run_result *res = &lane->res[lane->phase];
	struct err e = {0};

	worker_result(&lane->w, res);
	res->branch.abandoned = !snapshots_finish(lane->number, res);
	if (res->branch.abandoned || run_wants_restart(res))
		return hand_over(lane, lane->phase);
	if (lane->overdue && res->cls == CLASS_HARNESS) {
		res->cls = CLASS_TIMEOUT;
		snprintf(res->message, sizeof res->message,
			 "the supervisor did not stop at the wall-clock limit of %lld s",
			 (long long)lane->trial->cfg.timeout_s);
	}
	if (res->cls == CLASS_HARNESS && l->simulator->explain)
		l->simulator->explain(res->message, sizeof res->message);
	if (lane->check && check_goes_on(lane)) {
		if (start_phase(l, lane, lane->phase + 1, &e) == 0)
			return NULL;
		res = &lane->res[lane->phase];
		res->cls = CLASS_HARNESS;
		snprintf(res->message, sizeof res->message, "%.*s", (int)sizeof res->message - 1, e.msg);
	}
	lane->trial->checked = lane->phase > RUN_FIRST;
	if (lane->trial->checked)
		conclude_check(lane);
	if (lane->trial->checked && lane->res[RUN_FIRST].branch.is_branch)
		conclude_branch_check(lane);
	return hand_over(lane, RUN_FIRST);
}

static void kill_run(struct lane *lane)
{
	worker_kill(&lane->w);
	snapshots_cancel(lane->number);
}

struct trial *lanes_drop(struct lanes *l, unsigned number)
{
	struct lane *lane = &l->v[number];

	ENSURE(lanes_trial(l, number));
	kill_run(lane);
	if (lane->w.pid && !lane->w.ended)
		waitpid(lane->w.pid, &lane->w.status, 0);
	if (lane->w.pid || lane->w.pipe >= 0 || lane->w.ended)
		worker_result(&lane->w, &lane->res[lane->phase]);
	return hand_over(lane, lane->phase);
}

/* ---- waiting ---- */

/* Reaps supervisors, and the processes of their runs that were reparented to this subreaper. */
static void reap(struct lanes *l)
{
	pid_t pid;
	int status;

	while ((pid = waitpid(-1, &status, WNOHANG)) > 0)
		for (struct lane *lane = l->v; lane < l->v + l->n; lane++)
			if (lane->trial && lane->w.pid == pid) {
				lane->w.ended = true;
				lane->w.status = status;
			}
}

/* Waits for a part of a result, the end of a run or a signal. Returns the signal, or 0. */
static int wait_for_news(struct lanes *l)
{
	struct signalfd_siginfo si;
	int timeout_ms = POLL_MS;
	nfds_t n = 0;

	l->polled[n++] = (struct pollfd){.fd = l->signals, .events = POLLIN};
	for (struct lane *lane = l->v; lane < l->v + l->n; lane++) {
		if (!lane->trial)
			continue;
		l->polled[n++] = (struct pollfd){.fd = lane->w.pidfd, .events = POLLIN};
		l->polled[n++] = (struct pollfd){.fd = lane->w.pipe, .events = POLLIN};
		if (lane->w.ended)
			timeout_ms = 0;
	}
	if (poll(l->polled, n, timeout_ms) > 0 && l->polled[0].revents && read(l->signals, &si, sizeof si) == sizeof si)
		return (int)si.ssi_signo;
	for (struct lane *lane = l->v; lane < l->v + l->n; lane++) {
		if (!lane->trial)
			continue;
		worker_read(&lane->w);
		snapshots_collect(lane->number);
		if (!lane->overdue && !lane->w.ended && sweep_now_ms() > lane->deadline_ms) {
			lane->overdue = true;
			kill_run(lane);
		}
	}
	reap(l);
	return 0;
}

struct trial *lanes_wait(struct lanes *l, int *sig)
{
	struct lane *oldest = NULL;

	*sig = wait_for_news(l);
	for (struct lane *lane = l->v; lane < l->v + l->n; lane++)
		if (lane->trial && lane->w.ended && (!oldest || lane->trial->index < oldest->trial->index))
			oldest = lane;
	return oldest && !*sig ? end_phase(l, oldest) : NULL;
}

void lanes_interrupt(struct lanes *l, int64_t age_ms, struct buf *position)
{
	const int64_t now = sweep_now_ms();
	struct lane *oldest = NULL;
	struct run_result *res;

	for (struct lane *lane = l->v; lane < l->v + l->n; lane++)
		if (lane->trial && lane->w.pid && !lane->w.ended && (!oldest || lane->started_ms < oldest->started_ms))
			oldest = lane;
	if (!oldest || now - oldest->started_ms < age_ms || kill(oldest->w.pid, SIGINT) < 0)
		return;
	while (!oldest->w.ended && sweep_now_ms() < now + ANSWER_MS)
		if (wait_for_news(l)) /* a second Ctrl-C */
			return;
	if (!oldest->w.ended)
		return;
	res = &oldest->res[oldest->phase];
	worker_kill(&oldest->w);
	worker_result(&oldest->w, res);
	if (res->cls == CLASS_HARNESS)
		buf_add(position, res->details.data, res->details.len);
}

/* ---- all lanes ---- */

struct lanes *lanes_open(const struct simulator *simulator, unsigned n, struct err *e)
{
	struct lanes *l = xnew(struct lanes);
	sigset_t mask;

	*l = (struct lanes){.simulator = simulator, .v = xnewn(struct lane, n), .n = n, .signals = -1};
	l->polled = xnewn(struct pollfd, 1 + 2 * (size_t)n);
	for (unsigned i = 0; i < n; i++)
		l->v[i] = (struct lane){.number = i, .trace = -1, .w = {.pidfd = -1, .pipe = -1}};
	if (simulator->prepare)
		simulator->prepare();
	sweep_hold_interrupts(&mask, &l->old_mask);
	if ((!simulator->preflight || simulator->preflight(e) == 0) &&
	    (l->signals = signalfd(-1, &mask, SFD_CLOEXEC | SFD_NONBLOCK)) < 0) {
		err_set(e, errno, "cannot create a signalfd");
		if (simulator->explain)
			simulator->explain(e->msg, sizeof e->msg);
	}
	if (l->signals < 0) {
		lanes_close(l, false);
		return NULL;
	}
	/* If the parent ignored SIGCHLD, wait() would not report the ends of children (wait(2), NOTES). */
	signal(SIGCHLD, SIG_DFL);
	/* Pid 1 of a run's namespace outlives its supervisor for a moment, and is reparented to this process. */
	prctl(PR_SET_CHILD_SUBREAPER, 1);
	deal_cpus(l);
	return l;
}

/*
 * Reaps the remaining child processes, waiting for LAST_WAIT_MS at most. They die by themselves but not at once, and
 * none should outlive the command.
 */
static void wait_for_leftovers(void)
{
	int64_t end = sweep_now_ms() + LAST_WAIT_MS;
	struct timespec most = {.tv_nsec = POLL_MS * 1000000L};
	sigset_t child;
	pid_t pid;

	/* Block SIGCHLD before the first waitpid(), so that no exit is missed. lanes_close() restores the mask. */
	sigemptyset(&child);
	sigaddset(&child, SIGCHLD);
	sigprocmask(SIG_BLOCK, &child, NULL);
	while ((pid = waitpid(-1, NULL, WNOHANG)) >= 0 && sweep_now_ms() < end)
		if (pid == 0)
			sigtimedwait(&child, NULL, &most);
}

void lanes_close(struct lanes *l, bool keep_snapshots)
{
	ENSURE(!lanes_busy(l));
	if (!keep_snapshots)
		snapshots_end();
	if (!snapshots_remain())
		wait_for_leftovers();
	if (l->signals >= 0)
		close(l->signals);
	sigprocmask(SIG_SETMASK, &l->old_mask, NULL);
	free(l->v);
	free(l->polled);
	free(l);
}
