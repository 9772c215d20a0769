/*
 * Processes that no guest forks: the driver, and nodes that are started again. A template, forked once from the supervisor
 * and put under the filter, stands for ever in a stop; each new process is a copy of it that runs a few instructions
 * (change directory, execve) as an ordinary guest, so that exec has one way through the simulator.
 */
#include "tracer/process/spawn.h"

#include "arch/stubs.h"
#include "arch/syscall.h"
#include "tracer/filter/filter.h"
#include "tracer/core/gmem.h"
#include "tracer/core/remote.h"
#include "tracer/limits/resident.h"
#include "tracer/process/node.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/sim.h"
#include "tracer/process/task_life.h"
#include "tracer/roots/root_launch.h"
#include "tracer/sandbox/view.h"
#include "tracer/vfs/vfs.h"

#include "base/mem.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/capability.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

/* Arguments for a copy are written here; the template maps it before the filter is loaded. */
enum { ARG_AREA = 4 << 20 };

#define KEPT_CAPS(X) X(CHOWN) X(DAC_OVERRIDE) X(FOWNER) X(FSETID) X(SETUID) X(SETGID) X(SETPCAP) X(KILL) X(NET_BIND_SERVICE) X(SYS_CHROOT)
#define CAP_VALUE(name) CAP_##name,
#define CAP_NAME(name) #name,
static const cap_value_t kept_caps[] = {KEPT_CAPS(CAP_VALUE)};

/* Out of the bounding set too, since exec of uid 0 would bring them back (capabilities(7)). */
int spawn_drop_bounding_set(void)
{
	for (cap_value_t c = 0; c <= CAP_LAST_CAP; c++) {
		bool keep = false;
		for (size_t i = 0; i < ARRAY_LEN(kept_caps); i++)
			keep |= kept_caps[i] == c;
		if (!keep && cap_get_bound(c) == 1 && cap_drop_bound(c) < 0)
			return -1;
	}
	return 0;
}

int spawn_drop_capabilities(void)
{
	cap_t want = cap_init();
	int rc = -1;

	if (!want)
		return -1;
	if (!cap_set_flag(want, CAP_PERMITTED, ARRAY_LEN(kept_caps), kept_caps, CAP_SET) &&
	    !cap_set_flag(want, CAP_EFFECTIVE, ARRAY_LEN(kept_caps), kept_caps, CAP_SET))
		rc = cap_set_proc(want);
	cap_free(want);
	return rc;
}

/* An ordinary user's capabilities end at exec, but `simrun start -root` needs this one. sys_chroot() decides who may use it. */
static void keep_chroot_after_exec(void)
{
	static const cap_value_t chroot = CAP_SYS_CHROOT;
	cap_t have = geteuid() ? cap_get_proc() : NULL;

	if (have && !cap_set_flag(have, CAP_INHERITABLE, 1, &chroot, CAP_SET) && !cap_set_proc(have))
		cap_set_ambient(chroot, CAP_SET);
	cap_free(have);
}

const char *spawn_missing_capability(void)
{
	static const char *const names[] = {KEPT_CAPS(CAP_NAME)};
	cap_t have = geteuid() == 0 ? cap_get_proc() : NULL;
	const char *missing = NULL;
	cap_flag_value_t value;

	for (size_t i = 0; have && !missing && i < ARRAY_LEN(kept_caps); i++)
		if (!cap_get_flag(have, kept_caps[i], CAP_PERMITTED, &value) && value == CAP_CLEAR)
			missing = names[i];
	cap_free(have);
	return missing;
}

/* What decides addresses and limits of the real process is the same everywhere; what guests are told is in proc->rlim. */
static void set_limits(void)
{
	static const struct {
		int res;
		rlim_t soft, hard;
	} lim[] = {
		{RLIMIT_STACK, 8 << 20, RLIM_INFINITY}, {RLIMIT_CORE, 0, 0},
		{RLIMIT_DATA, RLIM_INFINITY, RLIM_INFINITY}, {RLIMIT_AS, RLIM_INFINITY, RLIM_INFINITY},
		{RLIMIT_CPU, RLIM_INFINITY, RLIM_INFINITY}, {RLIMIT_FSIZE, RLIM_INFINITY, RLIM_INFINITY},
		{RLIMIT_SIGPENDING, RLIM_INFINITY, RLIM_INFINITY}, /* a signal that cannot be queued would never arrive */
	};
	struct rlimit r;

	for (size_t i = 0; i < ARRAY_LEN(lim); i++) {
		r = (struct rlimit){lim[i].soft, lim[i].hard};
		if (setrlimit((__rlimit_resource_t)lim[i].res, &r) < 0 && !getrlimit((__rlimit_resource_t)lim[i].res, &r)) {
			r.rlim_cur = MIN(lim[i].soft, r.rlim_max); /* an ordinary user under a lower hard limit */
			setrlimit((__rlimit_resource_t)lim[i].res, &r);
		}
	}
	r = (struct rlimit){1 << 20, 1 << 20};
	if (setrlimit(RLIMIT_NOFILE, &r) < 0 && !getrlimit(RLIMIT_NOFILE, &r)) {
		r.rlim_cur = r.rlim_max;
		setrlimit(RLIMIT_NOFILE, &r);
	}
}

static int place_fds(struct sim *s)
{
	int clock = fcntl(s->clock_fd, F_DUPFD_CLOEXEC, 100), null = open("/dev/null", O_RDWR | O_CLOEXEC);

	if (clock < 0 || null < 0)
		return -1;
	if (dup2(clock, 0) < 0 || dup2(null, 1) < 0 || dup2(null, 2) < 0)
		return -1;
	return close_range(3, ~0u, 0);
}

static void default_signals(void)
{
	sigset_t none;

	for (int sig = 1; sig < 65; sig++)
		signal(sig, SIG_DFL);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
}

/*
 * Guests have no terminal, and the supervisor has none either. They share its session where they can: each
 * session is a group of the host's scheduler (sched(7), "The autogroup feature"), and with two of them every call takes both groups
 * off the run queue and puts them back.
 */
static void leave_terminal(void)
{
	setpgid(0, 0);
}

/* The template's exit status says which step failed. */
enum template_step { STEP_START = 1, STEP_FDS, STEP_ADDRESSES, STEP_TSC, STEP_CAPS, STEP_PRIVS, STEP_FILTER, TEMPLATE_STEPS };
static const char *const step_text[TEMPLATE_STEPS] = {
	[STEP_START] = "start",
	[STEP_FDS] = "set up its descriptors",
	[STEP_ADDRESSES] = "turn off address randomization",
	[STEP_TSC] = "trap the time stamp counter",
	[STEP_CAPS] = "drop its capabilities",
	[STEP_PRIVS] = "give up new privileges",
	[STEP_FILTER] = "load its seccomp filter",
};

/*
 * The plain sandbox has whatever capabilities the host gives it. If root kept fewer than its bounding set, exec would count
 * as raising them, and would turn address randomization on again (cap_bprm_creds_from_file()).
 */
static int drop_capabilities(void)
{
	const int rc = spawn_drop_bounding_set();

	return view_is_plain() ? 0 : rc < 0 ? rc : spawn_drop_capabilities();
}

/* It leaves the number of its listener in a register. */
_Noreturn static void template_main(struct sim *s, int go)
{
	long listener;
	char c;

	if (read(go, &c, 1) != 1)
		_exit(STEP_START);
	prctl(PR_SET_NAME, "template");
	if (resident_follows_use(s)) /* whether a write gets a huge page depends on the host's free memory */
		prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0);
	leave_terminal();
	default_signals();
	set_limits();
	if (!view_is_plain() && place_fds(s) < 0)
		_exit(STEP_FDS);
	if (personality(ADDR_NO_RANDOMIZE) < 0 && s->cfg->layout == LAYOUT_KERNEL)
		_exit(STEP_ADDRESSES);
	if (prctl(PR_SET_TSC, PR_TSC_SIGSEGV) < 0)
		_exit(STEP_TSC);
	/* In a user namespace as well: exec would drop them, but not at once. */
	if (drop_capabilities() < 0)
		_exit(STEP_CAPS);
	keep_chroot_after_exec();
	if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0 || prctl(PR_SET_DUMPABLE, 1) < 0)
		_exit(STEP_PRIVS);
	listener = filter_load(&s->filter);
	if (listener < 0)
		_exit(STEP_FILTER);
	stub_rest(listener);
	__builtin_unreachable();
}

static int fetch_listener(struct sim *s, struct err *e)
{
	int pidfd = (int)syscall(SYS_pidfd_open, s->seed_tid, 0);

	if (pidfd < 0)
		return err_set(e, errno, "cannot open a pidfd");
	s->listener = (int)syscall(SYS_pidfd_getfd, pidfd, 3, 0);
	if (s->listener < 0)
		err_set(e, errno, "cannot fetch the seccomp listener");
	close(pidfd);
	return s->listener < 0 ? -1 : 0;
}

/*
 * Containers refuse pidfd_getfd(2). So the plain sandbox's template shares the supervisor's descriptors until it has made
 * its listener. Here it gets those of place_fds().
 */
static int separate_descriptors(struct sim *s, struct err *e)
{
	const int null = open("/dev/null", O_RDONLY | O_CLOEXEC);
	const struct {
		long nr;
		uint64_t arg[6];
	} steps[] = {
		{SYS_close_range, {~0u, ~0u, CLOSE_RANGE_UNSHARE}},
		{ARCH_SYS_DUP2, {(uint64_t)s->clock_fd, 0}},
		{SYS_fcntl, {0, F_SETFD}},
		{ARCH_SYS_DUP2, {(uint64_t)null, 1}},
		{ARCH_SYS_DUP2, {(uint64_t)null, 2}},
		{SYS_close_range, {3, ~0u}},
	};
	struct regs rest;
	int64_t rc = 0;

	if (null < 0)
		return err_set(e, errno, "cannot open /dev/null");
	pt_getregs(s->seed_tid, &rest);
	s->listener = (int)stub_rest_kept(&rest);
	for (size_t i = 0; rc >= 0 && i < ARRAY_LEN(steps); i++)
		if (steps[i].nr != ARCH_SYS_DUP2 || steps[i].arg[0] != steps[i].arg[1])
			rc = remote_call(&(struct remote){s, s->seed_tid, spawn_syscall_address(), &rest}, steps[i].nr, steps[i].arg);
	close(null);
	if (rc >= 0)
		rc = pt_repeat_call(s->seed_tid, &rest);
	return rc < 0 ? err_set(e, (int)-rc, "the first process could not %s", step_text[STEP_FDS]) : 0;
}

/* Until it is traced, only its pid namespace or its parent-death signal would end it. */
static pid_t fork_template(void)
{
	const pid_t parent = getpid();
	const pid_t pid = view_is_plain() ? (pid_t)syscall(SYS_clone, CLONE_FILES | SIGCHLD, 0, 0, 0, 0) : fork();

	if (!pid && view_is_plain() && (prctl(PR_SET_PDEATHSIG, SIGKILL) < 0 || getppid() != parent))
		_exit(STEP_START);
	return pid;
}

int spawn_template(struct sim *s, struct err *e)
{
	struct rlimit files;
	int go[2], status;

	s->spawn_area = mmap(NULL, ARG_AREA, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (s->spawn_area == MAP_FAILED || pipe2(go, O_CLOEXEC) < 0)
		return err_set(e, errno, "cannot prepare the first process");
	s->seed_tid = fork_template();
	if (s->seed_tid == 0)
		template_main(s, go[0]);
	if (s->seed_tid < 0 || pt_seize(s->seed_tid) < 0)
		return err_set(e, errno, "cannot trace the first process");
	if (write(go[1], "x", 1) != 1)
		return err_set(e, errno, "cannot start the first process");
	close(go[1]);
	status = pt_wait(s->seed_tid);
	close(go[0]);
	if (status != -1 && WIFEXITED(status) && WEXITSTATUS(status) >= STEP_START && WEXITSTATUS(status) < TEMPLATE_STEPS)
		return err_set(e, 0, "the first process could not %s", step_text[WEXITSTATUS(status)]);
	if (status == -1 || !WIFSTOPPED(status) || pt_event(status) != PTRACE_EVENT_SECCOMP)
		return err_set(e, 0, "the first process could not enter the simulation (status 0x%x; simrun doctor says more)",
			       (unsigned)status);
	if (view_is_plain() && !prlimit(s->seed_tid, RLIMIT_NOFILE, NULL, &files) && files.rlim_cur <= SPARE_FD) /* for every exec */
		return err_set(e, EMFILE, "the plain sandbox needs a hard limit of at least %d descriptors", SPARE_FD + 1);
	return view_is_plain() ? separate_descriptors(s, e) : fetch_listener(s, e);
}

uint64_t spawn_syscall_address(void)
{
	return stub_rest_syscall();
}

/* ---- copies ---- */

struct area {
	char *data;
	size_t at;
	uint64_t base;
};

static uint64_t put(struct area *a, const void *p, size_t n)
{
	uint64_t where = a->base + a->at;

	if (a->at + n > ARG_AREA)
		BUG("the arguments of a process do not fit");
	memcpy(a->data + a->at, p, n);
	a->at += (n + 15) & ~15ul;
	return where;
}

static uint64_t put_strings(struct area *a, char **v)
{
	size_t n = 0;
	uint64_t *ptr, where;

	while (v[n])
		n++;
	ptr = xcalloc(n + 1, sizeof *ptr);
	for (size_t i = 0; i < n; i++)
		ptr[i] = put(a, v[i], strlen(v[i]) + 1);
	where = put(a, ptr, (n + 1) * sizeof *ptr);
	free(ptr);
	return where;
}

/* Makes the template clone itself; the copy's tid, or -errno. Both end in a stop. */
static int64_t clone_template(struct sim *s)
{
	struct regs r, rest;
	int64_t tid;
	int status;

	if (!s->seed_tid)
		s->hooks->template_needed(s);
	if (!s->seed_tid)
		return -ESRCH;
	pt_getregs(s->seed_tid, &rest);
	r = rest;
	regs_replace_syscall(&r, SYS_clone, (uint64_t[5]){CLONE_PARENT | SIGCHLD}, 5);
	pt_setregs(s->seed_tid, &r);
	status = pt_to_exit(s->seed_tid);
	if (status == -1 || !WIFSTOPPED(status))
		return -ESRCH;
	if (!pt_event(status))
		return pt_result(s->seed_tid);
	tid = (int64_t)pt_message(s->seed_tid);
	pt_to_exit(s->seed_tid);
	pt_getregs(s->seed_tid, &r);
	r.pc = stub_rest_loop();
	pt_setregs(s->seed_tid, &r);
	pt_cont(s->seed_tid, 0);
	pt_wait(s->seed_tid); /* back in the entry stop */
	status = pt_wait((pid_t)tid);
	return status != -1 && WIFSTOPPED(status) ? tid : -ESRCH;
}

static void aim_at_stub(struct sim *s, pid_t tid, const struct launch *l)
{
	struct area a = {.data = s->spawn_area, .base = (uintptr_t)s->spawn_area};
	struct stub_launch to;
	struct regs r;

	pt_getregs(tid, &r);
	to.path = put(&a, l->path, strlen(l->path) + 1);
	to.argv = put_strings(&a, l->argv);
	to.envp = put_strings(&a, l->envp);
	to.directory = put(&a, l->cwd, strlen(l->cwd) + 1);
	to.root = l->root ? put(&a, l->root, strlen(l->root) + 1) : 0;
	if (gm_write(tid, a.base, a.data, a.at))
		BUG("cannot write the arguments of process %d: %s", tid, strerror(errno));
	stub_aim_launch(&r, &to);
	pt_setregs(tid, &r);
}

int spawn_process(struct sim *s, struct proc *p, const struct launch *l)
{
	int64_t tid = clone_template(s);
	struct thread *th;

	if (tid < 0)
		return (int)tid;
	if (p->pid != s->next_pid)
		BUG("process %d was to get pid %d", p->pid, s->next_pid);
	s->next_pid++;
	root_launch_identity(s, p, l);
	aim_at_stub(s, (pid_t)tid, l);
	p->host = hostproc_new(s, (pid_t)tid);
	proc_host(p)->fs = fs_new(s, l->root ? "/" : l->cwd);
	th = thread_new(&s->kern, p, p->pid);
	s->res->new_threads++;
	th->sigmask = 0;
	task_new(s, th, (pid_t)tid, (pid_t)tid);
	thread_wake(&s->kern, th);
	return 0;
}
