/* Enters the sandbox with namespaces. */
#include "tracer/sandbox/view.h"

#include "base/whole_file.h"
#include "tracer/sandbox/builder.h"
#include "tracer/sandbox/unresponsive.h"
#include "tracer/sandbox/restriction.h"
#include "tracer/sandbox/mounts/verify.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define ROOT SANDBOX_ROOT

static int write_proc(const char *path, const char *text, struct err *e)
{
	return whole_file_write(AT_FDCWD, path, 0, 0, text, strlen(text)) ? err_set(e, errno, "cannot write %s", path) : 0;
}

/* The user gets these ids in a new user namespace, with full capabilities there until exec. */
static int enter_user_ns(uid_t uid, gid_t gid, struct err *e)
{
	char uid_map[64], gid_map[64];

	snprintf(uid_map, sizeof uid_map, "%u %u 1", uid, geteuid());
	snprintf(gid_map, sizeof gid_map, "%u %u 1", gid, getegid());
	if (unshare(CLONE_NEWUSER) < 0)
		return err_set(e, errno, "cannot make a user namespace (simrun doctor says more)");
	if (write_proc("/proc/self/uid_map", uid_map, e) < 0 || write_proc("/proc/self/setgroups", "deny", e) < 0)
		return -1;
	return write_proc("/proc/self/gid_map", gid_map, e);
}

static int take_identity(const struct builder *b)
{
	const uid_t uid = sandbox.uid;
	const gid_t gid = sandbox.gid;

	sandbox.privileged = geteuid() == 0 && (!b->tree || (uid == 0 && in_initial_user_ns()));
	sandbox.acts_as_root = b->tree && uid == 0 && !sandbox.privileged;
	if (!sandbox.privileged)
		return enter_user_ns(uid, gid, b->e);
	return gid != getgid() && setgid(gid) < 0 ? err_set(b->e, errno, "cannot change to the group %u", gid) : 0;
}

/* Reads the host's mounts, then makes every one of them read-only in the new namespace. */
static int protect_host(struct builder *b)
{
	struct mount_attr attr = {.attr_set = MOUNT_ATTR_RDONLY | MOUNT_ATTR_NODEV};

	if (take_identity(b) < 0)
		return -1;
	if (unshare(CLONE_NEWNS) < 0)
		return err_set(b->e, errno, "cannot make namespaces (simrun doctor says more)");
	if (mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) < 0)
		return err_set(b->e, errno, "cannot make the mounts private%s",
			       errno == EINVAL ? ": / is not a mount point, as in a chroot; simrun cannot run in a chroot, but can in a "
						 "container" : "");
	sandbox.host = sandbox.real_root = open("/", O_PATH | O_DIRECTORY | O_CLOEXEC);
	if (sandbox.host < 0)
		return err_set(b->e, errno, "cannot open /");
	if (mount_table_read(&b->mounts, sandbox.proc, b->e) < 0)
		return -1;
	mount_table_link(&b->mounts, mount_id_at(sandbox.host, ""));
	if (!mount_table_find(&b->mounts, "/"))
		return err_set(b->e, 0, "cannot find / in /proc/self/mountinfo");
	/* Unlike a remount, this reaches covered mounts too and keeps the flags that a user namespace has locked. */
	if (mount_setattr(sandbox.host, "", AT_EMPTY_PATH | AT_RECURSIVE, &attr, sizeof attr) < 0)
		return err_set(b->e, errno, "cannot make the host's mounts read-only with mount_setattr");
	if (find_unresponsive_mounts(&b->mounts, b->e) < 0)
		return -1;
	if (unshare(CLONE_NEWPID | CLONE_NEWNET | CLONE_NEWIPC | CLONE_NEWUTS) < 0)
		return err_set(b->e, errno, "cannot make namespaces (simrun doctor says more)");
	return 0;
}

static int mount_dev(struct err *e)
{
	mkdir(ROOT "/dev", 0755);
	if (space_mount("dev", ROOT "/dev", MS_NOSUID, e) < 0)
		return -1;
	return own_device_at(AT_FDCWD, ROOT "/dev") < 0 ? err_set(e, errno, "cannot mount the sandbox's /dev") : 0;
}

static int build_view(struct builder *b)
{
	int host_proc = open_tree(AT_FDCWD, "/proc", OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | AT_RECURSIVE);

	if (host_proc < 0 || fchdir(sandbox.proc) < 0)
		return err_set(b->e, errno, "cannot keep the host's /proc");
	if (space_mount("scratch", SCRATCH, 0, b->e) < 0)
		return -1;
	sandbox.scratch = open(SCRATCH, O_PATH | O_DIRECTORY | O_CLOEXEC);
	if (sandbox.scratch < 0 || own_device_at(sandbox.scratch, "") < 0)
		return err_set(b->e, errno, "cannot open the sandbox's tmpfs");
	if ((b->tree ? b->tree->build(b) : tree_build(b)) < 0 || mount_dev(b->e) < 0)
		return -1;
	mkdir(ROOT "/sys", 0755);
	mkdir(ROOT "/proc", 0755);
	/* Below the guests' own /proc, which covers it. */
	if (move_mount(host_proc, "", AT_FDCWD, ROOT "/proc", MOVE_MOUNT_F_EMPTY_PATH) < 0)
		return err_set(b->e, errno, "cannot keep the host's /proc");
	close(host_proc);
	return 0;
}

int namespaces_build(struct builder *b)
{
	return protect_host(b) < 0 ? -1 : build_view(b);
}

/* The host's tree goes to /sys, where the guests' empty one covers it: see sandbox/parts.h. */
static int enter(const char *cwd, struct err *e)
{
	const char *hidden = restriction_hiding(cwd);

	if (hidden)
		return err_set(e, 0, "cannot run in this directory: %s", hidden);
	if (chdir(ROOT) < 0 || syscall(SYS_pivot_root, ".", "sys") < 0)
		return err_set(e, errno, "cannot enter the sandbox");
	if (mount("sys", "/sys", "tmpfs", MS_RDONLY | MS_NOSUID | MS_NODEV | MS_NOEXEC, "mode=755") < 0)
		return err_set(e, errno, "cannot mount the sandbox's /sys");
	if (chdir(cwd) < 0)
		return err_set(e, errno, "cannot enter %s in the sandbox", cwd);
	return 0;
}

static int verify(struct err *e)
{
	struct mount_table now;
	int rc = mount_table_read(&now, sandbox.proc, e) < 0 ? -1 : verify_mounts(&now, &sandbox.own_devices, e);

	mount_table_clear(&now);
	return rc;
}

int namespaces_enter(struct builder *b, const char *at)
{
	if (at && tree_add_launch_dir(b, at) < 0)
		return -1;
	return enter(at ? at : b->cwd, b->e) < 0 ? -1 : verify(b->e);
}

static void call_in_real_root(void (*function)(void))
{
	const int root = open("/", O_PATH | O_DIRECTORY | O_CLOEXEC), cwd = open(".", O_PATH | O_DIRECTORY | O_CLOEXEC);

	if (root >= 0 && cwd >= 0 && !fchdir(sandbox.real_root)) {
		if (!chroot(".")) {
			function();
			if (fchdir(root) < 0 || chroot(".") < 0)
				BUG("cannot return to the sandbox: %s", strerror(errno));
		}
		if (fchdir(cwd) < 0)
			BUG("cannot return to the current directory: %s", strerror(errno));
	}
	if (root >= 0)
		close(root);
	if (cwd >= 0)
		close(cwd);
}

void view_call_on_host(void (*function)(void))
{
	if (sandbox.plain)
		function();
	else
		call_in_real_root(function);
}

/*
 * Runs as pid 1 of the guests' namespace. It is no guest: nothing of the simulation depends on it. It shares the supervisor's
 * memory, which saves a copy of the address space in each run. So it runs no signal handler, and after its report it makes no
 * syscall that sets errno.
 */
static int init_main(void *pipe_end)
{
	const int ready = *(int *)pipe_end;
	int error = 0;
	sigset_t all;

	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, NULL);
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	prctl(PR_SET_NAME, "init");
	if (mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL) < 0)
		error = errno;
	if (write(ready, &error, sizeof error) != sizeof error || error)
		_exit(1);
	close_range(0, ~0u, 0);
	for (;;)
		pause();
	return 0;
}

pid_t view_init_process(struct err *e)
{
	static _Alignas(16) char stack[1 << 16];
	int ready[2], mount_error = 0;
	pid_t pid;

	if (sandbox.plain)
		return 0;
	if (pipe2(ready, O_CLOEXEC) < 0)
		return err_set(e, errno, "cannot make a pipe");
	pid = clone(init_main, stack + sizeof stack, CLONE_VM | SIGCHLD, &ready[1]);
	close(ready[1]);
	if (pid < 0 || read(ready[0], &mount_error, sizeof mount_error) != sizeof mount_error) {
		close(ready[0]);
		return err_set(e, pid < 0 ? errno : 0, "cannot start the first process of the pid namespace");
	}
	close(ready[0]);
	/* Root needs a user namespace only to replay another user's run, so the choice of the sandbox has not tested this. */
	if (mount_error == EPERM && !sandbox.privileged)
		return err_set(e, 0,
			       "cannot mount /proc in a user namespace, probably because other mounts mask parts of it; "
			       "use -sandbox plain");
	if (mount_error)
		return err_set(e, mount_error, "cannot mount /proc");
	return pid;
}
