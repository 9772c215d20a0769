/* Decides when a snapshot is due, and takes it. */
#include "tracer/snapshot/branch.h"
#include "kernel/aio/aio.h"

#include "base/mem.h"
#include "binary/memo.h"
#include "tracer/sandbox/files.h"
#include "tracer/snapshot/files_hash.h"
#include "tracer/snapshot/state.h"
#include "tracer/core/gmem.h"
#include "tracer/core/host_signals.h"
#include "tracer/core/ptrace.h"
#include "tracer/fault/fault.h"
#include "tracer/fault/fault_journal.h"
#include "tracer/gdb/gdb.h"
#include "tracer/observe/observe.h"
#include "tracer/patch/table.h"
#include "tracer/sandbox/remount.h"
#include "tracer/scenario/sdk.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

static void note_problem(struct sim *s, const char *text)
{
	snprintf(s->res->branch.problem, sizeof s->res->branch.problem, "%.*s", BRANCH_REASON_SIZE - 1, text);
}

void branch_abandon(struct sim *s, const char *why)
{
	if (!s->res->branch.abandoned)
		note_problem(s, why);
	s->res->branch.abandoned = true;
	sim_verdict(s, CLASS_HARNESS, "%s", why);
}

/* ---- when ---- */

/* The time that the run has reached, or that its next step will jump to. */
static int64_t horizon_ns(struct sim *s)
{
	const int64_t next = MIN(vclock_next(&s->kern.clock), fault_next(s));
	/* The end of a doomed process usually wakes its parent. */
	const bool has_work = s->kern.sched.len || s->ndoomed || aio_next_due(&s->kern);

	return has_work || next == VCLOCK_NEVER ? sim_elapsed_ns(s) : MAX(next - s->boot_ns, sim_elapsed_ns(s));
}

/* Finds the next points after the present ones. */
static void plan_next(struct sim *s)
{
	struct branching *b = s->branching;
	const struct snapshot_points *p = &b->points;
	const uint64_t from = b->from.syscall, every = p->every_syscalls;

	b->next_syscall = every ? (MAX(from, 1) + every - 1) / every * every : UINT64_MAX;
	b->next_ns = INT64_MAX;
	for (unsigned i = 0; i < p->nsyscalls; i++)
		if (p->syscall[i] >= from)
			b->next_syscall = MIN(b->next_syscall, p->syscall[i]);
	for (unsigned i = 0; i < p->ntimes; i++)
		if (p->time_ns[i] > b->covered_ns)
			b->next_ns = MIN(b->next_ns, p->time_ns[i]);
}

/* Without further snapshots, the journal and the descriptors of shared memory are not needed. */
static void stop_unless_wanted(struct sim *s)
{
	struct branching *b = s->branching;

	b->wants_more = b->due || b->next_syscall != UINT64_MAX || b->next_ns != INT64_MAX ||
			(b->points.after_setup && s->res->setup == SETUP_OPEN) || b->points.after_loading;
	if (b->wants_more)
		return;
	fault_journal_end(s);
	each_in(f, &b->shared_files, struct shared_file)
		f->mapped = false;
	shared_files_prune(b);
}

void branch_set_points(struct sim *s, const struct snapshot_points *points)
{
	struct branching *b = s->branching;

	b->points = points ? *points : (struct snapshot_points){0};
	b->points.after_loading &= !s->sdk->loaded;
	b->due = false;
	b->retry_at = b->refusals = 0;
	b->from.syscall = s->is_branch ? s->hash.calls + 1 : 0;
	b->covered_ns = s->is_branch ? horizon_ns(s) : -1; /* the branch's own snapshot serves the earlier times */
	plan_next(s);
	stop_unless_wanted(s);
}

void branch_init(struct sim *s)
{
	struct branching *b;

	if (!s->cfg->family)
		return;
	b = s->branching = xnew(struct branching);
	descriptors_note_inherited(b);
	b->trace_start = s->cfg->trace_fd < 0 ? 0 : lseek(s->cfg->trace_fd, 0, SEEK_END);
	b->output_start = s->cfg->output_fd < 0 ? 0 : lseek(s->cfg->output_fd, 0, SEEK_END);
}

void branch_begin(struct sim *s)
{
	struct branching *b = s->branching;

	files_hash_begin(s);
	if (!b)
		return;
	b->step_ns = -1;
	b->step_turn = UINT64_MAX;
	memo_bequeath();
	fault_journal_begin(s);
	branch_set_points(s, s->cfg->snapshot_points);
}

static bool reaches_point(struct sim *s)
{
	struct branching *b = s->branching;
	const size_t candidates = s->observer ? observe_startup_candidates(s) : 0;
	const bool in_setup = s->res->setup == SETUP_OPEN;
	const bool setup_ends = (b->points.after_setup && b->was_in_setup && !in_setup) ||
				(b->points.after_startup && candidates > b->startup_candidates);
	const bool has_loaded = b->points.after_loading && s->sdk->loaded;

	b->was_in_setup = in_setup;
	b->startup_candidates = candidates;
	return setup_ends || has_loaded || s->hash.calls >= b->next_syscall || horizon_ns(s) >= b->next_ns;
}

/* ---- taking one ---- */

static int save_stream(struct sim *s, struct contents *c, int fd, off_t start, const struct contents *earlier)
{
	if (fd < 0)
		return 0;
	return start < 0 || contents_save(c, &s->branching->store, fd, start, earlier) < 0 ? -1
	       : lseek(fd, 0, SEEK_END) < 0                                                ? -1
											   : 0;
}

static int save_files(struct sim *s, struct run_snapshot *snap, struct err *e)
{
	struct branching *b = s->branching;
	const struct run_snapshot *last = b->last;
	struct tree_walk w = {.tree = &snap->tree, .earlier = last ? &last->tree : NULL, .store = &b->store, .e = e};
	struct elevation elevation;
	int rc;

	if (save_stream(s, &snap->trace, s->cfg->trace_fd, b->trace_start, last ? &last->trace : NULL) < 0 ||
	    save_stream(s, &snap->output, s->cfg->output_fd, b->output_start, last ? &last->output : NULL) < 0)
		return err_set(e, errno, "cannot read the trace or the output back");
	snap->cwd = view_getcwd(NULL, 0);
	if (elevation_begin(&elevation) < 0)
		return err_set(e, errno, "cannot read the sandbox's files");
	tree_walk_begin(&w);
	rc = descriptors_save(s, snap, &w, elevation.cwd) < 0 ? -1 : mounts_save(s, &w);
	shared_files_touch(b);
	elevation_end(&elevation);
	buf_clear(&w.path);
	return rc;
}

/* Returns in this run, and in each branch. */
static void start_holder(struct sim *s, struct run_snapshot *snap, uint64_t bytes)
{
	struct branching *b = s->branching;
	const struct snapshot news = {.syscalls = s->hash.calls,
				      .time_ns = sim_elapsed_ns(s),
				      .moment = s->gdb ? gdb_snapshot_moment(s) : 0,
				      .any_test = s->sdk->loaded && !s->res->test_was_read,
				      .bytes = bytes};
	int ends[2];
	pid_t pid;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0) {
		branch_abandon(s, "cannot create a socket for a snapshot");
		return;
	}
	b->has_snapshots = true;
	b->last_syscall = s->hash.calls;
	pid = family_fork(s);
	if (!pid) {
		close(ends[0]);
		holder_serve(s, snap, ends[1]);
		return;
	}
	if (pid < 0 || branch_send(s->cfg->family->run_channel, &news, sizeof news, ends, 1) < 0)
		branch_abandon(s, "cannot start the process that holds a snapshot");
	close(ends[0]);
	close(ends[1]);
	tree_close(&snap->tree);
	b->last = snap;
	if (!s->is_branch) {
		s->cfg->family->init_pid = s->init_pid ? s->init_pid : getpid();
		s->virtual_pids = true; /* the images and the holder have taken the pids that guests expect next */
	}
}

/* False: the state cannot be saved, and the run is unchanged. */
static bool take(struct sim *s)
{
	struct branching *b = s->branching;
	struct run_snapshot *snap = xnew(struct run_snapshot);
	const uint64_t stored = b->store.used;
	struct err e = {0};
	int rc = images_inspect(s, snap, &e);

	snap->tree.mount_watch = -1;
	patch_close_memory();
	if (!rc && snap->process_bytes <= s->cfg->family->max_bytes)
		rc = save_files(s, snap, &e);
	if (!rc && snap->process_bytes + b->store.used - stored > s->cfg->family->max_bytes)
		rc = err_set(&e, 0, "a snapshot would take more memory than -max-memory leaves for it");
	if (rc < 0) {
		note_problem(s, e.msg);
		tree_close(&snap->tree);
		return false;
	}
	b->due = false;
	b->points.after_loading &= !s->sdk->loaded;
	*s->res->branch.problem = 0;
	if (images_make(s, snap, &e) < 0)
		branch_abandon(s, e.msg);
	else
		start_holder(s, snap, snap->process_bytes + b->store.used - stored);
	return true;
}

static void try_to_take(struct sim *s)
{
	enum { REFUSALS_MAX = 4, RETRY_SYSCALLS = 64 };
	struct branching *b = s->branching;
	const char *obstacle = images_obstacle(s);
	bool taken;

	if (obstacle) {
		note_problem(s, obstacle);
		return;
	}
	/* A signal would end the copy-up of a file, and the wait for a notification. */
	sim_hold_signals(true);
	taken = take(s);
	sim_hold_signals(false);
	if (taken)
		return;
	b->retry_at = s->hash.calls + ((uint64_t)RETRY_SYSCALLS << 3 * b->refusals);
	if (++b->refusals == REFUSALS_MAX)
		b->points = (struct snapshot_points){0};
}

bool branch_step(struct sim *s)
{
	struct branching *b = s->branching;
	bool reached;

	if (!b->wants_more || (s->gdb && !gdb_snapshot_moment(s)))
		return true;
	/* An idle step would have stopped the clock at an earlier fault. Another fires only what was due at its start.
	 */
	b->from.time_ns = s->turn == b->step_turn ? MAX(sim_elapsed_ns(s), b->step_ns + 1) : b->step_ns + 1;
	reached = reaches_point(s);
	if (reached) {
		b->due |= s->hash.calls - b->last_syscall >= b->points.min_syscalls;
		b->covered_ns = MAX(b->covered_ns, horizon_ns(s));
	}
	if (b->due && (s->epoch.restart_at || (b->points.before_faults && fault_any_fired(s))))
		b->points = (struct snapshot_points){0};
	b->due &= b->points.nsyscalls || b->points.ntimes || b->points.every_syscalls || b->points.after_setup ||
		  b->points.after_loading;
	if (b->due && s->hash.calls >= b->retry_at) {
		try_to_take(s);
		reached = true;
	}
	b->from.syscall = s->hash.calls + 1;
	b->step_turn = s->turn;
	b->step_ns = sim_elapsed_ns(s);
	if (reached) {
		plan_next(s);
		stop_unless_wanted(s);
	}
	return !s->finished;
}

/* ---- what a straight run could do differently ---- */

void branch_call_failed(const struct call *c, int64_t result)
{
	const struct branching *b = c->sim->branching;

	if (!b->has_snapshots)
		return;
	/* Holders keep files open for writing, and images keep them executing or mapped. */
	if (result == -ETXTBSY)
		branch_abandon(c->sim, "a syscall failed with ETXTBSY, which a snapshot can cause");
	if (result == -EBUSY && c->nr == SYS_fcntl && (int)c->arg[1] == F_ADD_SEALS)
		branch_abandon(c->sim, "F_ADD_SEALS failed with EBUSY, which a snapshot can cause");
	if (result == -ENOENT && c->nr == SYS_linkat && b->lost_tmpfiles)
		branch_abandon(c->sim, "linkat failed, and an earlier run may have linked the same file of O_TMPFILE");
	/* Only the real process can resolve the relative path of a chroot. */
	if (result == -EPERM && c->nr == SYS_chroot && b->lost_directories)
		branch_abandon(c->sim, "chroot failed in a directory that was created again for the branch");
}

/* The kernel releases robust mutexes at execve, and does not know the lists or the guests' thread ids here. */
void branch_before_exec(struct sim *s, const struct proc *p)
{
	if (!s->branching || !s->branching->has_snapshots || !p->mm->has_shared)
		return;
	list_each(t, &p->threads, struct thread, in_proc) {
		uint64_t first;

		if (t->robust_head && !gm_read(thread_task(t)->tid, &first, t->robust_head, sizeof first) &&
		    first != t->robust_head)
			branch_abandon(s, "a process calls execve while it holds a robust mutex");
	}
}

/* ---- the end ---- */

int branch_check(struct sim *s, struct err *e)
{
	return s->res->branch.abandoned ? err_set(e, 0, "%s", s->res->branch.problem) : 0;
}

void branch_end(struct sim *s)
{
	struct run_result *res = s->res;

	if (s->cfg->hash_files)
		res->branch.files_hash = files_hash(s);
	if (!s->branching || !s->branching->has_snapshots || host_signals.told_to_stop)
		return;
	/* Holders keep deleted files, which count against the limit. */
	if (res->cls == CLASS_HARNESS || (res->cls == CLASS_LIMIT && res->limit == LIMIT_FILES)) {
		res->branch.abandoned = true;
		res->cls = CLASS_HARNESS;
		note_problem(s, res->message);
	}
}

/* Returns the CPU time of its process so far, in microseconds. */
static int64_t reap(pid_t tid)
{
	struct rusage u = {0};
	int status;

	while (TEMP_FAILURE_RETRY(wait4(tid, &status, __WALL, &u)) == tid && WIFSTOPPED(status))
		continue;
	return (u.ru_utime.tv_sec + u.ru_stime.tv_sec) * 1000000 + u.ru_utime.tv_usec + u.ru_stime.tv_usec;
}

bool branch_kill_guests(struct sim *s)
{
	if (!s->branching || !s->branching->has_snapshots)
		return false;
	setitimer(ITIMER_REAL, &(struct itimerval){0}, NULL);
	map_each(&s->tasks, i)
		kill(((struct task *)s->tasks.vals[i])->tgid, SIGKILL);
	/* A leader is reported only after its other threads. */
	map_each(&s->tasks, i) {
		const struct task *t = s->tasks.vals[i];

		if (t->tid != t->tgid)
			reap(t->tid);
	}
	list_each(p, &s->kern.proc_list, struct proc, in_kern) {
		const struct task *t = p->nthreads ? thread_task(proc_main_thread(p)) : NULL;
		const int64_t cpu_us = t && map_get(&s->tasks, (uint64_t)t->tid) == t ? reap(t->tgid) : 0;

		s->res->guests_us += s->is_branch ? cpu_us : 0; /* the first supervisor is their parent, and is told */
	}
	if (s->seed_tid > 0 && !kill(s->seed_tid, SIGKILL))
		reap(s->seed_tid);
	return true;
}
