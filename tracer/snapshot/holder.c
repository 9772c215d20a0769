/*
 * The holder of a snapshot is a fork of the supervisor, so it has all simulated state. It waits for requests. For each
 * it restores the files and forks again, and that process is the branch's supervisor.
 */
#include "base/io.h"
#include "base/mem.h"
#include "run/config/fault_config.h"
#include "run/config_table.h"
#include "run/files_request.h"
#include "tracer/core/proc_file.h"
#include "tracer/snapshot/state.h"
#include "tracer/core/host_signals.h"
#include "tracer/fault/fault_journal.h"
#include "tracer/fault/survey.h"
#include "tracer/gdb/gdb.h"
#include "tracer/watchpoints/jit.h"
#include "tracer/net/throttle.h"
#include "tracer/sandbox/remount.h"
#include "tracer/sandbox/view.h"
#include "tracer/switches/sync.h"
#include "tracer/vfs/vfs.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

struct order {
	struct branch_request request;
	int fds[BRANCH_FDS];
	json_t *options;
	struct fault_config *plan; /* NULL: no faults */
	struct run_config cfg;     /* the branch's; it points to the two above */
	struct err problem;        /* the branch reports it */
};

pid_t family_head(const struct sim *s)
{
	return s->is_branch ? getppid() : getpid();
}

/* Without a pid namespace, each member of a family has to end with its parent by itself. */
pid_t family_fork(const struct sim *s)
{
	const pid_t parent = family_head(s);
	const pid_t pid = s->is_branch ? (pid_t)syscall(SYS_clone, CLONE_PARENT | SIGCHLD, 0, 0, 0, 0) : fork();

	if (!pid && sandbox.plain && (prctl(PR_SET_PDEATHSIG, SIGKILL) < 0 || getppid() != parent))
		_exit(1);
	return pid;
}

/* Children of the first supervisor are in the guests' pid namespace, where the host's /proc has the wrong numbers. */
static bool settle_in(struct sim *s)
{
	const int proc = proc_file_open(AT_FDCWD, "/proc", O_PATH | O_DIRECTORY | O_CLOEXEC);
	const bool ok = proc >= 0 && dup3(proc, s->host_proc, O_CLOEXEC) >= 0;
	int numbers[BRANCH_FDS];

	close_keeping_errno(proc);
	s->is_branch = s->virtual_pids = true;
	s->seed_tid = 0;
	s->vfs->command = getppid(); /* 0, as the parent is in another pid namespace */
	s->cfg->family->init_pid = 0;
	map_clear(&s->tasks);
	branch_fds(s->cfg, s->cfg->family->result_fd, numbers);
	for (unsigned i = 0; i < BRANCH_FDS; i++)
		if (numbers[i] >= 0)
			dup3(s->cfg->family->run_channel, numbers[i],
			     O_CLOEXEC); /* closes the file, and keeps the number */
	return ok;
}

/* ---- in the holder ---- */

static bool read_options(const struct sim *s, struct order *o)
{
	const int fd = o->fds[BRANCH_FD_OPTIONS];
	struct buf text = {0};

	for (ssize_t n; (n = pread(fd, buf_reserve(&text, BUFSIZ), BUFSIZ, (off_t)text.len)) > 0;)
		text.len += (size_t)n;
	o->options = json_loadb(text.data, text.len, 0, NULL);
	buf_clear(&text);
	o->cfg = *s->cfg;
	o->plan = xnew(struct fault_config);
	if (config_from_branch_json(&o->cfg, o->options, &(struct config_storage){.faults = o->plan},
				    &(struct err){0}) < 0)
		return false;
	if (!o->request.has_faults) {
		free(o->plan);
		o->cfg.faults = o->plan = NULL;
		return true;
	}
	if (s->cfg->faults) { /* the JSON does not have them */
		o->plan->by_default = s->cfg->faults->by_default;
		o->plan->none_said = s->cfg->faults->none_said;
	}
	return true;
}

/* The configuration of the branch. It points into the order. */
static struct run_config configuration_of(const struct order *o)
{
	struct run_config cfg = o->cfg;

	cfg.store_profile = o->request.has_store_profile ? &o->request.store_profile : NULL;
	cfg.snapshot_points = &o->request.points;
	cfg.records_control = cfg.stops_at_workload = false;
	return cfg;
}

static bool same_test(const struct run_config *a, const struct run_config *b)
{
	for (const struct config_row *row = config_table; row->key; row++)
		if (row->flags & ROW_AFTER_LOADING && config_differs(row, a, b))
			return false;
	return !strcmp(a->test ?: "", b->test ?: "") && !strcmp(a->test_order ?: "", b->test_order ?: "");
}

static enum branch_answer decide(struct sim *s, struct order *o)
{
	const struct replan_from from = s->branching->from;
	enum branch_answer answer;
	struct run_config cfg;

	if (!read_options(s, o))
		return BRANCH_OTHER_FAMILY;
	cfg = configuration_of(o);
	answer = fault_replan_check(s, o->plan, from);
	if (answer != BRANCH_STARTS)
		return answer;
	if (MIN(cfg.until_ns ?: INT64_MAX, cfg.check_ns ?: INT64_MAX) <= sim_elapsed_ns(s))
		return BRANCH_TOO_LATE;
	if ((s->res->test_was_read && !same_test(&cfg, s->cfg)) || !jit_can_replan(s, &cfg))
		return BRANCH_TOO_LATE;
	if (cfg.survey && !s->disks)
		return BRANCH_OTHER_FAMILY;
	if (!throttle_can_replan(s, &cfg) || !survey_can_replan(s, &cfg))
		return BRANCH_TOO_LATE;
	return sync_replan_check(s, &cfg);
}

static void restore_files(struct sim *s, struct run_snapshot *snap, struct err *e)
{
	struct tree_walk w = {.tree = &snap->tree, .store = &s->branching->store, .e = e};
	struct elevation elevation;

	if (elevation_begin(&elevation) < 0) {
		err_set(e, errno, "cannot restore the files");
	} else {
		tree_walk_begin(&w);
		mounts_restore(s, &w);
		elevation_end(&elevation);
	}
	buf_clear(&w.path);
}

static void order_clear(struct order *o)
{
	for (unsigned i = 0; i < BRANCH_FDS; i++)
		close_keeping_errno(o->fds[i]);
	if (o->plan)
		fault_config_clear(o->plan);
	free(o->plan);
	json_decref(o->options);
}

/* ---- in the branch ---- */

static void take_configuration(struct sim *s, const struct order *o)
{
	struct run_config *cfg = xnew(struct run_config);
	int numbers[BRANCH_FDS];
	cpu_set_t cpu;

	*cfg = configuration_of(o);
	branch_fds(cfg, cfg->family->result_fd, numbers);
	for (unsigned i = 0; i < BRANCH_FDS; i++) {
		if (numbers[i] >= 0)
			dup3(o->fds[i], numbers[i], O_CLOEXEC);
		close_keeping_errno(o->fds[i]);
	}
	if (cfg->files)
		cfg->files->max_bytes = o->request.files_max_bytes;
	s->cfg = cfg;
	s->res->real_ms = -real_ms();
	s->res->guests_us = 0;
	s->res->new_programs = s->res->new_threads = 0;
	s->res->branch = (struct branch_report){.is_branch = true, .from_syscall = s->hash.calls};
	s->deadline_ms = cfg->timeout_s ? real_ms() + cfg->timeout_s * 1000 : INT64_MAX;
	if (cfg->pin_cpu >= 0) {
		CPU_ZERO(&cpu);
		CPU_SET(cfg->pin_cpu, &cpu);
		sched_setaffinity(0, sizeof cpu, &cpu);
	}
}

static int write_prefix(const struct contents *prefix, int fd, off_t *start, struct err *e)
{
	if (fd < 0)
		return 0;
	*start = lseek(fd, 0, SEEK_END);
	return contents_append(prefix, fd) < 0 ? err_set(e, errno, "cannot write the start of the trace or output") : 0;
}

static int revive(struct sim *s, struct run_snapshot *snap, const struct run_config *before, struct err *e)
{
	struct branching *b = s->branching;
	struct elevation elevation;
	int rc;

	if (write_prefix(&snap->trace, s->cfg->trace_fd, &b->trace_start, e) < 0 ||
	    write_prefix(&snap->output, s->cfg->output_fd, &b->output_start, e) < 0)
		return -1;
	if (elevation_begin(&elevation) < 0)
		return err_set(e, errno, "cannot open the snapshot's files");
	rc = descriptors_follow_files(s, snap, e);
	if (!rc) {
		shared_files_touch(b);
		rc = images_copy(s, snap, e);
	}
	elevation_end(&elevation);
	if (rc < 0)
		return -1;
	if (snap->tree.remounted && snap->cwd && chdir(snap->cwd) < 0)
		return err_set(e, errno, "cannot enter %s again", snap->cwd);
	descriptors_follow_processes(s, snap);
	survey_replan(s);
	sync_replan(s, before);
	jit_replan(s, before);
	return images_equip(s, snap, e);
}

static void become_branch(struct sim *s, struct run_snapshot *snap, struct order *o)
{
	const struct run_config *before = s->cfg;
	struct branching *b = s->branching;

	take_configuration(s, o);
	b->store.left = 0; /* the rest of the segment is the holder's */
	b->last = snap;
	s->res->branch.family_broken = !*o->problem.msg && revive(s, snap, before, &o->problem) < 0;
	if (*o->problem.msg) {
		branch_abandon(s, o->problem.msg);
		return;
	}
	tree_close(&snap->tree);
	if (!s->cfg->conversation)
		s->recorder = NULL;
	fault_replan(s, o->plan);
	branch_set_points(s, &o->request.points);
	take_signals();
	if (s->gdb)
		gdb_branched(s);
}

void holder_serve(struct sim *s, struct run_snapshot *snap, int socket)
{
	struct order o = {0};
	const bool ready = settle_in(s);

	s->branching->store.left = 0; /* the rest of the segment is the parent's */
	while (ready && branch_receive(socket, &o.request, sizeof o.request, o.fds, BRANCH_FDS, 0)) {
		const enum branch_answer answer = decide(s, &o);

		if (!branch_send(socket, &answer, sizeof answer, NULL, 0) && answer == BRANCH_STARTS) {
			restore_files(s, snap, &o.problem);
			if (family_fork(s) == 0) {
				close(socket);
				become_branch(s, snap, xmemdup(&o, sizeof o));
				return;
			}
		}
		if (*o.problem.msg) /* the branch reports it, and further ones would fail alike */
			break;
		order_clear(&o);
		o = (struct order){0};
	}
	images_kill(snap);
	_exit(0);
}
